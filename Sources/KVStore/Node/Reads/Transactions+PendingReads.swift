import Raft

/// A read that the loop could not finish, because it missed the cache or spent its budget.
///
/// The part on the loop has waited for the leadership confirmation and for all commits up to the timestamp, so every
/// later state of the replica gives the same result, as long as it has the same keys.
struct PendingRead {
    let request: PartitionRequest
    let machine: StateMachine
    let epoch: UInt64
    /// The replica's applied index during the part on the loop.
    let applied: LogIndex
    let lastTick: Int
    let requester: ServedPartition.Requester
}

extension Transactions {
    /// Responds to a read or scan, given the result of its part on the loop.
    func continueRead(
        _ request: PartitionRequest,
        after first: PartitionResponse,
        of partition: PartitionID,
        for requester: ServedPartition.Requester
    ) {
        guard request.isUnfinished(after: first) else { return respond(requester, first) }
        guard let machine = contents(of: partition)?.machine else {
            return respond(requester, .moved(to: nil, mayHappen: false))
        }
        let read = PendingRead(
            request: request,
            machine: machine,
            epoch: machine.facts.epoch,
            applied: machine.state.position.index,
            lastTick: loop.ticks + options.participant.timeoutTicks,
            requester: requester
        )
        switch (request, first) {
        case (.scan(let range, let timestamp, let limit), .page(let page)):
            continueScan(PendingScan(read: read, range: range, timestamp: timestamp, limit: limit, page: page))
        case (.read(let keys, let timestamp, _, let valueBytes), .entries(let entries)):
            continueLookups(PendingLookups(read, of: keys, at: timestamp, valueBytes: valueBytes, found: entries))
        default: preconditionFailure("only reads and scans are continued")
        }
    }

    /// Responds to a ``RevisionRead``. Once it has its revision, it continues as a read at a timestamp.
    func continueRead(
        _ read: RevisionRead,
        after first: PartitionResponse,
        of partition: PartitionID,
        for requester: ServedPartition.Requester
    ) {
        guard case .revised(let found) = first, found.entries.count < read.keys.count, let snapshot = found.snapshot
        else { return respond(requester, first) }
        let withRevision = ServedPartition.Requester.caller { [unowned self] response in
            guard case .entries(let entries) = response else { return respond(requester, response) }
            respond(requester, .revised(RevisedEntries(revision: found.revision, entries: entries)))
        }
        let request = PartitionRequest.read(keys: read.keys, at: snapshot, attempt: nil)
        continueRead(request, after: .entries(found.entries), of: partition, for: withRevision)
    }

    /// Whether the replica still has the read's keys. If not, the requester is redirected.
    func confirmReplica(of read: PendingRead) -> Bool {
        let machine = read.machine
        if contents(of: machine.keys.partition)?.machine === machine, machine.matchesEngine,
            machine.facts.epoch == read.epoch
        {
            return true
        }
        respond(read.requester, .moved(to: nil, mayHappen: false))
        return false
    }

    /// Whether the read may add jobs to a lane. If not, it is refused.
    func admit(_ read: PendingRead, to lane: ReadLane) -> Bool {
        if loop.ticks < read.lastTick, loop.readPool.hasCapacity(in: lane) { return true }
        respond(read.requester, .overloaded)
        return false
    }

    func fail(_ read: PendingRead, with error: StateMachineError) {
        loop.readFailed(error, of: read.machine.keys.partition)
        respond(read.requester, PartitionResponse(error))
    }
}

extension PartitionRequest {
    /// Whether it may continue on the read pool.
    var readsRows: Bool {
        switch self {
        case .scan, .read: true
        default: false
        }
    }

    var readsNamespace: Bool {
        switch self {
        case .scan(let range, _, _): range.lower.first == KeySpace.namespaces
        case .read(let keys, _, _, _): keys.first?.first == KeySpace.namespaces
        case .revisionRead: true
        default: false
        }
    }

    fileprivate func isUnfinished(after response: PartitionResponse) -> Bool {
        switch (self, response) {
        case (.scan, .page(let page)): page.interruption != nil
        case (.read(let keys, _, _, _), .entries(let entries)):
            entries.count < keys.count && entries.sizeBytes < WireLimits.readBytes
        default: false
        }
    }
}

extension [StoredEntry?] {
    var sizeBytes: Int { reduce(0) { $0 + ($1?.sizeBytes ?? 0) } }
}
