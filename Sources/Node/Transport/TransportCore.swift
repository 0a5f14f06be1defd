import GalaCertificates
import KVStore
import Logging
import NIOCore
import NIOPosix
import NIOSSL
import Raft

/// The transport's connection state: dials peers, accepts or refuses incoming connections, and enforces timeouts.
///
/// Confined to `eventLoop`, which every entry point checks. This makes the unchecked `Sendable` conformance safe.
final class TransportCore: @unchecked Sendable {
    let eventLoop: any EventLoop
    private let cluster: ClusterID
    private let node: NodeID
    private let options: TransportOptions
    private let isSecure: Bool
    private let credentials: Credentials?
    private let counters: NodeCounters
    private let logger: Logger
    private var refusals: RefusalLog

    private let entropy: any EntropySource & Sendable
    /// The addresses from this node's settings, which may differ from those that other nodes use.
    private var configured: [NodeID: NodeAddress]
    private var addresses: [NodeID: NodeAddress]
    /// Consensus links come first.
    private var links: [OutgoingLink]
    /// In accept order.
    private var incoming: [PeerConnection] = []
    /// The number of incoming connections that hold a file descriptor.
    private var openChannels = 0
    private var incarnations: [NodeID: PeerIncarnation] = [:]
    private var identity: NodeIdentity?
    private var events: TransportEvents?
    private var listener: (any Channel)?
    private var timeoutTask: RepeatedTask?
    private var checkedAt = NIODeadline.now()
    private var isEnding = false
    /// Whether a flush is scheduled.
    private var isFlushDue = false
    /// Whether messages were queued since the scheduled flush last checked.
    private var hasNewMessages = false

    /// The latest known incarnation of a peer, and whether its loss was reported.
    private struct PeerIncarnation {
        let incarnation: UInt64
        var isLost = false
    }

    init(
        eventLoop: any EventLoop,
        cluster: ClusterID,
        node: NodeID,
        peers: [NodeID: NodeAddress],
        gauges: [Transport.Route: QueueGauge],
        security: TransportSecurity,
        options: TransportOptions,
        entropy: any EntropySource & Sendable,
        counters: NodeCounters,
        logger: Logger
    ) {
        self.eventLoop = eventLoop
        self.cluster = cluster
        self.node = node
        self.options = options
        self.counters = counters
        self.logger = logger
        refusals = RefusalLog(logger, linesPerMinute: options.refusalLinesPerMinute)
        self.entropy = entropy
        configured = peers
        addresses = peers
        let routes = gauges.sorted { ($0.key.traffic.rawValue, $0.key.peer) < ($1.key.traffic.rawValue, $1.key.peer) }
        links = routes.map { route, gauge in
            OutgoingLink(
                route.peer,
                route.traffic,
                on: eventLoop,
                gauge: gauge,
                options: options,
                entropy: entropy,
                counters: counters
            )
        }
        switch security {
        case .mutualTLS(let files):
            isSecure = true
            credentials = Credentials(files)
        case .plaintextForTests:
            isSecure = false
            credentials = nil
        }
        credentials?.onReload = { [logger] problem in
            if let problem {
                logger.error(
                    "changed certificate files cannot be used; keeping the previous ones",
                    metadata: ["why": "\(problem)"]
                )
            } else {
                logger.notice("certificate files reloaded")
            }
        }
    }

    // MARK: Startup and shutdown

    /// Starts listening and returns the bound port.
    func start(_ address: NodeAddress, incarnation: UInt64, events: TransportEvents) -> EventLoopFuture<Int> {
        eventLoop.preconditionInEventLoop()
        identity = NodeIdentity(cluster: cluster, node: node, incarnation: incarnation)
        self.events = events
        do {
            _ = try credentials?.current()
        } catch {
            return eventLoop.makeFailedFuture(error)
        }
        timeoutTask = eventLoop.scheduleRepeatedTask(initialDelay: checkInterval, delay: checkInterval) {
            [weak self] _ in
            self?.checkTimeouts()
            self?.applyChangedCertificates()
        }
        return ServerBootstrap(group: eventLoop)
            .serverChannelOption(.backlog, value: 256)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.socketOption(.so_keepalive), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: Self.readBytes))
            .childChannelInitializer { [self] channel in
                eventLoop.makeCompletedFuture { try accept(channel) }
            }
            .bind(host: address.host, port: address.port)
            .map { [self] channel in
                listener = channel
                return channel.localAddress?.port ?? address.port
            }
    }

    func setAddress(_ address: NodeAddress, of peer: NodeID) {
        eventLoop.preconditionInEventLoop()
        configured[peer] = address
        addresses[peer] = address
        resetBackoff(peer)
    }

    func setPeers(_ recorded: [NodeID: NodeAddress?]) {
        eventLoop.preconditionInEventLoop()
        for peer in Set(links.map(\.peer)) where !recorded.keys.contains(peer) {
            disconnect(peer)
            for link in links where link.peer == peer { link.dropUnsent() }
            links.removeAll { $0.peer == peer }
            addresses[peer] = nil
        }
        for (peer, address) in recorded {
            addresses[peer] = configured[peer] ?? address
            guard link(to: peer, .consensus) == nil else { continue }
            links += TrafficClass.allCases.map { traffic in
                OutgoingLink(
                    peer,
                    traffic,
                    on: eventLoop,
                    gauge: QueueGauge(limit: options.queueLimit(of: traffic)),
                    options: options,
                    entropy: entropy,
                    counters: counters
                )
            }
        }
        links.sort { ($0.traffic.rawValue, $0.peer) < ($1.traffic.rawValue, $1.peer) }
    }

    func disconnect(_ peer: NodeID) {
        eventLoop.preconditionInEventLoop()
        for connection in incoming where connection.agreement?.peer.node == peer { connection.close() }
        for link in links where link.peer == peer { link.connection?.close() }
    }

    /// Only consensus links are always in use.
    func unreachablePeers() -> [UnreachablePeer] {
        eventLoop.preconditionInEventLoop()
        return links.filter { $0.traffic == .consensus }.compactMap { link in
            link.currentFailure.map { UnreachablePeer(id: link.peer, reason: $0) }
        }
    }

    /// Flushes queued messages and closes all connections gracefully.
    func closeAll() -> EventLoopFuture<Void> {
        if isFlushDue { flush() }
        return endAll { $0.close() }
    }

    /// Closes all connections without a goodbye.
    func abandonAll() -> EventLoopFuture<Void> { endAll { $0.abandon() } }

    private func endAll(_ end: (PeerConnection) -> Void) -> EventLoopFuture<Void> {
        eventLoop.preconditionInEventLoop()
        isEnding = true
        timeoutTask?.cancel()
        let connections = incoming + links.compactMap(\.connection)
        var channels = connections.compactMap(\.channel)
        for connection in connections { end(connection) }
        if let listener {
            channels.append(listener)
            listener.close(promise: nil)
        }
        return EventLoopFuture.andAllComplete(channels.map(\.closeFuture), on: eventLoop)
    }

    /// A fixed read buffer size. Small and large frames alternate on a connection, and each should take a single read.
    private static let readBytes = 64 << 10

    // MARK: Sending

    /// Sends messages after the loop's current round. They may be dropped.
    func send(_ messages: [StoreMessage]) {
        eventLoop.assertInEventLoop()
        for message in messages {
            guard let link = link(to: message.to, message.traffic), link.add(message) else {
                counters.messagesDropped.add(1)
                continue
            }
            hasNewMessages = true
            if isFlushDue { continue }
            isFlushDue = true
            eventLoop.execute { [self] in flushOnceQuiet(Self.maxFlushDelays) }
        }
    }

    /// Flushes once a pass over the event loop's pending tasks queues no more messages, or after `delays` passes. A
    /// round often follows immediately after a socket read or another round, and waiting for it is cheaper than an
    /// extra frame.
    private func flushOnceQuiet(_ delays: Int) {
        guard hasNewMessages, delays > 0 else { return flush() }
        hasNewMessages = false
        eventLoop.execute { [self] in flushOnceQuiet(delays - 1) }
    }

    private static let maxFlushDelays = 2

    private func flush() {
        isFlushDue = false
        for link in links {
            if isEnding || identity == nil {
                link.dropUnsent()
            } else if link.flush() {
                dial(link)
            }
        }
    }

    /// There are few links, so a linear search is faster than hashing.
    private func link(to peer: NodeID, _ traffic: TrafficClass) -> OutgoingLink? {
        links.first { $0.peer == peer && $0.traffic == traffic }
    }

    private func resetBackoff(_ peer: NodeID) {
        for link in links where link.peer == peer { link.resetBackoff() }
    }

    private func dial(_ link: OutgoingLink) {
        guard let identity, let address = addresses[link.peer] else { return link.ended() }
        let context: NIOSSLContext?
        do throws(ConnectionFailure) {
            context = try credentials?.current().client
        } catch {
            return dialFailed(link, error)
        }
        let connection = PeerConnection(
            .outgoing(link.peer, link.traffic),
            identity,
            isSecure: isSecure,
            owner: self,
            counters: counters
        )
        link.connecting(by: connection)
        let moved = Moved((link, connection, context))
        ClientBootstrap(group: eventLoop)
            .connectTimeout(.nanoseconds(options.greetingTimeout.nanoseconds))
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(
                .tcpOption(Self.userTimeout),
                value: Int(options.stallTimeout.nanoseconds / 1_000_000)
            )
            .channelInitializer { [eventLoop] channel in
                eventLoop.makeCompletedFuture {
                    let (_, connection, context) = moved.value
                    let pipeline = channel.pipeline.syncOperations
                    if let context {
                        try pipeline.addHandler(try NIOSSLClientHandler(context: context, serverHostname: nil))
                    }
                    try pipeline.addHandler(connection)
                }
            }
            .connect(host: address.host, port: address.port)
            .whenFailure { [self] error in
                let (link, connection, _) = moved.value
                if link.connection === connection { dialFailed(link, .unreachable("\(address): \(error)")) }
            }
    }

    /// `TCP_USER_TIMEOUT`: how long sent data may go without an acknowledgement.
    private static let userTimeout = NIOBSDSocket.Option(rawValue: 18)

    private func dialFailed(_ link: OutgoingLink, _ failure: ConnectionFailure) {
        counters.connectFailures.add(1)
        if link.lastFailure != failure {
            logger.warning(
                "cannot connect to a peer; retrying",
                metadata: ["peer": "\(link.peer)", "traffic": "\(link.traffic)", "why": "\(failure)"]
            )
        }
        link.lastFailure = failure
        link.ended()
        events?.failed(link.peer, failure)
    }

    // MARK: Accepting

    private func accept(_ channel: any Channel) throws {
        guard let identity, !isEnding else { throw ConnectionFailure.tooMany }
        // An aborted connection may keep its descriptor for a while.
        guard openChannels < 2 * options.maxConnections else {
            refused(nil, .tooMany, from: channel.remoteAddress)
            throw ConnectionFailure.tooMany
        }
        openChannels += 1
        channel.closeFuture.assumeIsolated().whenComplete { [self] _ in openChannels -= 1 }
        if incoming.count >= options.maxConnections {
            // Legitimate peers complete the handshake quickly, so evict the oldest connection that has not.
            guard let slowest = incoming.first(where: \.isHandshaking) else {
                refused(nil, .tooMany, from: channel.remoteAddress)
                throw ConnectionFailure.tooMany
            }
            slowest.fail(.tooMany)
        }
        let connection = PeerConnection(
            .incoming,
            identity,
            isSecure: isSecure,
            owner: self,
            counters: counters
        )
        let pipeline = channel.pipeline.syncOperations
        if let credentials {
            try pipeline.addHandler(NIOSSLServerHandler(context: try credentials.current().server))
        }
        try pipeline.addHandler(connection)
        incoming.append(connection)
    }

    private func refused(_ peer: NodeID?, _ failure: ConnectionFailure, from address: SocketAddress?) {
        counters.refused.add(1)
        refusals.note(
            "a connection was refused",
            metadata: [
                "from": "\(address.map { "\($0)" } ?? "unknown")", "why": "\(failure)",
                "peer": "\(peer.map { "\($0)" } ?? "unknown")",
            ]
        )
        events?.failed(peer, failure)
    }

    // MARK: Certificates

    /// A handshake checks certificates only once, so a leaked key's connection would outlive its authority.
    ///
    /// The dialing side can reconnect without losing messages, and does so after any change. By the time an authority
    /// is removed, members therefore have no incoming connection that depends on it.
    private func applyChangedCertificates() {
        guard let roots = credentials?.poll() else { return }
        flush()
        for link in links {
            guard let connection = link.connection else { continue }
            connection.close()
            link.resetBackoff()
        }
        for connection in incoming where !roots.hasSigned(connection.peerCertificate) { connection.close() }
    }

    // MARK: Timeouts

    private var checkInterval: TimeAmount {
        .nanoseconds(max(10_000_000, options.greetingTimeout.nanoseconds / 10))
    }

    /// Closes connections that have timed out.
    private func checkTimeouts() {
        let now = NIODeadline.now()
        // If this thread was stalled, data may be waiting unread, so peers would wrongly appear silent.
        let wasStalled = now - checkedAt >= checkInterval + .nanoseconds(options.silenceTimeout.nanoseconds / 2)
        checkedAt = now
        if wasStalled { return }
        func isOver(_ since: NIODeadline, _ limit: Duration) -> Bool { now - since >= .nanoseconds(limit.nanoseconds) }
        for connection in incoming {
            if connection.isHandshaking {
                if isOver(connection.began, options.greetingTimeout) { connection.fail(.greetingTimedOut) }
                continue
            }
            guard let agreement = connection.agreement else { continue }
            // The dialing side closes idle non-consensus connections itself, and should time out first.
            let limit = agreement.peer.traffic == .consensus ? options.silenceTimeout : options.bulkIdleTimeout * 2
            if isOver(connection.lastHeard, limit) { connection.fail(.silent) }
        }
        for link in links {
            guard let connection = link.connection else { continue }
            if connection.isHandshaking {
                if isOver(connection.began, options.greetingTimeout) { connection.fail(.greetingTimedOut) }
            } else if link.isStalled(at: now) {
                connection.fail(.stalled)
            } else if link.traffic != .consensus, isOver(link.lastSent, options.bulkIdleTimeout) {
                connection.close()
            }
        }
    }

    // MARK: Peer incarnations

    private func recordPeer(_ peer: Hello) {
        incarnations[peer.node] = PeerIncarnation(incarnation: peer.incarnation)
        events?.connected(peer)
    }

    /// Closes the connections to peers that do not support the cluster's new feature level.
    func levelRose() {
        eventLoop.preconditionInEventLoop()
        let cluster = levels.cluster
        for connection in incoming + links.compactMap(\.connection) {
            guard let peer = connection.agreement?.peer, !peer.levels.knows(cluster) else { continue }
            connection.fail(.handshake(.peerOutdated(peer.levels.program, cluster: cluster)))
        }
    }

    /// Reports the loss of a peer once, unless a newer incarnation has already connected.
    private func lost(_ peer: NodeID, _ incarnation: UInt64) {
        counters.connectionsLost.add(1)
        guard let known = incarnations[peer], known.incarnation == incarnation, !known.isLost else { return }
        incarnations[peer]?.isLost = true
        logger.warning("a peer's connection broke: its process seems to have died", metadata: ["peer": "\(peer)"])
        events?.lost(peer)
    }
}

extension TransportCore: PeerConnectionOwner {
    func admit(_ peer: Hello) -> Admission {
        events?.admit(peer) ?? (addresses[peer.node] != nil ? .admitted : .stranger)
    }

    func introduction(to peer: NodeID) -> Introduction? { events?.introduction(peer) }

    var levels: NodeLevels { events?.levels() ?? .first }

    func opened(_ connection: PeerConnection, _ agreement: Handshake.Agreement) {
        let peer = agreement.peer
        switch connection.role {
        case .outgoing(let node, let traffic):
            counters.connects.add(1)
            logger.debug("connected to a peer", metadata: ["peer": "\(node)", "traffic": "\(traffic)"])
            recordPeer(peer)
            link(to: node, traffic)?.opened()
        case .incoming:
            counters.accepted.add(1)
            // A peer that reconnects no longer uses its previous connection.
            let older = incoming.first {
                $0 !== connection && $0.agreement?.peer.node == peer.node && $0.agreement?.peer.traffic == peer.traffic
            }
            older?.close()
            recordPeer(peer)
            resetBackoff(peer.node)
        }
    }

    func received(_ messages: [StoreMessage]) { events?.received(messages) }

    func cannotSend(_ error: FieldError) {
        logger.error("dropped a message that exceeds the wire limits", metadata: ["why": "\(error)"])
    }

    func ended(_ connection: PeerConnection, _ end: ConnectionEnd, agreement: Handshake.Agreement?) {
        let address = connection.remoteAddress
        let peer = agreement?.peer
        switch connection.role {
        case .incoming:
            incoming.removeAll { $0 === connection }
            if case .failed(let failure) = end { refused(peer?.node, failure, from: address) }
        case .outgoing(let node, let traffic):
            guard let link = link(to: node, traffic), link.connection === connection else { break }
            if case .failed(let failure) = end { dialFailed(link, failure) } else { link.ended() }
        }
        if case .lost = end, let peer, !isEnding { lost(peer.node, peer.incarnation) }
    }
}
