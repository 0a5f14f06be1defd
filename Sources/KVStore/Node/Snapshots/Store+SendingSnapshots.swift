import Raft

/// Sending snapshots: a limited number of concurrent transfers, each sending one chunk per request.
extension Store {
    /// Starts queued transfers up to the limit, and sends the requested chunks.
    func sendSnapshots() throws(StoreError) {
        while outgoing.active.count < options.maxOutgoingSnapshots, let next = outgoing.takeWaiting(now: now) {
            try begin(next)
        }
        // The limit is checked once for all transfers, so that none starves.
        if outgoing.excessBytes <= 0 {
            for index in outgoing.active.indices { readChunk(at: index) }
            try continueLimitedLogRead()
        }
        for index in outgoing.active.indices { try sendChunk(at: index) }
        try completeWarmedLogReads()
        for transfer in outgoing.active where transfer.isMismatched { restart(transfer) }
    }

    private func readChunk(at index: Int) {
        let transfer = outgoing.active[index]
        guard let wanted = transfer.wanted, !transfer.isReading, transfer.read == nil else { return }
        let writer = transfer.writer
        let read = { () throws(StateMachineError) in try ChunkRead(wanted, from: writer) }
        guard let readPool else {
            outgoing.active[index].read = Result(catching: read)
            return
        }
        outgoing.active[index].isReading = true
        readPool.read(for: .maintenance, read) { [weak self] result in
            guard let self, let index = outgoing.active.firstIndex(where: { $0.writer === writer }) else { return }
            outgoing.active[index].isReading = false
            outgoing.active[index].read = result
        }
    }

    private func sendChunk(at index: Int) throws(StoreError) {
        guard let result = outgoing.active[index].read.take() else { return }
        let transfer = outgoing.active[index]
        let writer = transfer.writer
        let read = try callMachine(transfer.partition) { () throws(StateMachineError) in try result.get() }
        guard read.number == transfer.wanted else { return }
        switch read.outcome {
        case .onTheWay: return
        case .behindEnd: outgoing.active[index].isMismatched = true
        case .reached:
            outgoing.active[index].wanted = nil
            guard let chunk = read.chunk else { return }
            if options.snapshotBytesPerTick != nil { outgoing.excessBytes += chunk.count }
            sendMessage(.chunk(chunk), of: transfer.partition, at: writer.metadata.position, to: transfer.follower)
        }
    }

    /// Restarts a transfer whose receiver holds chunks of a different snapshot.
    private func restart(_ transfer: OutgoingSnapshot) {
        outgoing.remove(transfer.partition, to: transfer.follower)
        sendMessage(.failed, of: transfer.partition, at: transfer.writer.metadata.position, to: transfer.follower)
        guard let replica = replicas[transfer.partition] else { return }
        replica.core.snapshotFailed(to: transfer.follower)
        touched(replica)
    }

    private func begin(_ next: OutgoingSnapshots.Waiting) throws(StoreError) {
        guard let replica = replicas[next.partition] else { return }
        let applied = replica.machine.state.position.index
        guard applied > .zero, applied >= next.request.minimumIndex else {
            replica.core.snapshotFailed(to: next.request.follower)
            return touched(replica)
        }
        let writer = try callMachine(next.partition) { () throws(StateMachineError) in
            try replica.machine.makeSnapshot(chunkBytes: options.snapshotChunkBytes)
        }
        outgoing.active.append(
            OutgoingSnapshot(
                partition: next.partition,
                follower: next.request.follower,
                writer: writer,
                wanted: 0,
                heard: now
            )
        )
    }

    /// Handles a receiver's response to an outgoing snapshot.
    func handleResponse(_ content: SnapshotMessage.Content, in message: SnapshotMessage, by replica: Replica) {
        let index = outgoing.index(message.partition, to: message.from)
        if let index, outgoing.active[index].writer.metadata.position != message.position { return }
        switch content {
        case .want(let number):
            guard let index else { return }
            outgoing.active[index].wanted = number
            outgoing.active[index].heard = now
        case .done:
            guard let index else { return }
            let metadata = outgoing.active.remove(at: index).writer.metadata
            replica.core.snapshotSent(to: message.from, metadata: metadata)
        case .failed:
            if abandonIncoming(of: replica, after: message) { break }
            // Without an active transfer, this responds to an install message for a snapshot that the receiver has
            // lost.
            guard index != nil || !outgoing.isWaiting(message.partition, to: message.from) else { return }
            outgoing.remove(message.partition, to: message.from)
            let until = now + options.snapshotRetryTicks
            outgoing.pause(message.partition, to: message.from, until: until, now: now)
            replica.core.snapshotFailed(to: message.from)
        case .chunk:
            return
        }
        touched(replica)
    }

    /// Renews the rate limit, and fails the transfers whose receivers have timed out.
    func tickOutgoing() {
        if let rate = options.snapshotBytesPerTick { outgoing.excessBytes = max(-rate, outgoing.excessBytes - rate) }
        for transfer in outgoing.active where now - transfer.heard >= options.snapshotTimeoutTicks {
            outgoing.remove(transfer.partition, to: transfer.follower)
            guard let replica = replicas[transfer.partition] else { continue }
            replica.core.snapshotFailed(to: transfer.follower)
            touched(replica)
        }
    }

    func sendMessage(
        _ content: SnapshotMessage.Content,
        of partition: PartitionID,
        at position: LogPosition,
        to other: NodeID
    ) {
        let own = replicaID(of: partition) ?? node
        outbox.add(
            .snapshot(
                SnapshotMessage(partition: partition, from: own, to: other, position: position, content: content)
            )
        )
    }
}
