import Raft

/// State that every node holds in memory only, and that the nodes exchange directly instead of through a log.
///
/// Messages may be lost, repeated or reordered, so merging must be commutative and idempotent. All methods are called on
/// the store's loop and must not block. Peers are identified by their node ids.
package protocol SoftState: AnyObject, Sendable {
    /// Queues the whole state for a peer, and all later changes.
    func sendAll(to peer: UInt64)
    /// Dequeues the next message for a peer, of at most ``WireLimits/requestBytes`` less a header of 16 bytes.
    func takeMessage(for peer: UInt64) -> [UInt8]?
    /// Queues the content of a message again, because the peer did not acknowledge it.
    func sendAgain(_ message: [UInt8], to peer: UInt64)
    /// Merges a peer's message. Returns false to have it sent again later.
    func merge(_ message: [UInt8]) -> Bool
    /// Called periodically.
    func removeExpired()
}

extension Database {
    /// Starts to replicate a node's soft state. Does nothing on a backend that is not a cluster.
    package func replicate(_ state: any SoftState) {
        (backend as? any LoopTransactionBackend)?.tell { $0.replicate(state) }
    }
}

struct SoftStateReplication {
    let state: any SoftState
    /// The peers with an unacknowledged message. One at a time bounds the queues, and batches grow under load.
    var awaited: [NodeID] = []

    /// Changes are batched for this long.
    static let interval = Duration.milliseconds(100)
    /// Short enough that a change survives two lost messages and still arrives within two seconds.
    static let timeout = Duration.milliseconds(500)
}

extension StoreLoop {
    fileprivate func replicate(_ state: any SoftState) {
        softState = SoftStateReplication(state: state)
        resendSoftState()
    }

    /// Called when a node has started. It has none of the state, and its previous process may have sent its last changes
    /// to only some of its peers. Therefore all of them get everything.
    func resendSoftState() {
        for peer in peers { softState?.state.sendAll(to: peer.rawValue) }
    }

    func continueSoftState() {
        guard let replication = softState, ticks % tickCount(SoftStateReplication.interval) == 0 else { return }
        let state = replication.state
        state.removeExpired()
        for peer in peers where !replication.awaited.contains(peer) && !store.silentNodes.contains(peer) {
            guard let message = state.takeMessage(for: peer.rawValue) else { continue }
            softState?.awaited.append(peer)
            let timeout = tickCount(SoftStateReplication.timeout)
            ask(peer, about: Self.nodeItself, NodeRequest.softState(message).encoded, patienceTicks: timeout) {
                [unowned self] response in
                softState?.awaited.removeAll { $0 == peer }
                if response == nil { state.sendAgain(message, to: peer.rawValue) }
            }
        }
    }

    private func tickCount(_ duration: Duration) -> Int { max(1, Int(duration.nanoseconds / options.tick.nanoseconds)) }
}
