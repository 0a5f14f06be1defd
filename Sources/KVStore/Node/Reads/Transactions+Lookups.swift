import Raft

/// The progress of a read of keys. It is confined to the loop.
final class PendingLookups {
    fileprivate let read: PendingRead
    fileprivate let keys: [[UInt8]]
    fileprivate let timestamp: Timestamp?
    fileprivate let valueBytes: Int?
    /// The entries of the first keys. Those that the pool is reading are nil for now.
    fileprivate var entries: [StoredEntry?]
    fileprivate var runningCount = 0
    fileprivate var failure: StateMachineError?

    init(_ read: PendingRead, of keys: [[UInt8]], at timestamp: Timestamp?, valueBytes: Int?, found: [StoredEntry?]) {
        self.read = read
        self.keys = keys
        self.timestamp = timestamp
        self.valueBytes = valueBytes
        entries = found
    }

    fileprivate var storedBytes: Int { entries.reduce(0) { $0 + ($1?.storedBytes ?? 0) } }

    fileprivate var isComplete: Bool {
        entries.count == keys.count || entries.sizeBytes >= WireLimits.readBytes
            || storedBytes >= ReadBudget.readerThread.bytes
    }

    /// Additions are applied out of order, so a counter's latest sum is valid only right after its intents were awaited.
    fileprivate var mayHavePartialSum: Bool {
        timestamp == nil && read.machine.state.position.index != read.applied
            && entries.contains { if case .counter? = $0?.content { true } else { false } }
    }

    fileprivate func set(_ entry: StoredEntry?, at index: Int) {
        guard index < entries.count else { return }
        entries[index] = entry
        // Large values beyond the response are not kept until the end of the round.
        if entry?.sizeBytes ?? 0 > WireLimits.readBytes / 64 { entries = fittingEntries }
    }

    /// The entries that fit in one response.
    fileprivate var fittingEntries: [StoredEntry?] {
        var bytes = 0
        let fitting = entries.prefix { entry in
            defer { bytes += entry?.sizeBytes ?? 0 }
            return bytes < WireLimits.readBytes
        }
        return Array(fitting)
    }
}

/// Reads uncached keys concurrently. It works in rounds, because the size of the values is not known in advance.
extension Transactions {
    func continueLookups(_ lookups: PendingLookups) {
        let tenant = ReadTenant(key: lookups.keys[0])
        guard admit(lookups.read, to: ReadLane(tenant, .short)) else { return }
        let missed = readCachedKeys(of: lookups)
        lookups.runningCount = missed.count
        let reader = lookups.read.machine.reader
        let timestamp = lookups.timestamp
        let valueBytes = lookups.valueBytes
        for index in missed {
            loop.readPool.read(for: tenant, extent: .rows) { [key = lookups.keys[index]] () throws(StateMachineError) in
                try reader.entry(of: key, at: timestamp ?? .max, valueBytes: valueBytes)
            } completion: { [weak self] result in
                switch result {
                case .success(let entry): lookups.set(entry, at: index)
                case .failure(let error): lookups.failure = error
                }
                lookups.runningCount -= 1
                if lookups.runningCount == 0 { self?.finishRound(of: lookups) }
            }
        }
    }

    /// Adds the next entries, and returns the indices of those that the pool must read. The first one is among them.
    private func readCachedKeys(of lookups: PendingLookups) -> [Int] {
        var missed = [lookups.entries.count]
        lookups.entries.append(nil)
        var bytes = lookups.storedBytes
        let contents = AppliedContents(machine: lookups.read.machine, loop: loop)
        for key in lookups.keys[lookups.entries.count...] where missed.count < loop.readPool.share {
            do {
                guard bytes < ReadBudget.loopBytes, !isReadBudgetSpent else { throw EngineError.notCached }
                let entry = try contents.lookUp(key, at: lookups.timestamp, valueBytes: lookups.valueBytes)
                bytes += entry?.storedBytes ?? 0
                lookups.entries.append(entry)
            } catch {
                // The pool meets any other error again, and reports it.
                missed.append(lookups.entries.count)
                lookups.entries.append(nil)
            }
        }
        return missed
    }

    private func finishRound(of lookups: PendingLookups) {
        let read = lookups.read
        guard confirmReplica(of: read) else { return }
        if let failure = lookups.failure { return fail(read, with: failure) }
        guard lookups.isComplete else { return continueLookups(lookups) }
        guard lookups.mayHavePartialSum else { return respond(read.requester, .entries(lookups.fittingEntries)) }
        serve(read.request, of: read.machine.keys.partition, from: loop.node, for: read.requester)
    }
}
