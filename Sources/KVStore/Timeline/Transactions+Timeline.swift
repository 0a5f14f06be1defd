import Raft

/// Requests for ``CommitBounds``, and the start of a ``Timeline``.
extension Transactions {
    /// See ``Database/commits(in:around:upTo:listsKeys:)``.
    func findBounds(
        _ whole: ChangesRequest,
        until lastTick: Int,
        reply: @escaping (Result<CommitBounds, TransactionError>) -> Void
    ) {
        guard !loop.isEnding else { return reply(.failure(.stopping)) }
        let retry = { [unowned self] in findBounds(whole, until: lastTick, reply: reply) }
        guard let parts = loop.routing.descriptors(of: whole.range), !parts.isEmpty else {
            return loop.ticks < lastTick ? nextTick(retry) : reply(.failure(.noLeader))
        }
        var bounds = CommitBounds(last: .zero, unchangedThrough: whole.through, safePoint: .zero)
        bounds.keys = []
        var missing = parts.count
        for part in parts {
            var request = whole
            request.range = part.part
            send(.changes(request), to: part.descriptor.id, until: lastTick) { [unowned self] response, _ in
                guard missing > 0 else { return }
                guard case .bounds(let found) = response else {
                    missing = 0
                    if response.isWrongPartition, loop.ticks < lastTick { return retry() }
                    return reply(.failure(TransactionError(response, whole.range.lower)))
                }
                bounds.narrow(to: found)
                missing -= 1
                if missing == 0 { reply(.success(bounds)) }
            }
        }
    }

    /// Returns the leader's response. Until the timeline is complete, the caller has to retry.
    func bounds(
        for request: ChangesRequest,
        _ own: ServedPartition,
        _ machine: StateMachine
    ) throws(StateMachineError) -> PartitionResponse {
        guard let namespace = Timeline.namespace(of: request.range) else {
            return .invalid(FieldError("range", "must be within the keys and locks of one namespace"))
        }
        if let found = try machine.reader.commits(of: namespace, for: request, machine.facts) { return .bounds(found) }
        if machine.facts.timeline == .off { loop.propose(.timeline(.recording, epoch: machine.facts.epoch), own) }
        return .moved(to: nil, mayHappen: false)
    }

    /// Completes a timeline that is recording. A timestamp that is fetched now is above every write that it has missed.
    func completeTimeline(_ own: ServedPartition, _ machine: StateMachine) {
        guard machine.facts.timeline == .recording, !machine.facts.isFenced, !own.isCompletingTimeline,
            !own.repartition.isProposing
        else { return }
        own.isCompletingTimeline = true
        let epoch = machine.facts.epoch
        loop.timestamp(patience: .seconds(5)) { [unowned self] result in
            own.isCompletingTimeline = false
            guard case .success(let now) = result, !own.isOver else { return }
            loop.propose(.timeline(.complete(after: now), epoch: epoch), own)
        }
    }
}
