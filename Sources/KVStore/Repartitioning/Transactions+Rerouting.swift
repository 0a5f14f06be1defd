import Raft

/// Follows keys that have gone to another partition.
///
/// A step that ends a transaction goes to the present owner of its key, where the transaction's locks and record are.
/// Any other request fails with `wrongPartition`, and its caller divides the keys anew. In particular a one-round
/// commit never goes to a second partition, which would not remember its earlier copies.
extension Transactions {
    /// How long a refused request waits for the routing table to catch up, in ticks. A caller that retried at once
    /// would be refused again.
    private static var routingTicks: Int { 20 }

    /// Handles the response that a partition is at `epoch` and does not serve the request.
    func reroute(_ send: LeaderRequest, epoch: UInt64, waited: Int = 0) {
        // Later responses and alarms must not retry it.
        send.isOver = true
        sends[send.number] = nil
        let refusal = PartitionResponse.outcome(.wrongPartition(epoch: epoch))
        guard loop.ticks < send.lastTick, !loop.isEnding else { return finish(send, refusal) }
        let isBehind = loop.routing.epoch(of: send.partition).map { $0 < epoch } ?? false
        if waited == 0 || isBehind && waited < Self.routingTicks {
            return nextTick { [unowned self] in reroute(send, epoch: epoch, waited: waited + 1) }
        }
        guard let (request, owner) = try? send.request().following(loop.routing) else { return finish(send, refusal) }
        lastSend += 1
        let next = LeaderRequest(
            lastSend,
            to: owner,
            request,
            lastTick: send.lastTick,
            trace: send.trace,
            for: send.requester
        )
        next.addressee = send.addressee
        next.isCertain = send.isCertain
        sends[lastSend] = next
        trySend(next)
    }

    /// Handles a request whose partition no longer exists, and will not respond.
    func leaveMergedPartition(_ send: LeaderRequest) {
        if !send.isCertain, case .commitOnce? = try? send.request() {
            // An earlier copy may have committed. The coordinator asks for its record.
            return finish(send, .moved(to: nil, mayHappen: true))
        }
        reroute(send, epoch: 0)
    }

    /// Whether a prepare must wait, because the leader is letting the transactions with locks end.
    func holdsBack(_ request: PartitionRequest, _ leadership: ServedPartition, _ contents: AppliedContents) -> Bool {
        guard loop.ticks < leadership.repartition.drainsUntil, case .prepare(let prepare) = request else {
            return false
        }
        return contents.anchor(of: prepare.id) == nil
    }

    /// Begins a leader's change feed anew if the partition's range has changed. The feed relies on seeing every write
    /// in the ranges that it follows.
    func renewFeed(_ own: ServedPartition, _ machine: StateMachine) {
        guard own.feedEpoch != machine.facts.epoch else { return }
        own.feedEpoch = machine.facts.epoch
        own.feed = ChangeFeed()
        own.recorder.follow([])
        _ = own.recorder.take()
        endFeed(of: own, leader: nil)
    }
}

extension PartitionRequest {
    /// Returns the request for the present owner of its key, or nil if it is not a step that ends a transaction.
    fileprivate func following(_ routing: RoutingTable) -> (PartitionRequest, PartitionID)? {
        switch self {
        case .commit(var commit):
            guard let owner = routing.descriptor(of: commit.primary) else { return nil }
            commit.epoch = owner.epoch
            return (.commit(commit), owner.id)
        case .resolve(_, let key, _), .decide(_, let key, _), .settle(_, let key):
            return routing.partition(of: key).map { (self, $0) }
        case .timestamps, .read, .revisionRead, .scan, .changes, .watch, .commitOnce, .prepare: return nil
        }
    }
}

extension PartitionResponse {
    /// Whether the partition does not own the request's keys.
    var isWrongPartition: Bool {
        if case .outcome(.wrongPartition) = self { true } else { false }
    }
}
