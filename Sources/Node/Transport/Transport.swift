import KVStore
import Logging
import NIOCore
import NIOSSL
import Raft

/// The production `MessageNetwork`: carries messages between nodes over TCP.
///
///     loop ── send ──▶ links, one per peer and traffic class ──after the round──▶ their connections ──▶ peers
///     loop ◀── received, connected, lost ── incoming connections ◀──
///
/// Everything runs on the event loop of the node's own thread. Messages are encoded when sent and flushed together
/// after the loop's round: one frame, one TLS record and one system call per link.
///
/// - Each peer, direction and traffic class has its own connection, so that a snapshot or a large request never delays
///   a heartbeat. Small requests share the heartbeats' connection.
/// - A node connects only when it has something to send, so that a hung process does not appear to be alive.
/// - A graceful shutdown sends a goodbye before it closes. A connection that ends without one indicates a crash, and an
///   election starts immediately.
/// - Both certificates must be issued for `node-<id>`, so that no node can impersonate another. A frame with a
///   different sender closes the connection.
/// - The handshake must finish within five seconds, in frames of at most 4 KiB, so that an unauthenticated peer can
///   hold a connection only briefly. If there are too many of them, the slowest are closed first.
final class Transport: MessageNetwork, Sendable {
    private let core: TransportCore
    private let gauges: [Route: QueueGauge]

    struct Route: Hashable, Sendable {
        let peer: NodeID
        let traffic: TrafficClass
    }

    /// - Parameter eventLoop: The event loop that runs the transport. Methods must be called on it unless noted
    ///   otherwise.
    init(
        on eventLoop: any EventLoop,
        cluster: ClusterID,
        node: NodeID,
        peers: [NodeID: NodeAddress],
        security: TransportSecurity,
        options: TransportOptions,
        entropy: any EntropySource & Sendable,
        counters: NodeCounters,
        logger: Logger
    ) {
        var gauges: [Route: QueueGauge] = [:]
        for peer in peers.keys {
            for traffic in TrafficClass.allCases {
                gauges[Route(peer: peer, traffic: traffic)] = QueueGauge(limit: options.queueLimit(of: traffic))
            }
        }
        self.gauges = gauges
        core = TransportCore(
            eventLoop: eventLoop,
            cluster: cluster,
            node: node,
            peers: peers,
            gauges: gauges,
            security: security,
            options: options,
            entropy: entropy,
            counters: counters,
            logger: logger
        )
    }

    /// Sends messages after the loop's current round. They may be dropped.
    func send(_ messages: [StoreMessage]) { core.send(messages) }

    /// Starts listening and enables outgoing connections. Nothing is sent before this call.
    ///
    /// - Returns: The bound address.
    func start(
        _ address: NodeAddress,
        incarnation: UInt64,
        events: TransportEvents
    ) async throws(NodeStartFailure) -> NodeAddress {
        do {
            let bound = try await core.eventLoop.flatSubmit { [core] in
                core.start(address, incarnation: incarnation, events: events)
            }.get()
            return NodeAddress(host: address.host, port: bound)
        } catch let failure as ConnectionFailure {
            throw .transport(failure)
        } catch {
            throw .listen(address, "\(error)")
        }
    }

    /// Changes the address used for future connections to a peer.
    func setAddress(_ address: NodeAddress, of peer: NodeID) {
        core.eventLoop.execute { [core] in core.setAddress(address, of: peer) }
    }

    /// Changes the set of peers. Must be called on the event loop.
    ///
    /// - Parameter recorded: Each peer's address according to the cluster. A configured address takes precedence.
    func setPeers(_ recorded: [NodeID: NodeAddress?]) { core.setPeers(recorded) }

    /// Closes all connections to a peer. Must be called on the event loop.
    func disconnect(_ peer: NodeID) { core.disconnect(peer) }

    /// Returns the peers whose latest connection attempt failed. Must be called on the event loop.
    func unreachablePeers() -> [UnreachablePeer] { core.unreachablePeers() }

    /// Reports that the cluster's feature level has risen. Must be called on the event loop.
    func levelRose() { core.levelRose() }

    /// Sends a goodbye on every connection and waits up to a second for them to close. Must be called at most once.
    func stop() async { await end { $0.closeAll() } }

    /// Closes all connections without a goodbye, like a crashing process.
    func abandon() async { await end { $0.abandonAll() } }

    private func end(_ close: @escaping @Sendable (TransportCore) -> EventLoopFuture<Void>) async {
        let closed = core.eventLoop.flatSubmit { [core] in close(core) }
        // Connections that do not close in time are closed with the event loop.
        let limit = core.eventLoop.scheduleTask(in: .seconds(1)) {}
        let first = core.eventLoop.makePromise(of: Void.self)
        closed.whenComplete { _ in first.succeed() }
        limit.futureResult.whenComplete { _ in first.succeed() }
        try? await first.futureResult.get()
        limit.cancel()
    }

    /// Returns the number of bytes queued for one of the initial peers.
    func waitingBytes(_ peer: NodeID, _ traffic: TrafficClass) -> Int {
        gauges[Route(peer: peer, traffic: traffic)]?.waitingBytes ?? 0
    }
}

/// The transport's callbacks to the node, called on its event loop.
struct TransportEvents: Sendable {
    /// A connection was established to the node that sent this hello.
    let connected: @Sendable (Hello) -> Void
    /// A node appears to have died.
    let lost: @Sendable (NodeID) -> Void
    let received: @Sendable ([StoreMessage]) -> Void
    /// A connection failed or was aborted. Includes the peer, if known.
    let failed: @Sendable (NodeID?, ConnectionFailure) -> Void
    /// Returns this node's current feature levels.
    let levels: @Sendable () -> NodeLevels
    /// Returns what this node says about disks in a handshake with the given peer.
    var introduction: @Sendable (NodeID) -> Introduction? = { _ in nil }
    /// Judges the hello of an authenticated peer. Nil admits every peer that has an address.
    var admit: @Sendable (Hello) -> Admission? = { _ in nil }
}
