import Raft

/// A step that waits in the ``WriteQueue``.
final class QueuedWrite {
    let request: PartitionRequest
    let leadership: ServedPartition
    let deadline: Timestamp
    /// Bounds the wait whatever the clocks say.
    let lastTick: Int
    var requester: ServedPartition.Requester

    init(
        _ request: PartitionRequest,
        _ leadership: ServedPartition,
        deadline: Timestamp,
        lastTick: Int,
        for requester: ServedPartition.Requester
    ) {
        self.request = request
        self.leadership = leadership
        self.deadline = deadline
        self.lastTick = lastTick
        self.requester = requester
    }
}

/// Slows writers to ``WriteBacklog/maxBytesPerSecond``. They wait before they take latches or a timestamp, so a refusal
/// is final, and they hold up no reader of the partition.
extension Transactions {
    /// Returns true if the request has been queued or refused.
    func delaysWrite(
        _ request: PartitionRequest,
        _ leadership: ServedPartition,
        for requester: ServedPartition.Requester
    ) -> Bool {
        guard writeQueue.bytesPerTick != nil, let step = request.step, leadership.participant.steps[step] == nil,
            let data = WrittenData(request), let writer = data.writer
        else { return false }
        let earlier = writeQueue.first(by: writer) { $0.leadership === leadership && $0.request == request }
        if let earlier {
            // As in the participant, a retry takes over the response.
            let replaced = earlier.requester
            earlier.requester = requester
            respond(replaced, .moved(to: nil, mayHappen: true))
            return true
        }
        let lastTick = loop.ticks + options.participant.timeoutTicks
        let write = QueuedWrite(request, leadership, deadline: data.deadline, lastTick: lastTick, for: requester)
        let verdict = writeQueue.offer(write, bytes: request.draftBytes, by: writer)
        if verdict == .refused { respond(requester, .overloaded) }
        return verdict != .admitted
    }

    /// Call it on every tick.
    func continueQueuedWrites() {
        let rate = loop.store.writeBacklog.maxBytesPerSecond
        guard rate != nil || writeQueue.bytesPerTick != nil else { return }
        let now = currentTime
        for write in writeQueue.removeAll(where: { now.tick >= $0.lastTick || now.cluster >= $0.deadline }) {
            respond(write.requester, .overloaded)
        }
        let bytesPerTick = rate.map { max(1, $0 * Int(tickNanoseconds) / 1_000_000_000) }
        for write in writeQueue.tick(bytesPerTick: bytesPerTick) { resume(write) }
    }

    func redirectQueuedWrites(of ended: ServedPartition) {
        for write in writeQueue.removeAll(where: { $0.leadership === ended }) {
            respond(write.requester, .moved(to: nil, mayHappen: false))
        }
    }

    private func resume(_ write: QueuedWrite) {
        let leadership = write.leadership
        guard !leadership.isOver, let contents = contents(of: leadership.partition),
            !holdsBack(write.request, leadership, contents)
        else { return respond(write.requester, .moved(to: nil, mayHappen: false)) }
        let number = leadership.participant.receive(write.request, now: currentTime, contents: contents)
        leadership.requesters[number] = write.requester
        carryOut(leadership)
    }
}
