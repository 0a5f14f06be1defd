import Raft

/// A partition leader's view of the applied state. See ``PartitionContents``.
struct AppliedContents: PartitionContents {
    let machine: StateMachine
    /// Notified of read failures.
    var loop: StoreLoop?

    /// Timestamps below this may have been issued.
    var reservedTimestamps: Timestamp { machine.facts.reserved }

    var epoch: UInt64 { machine.facts.epoch }

    var appliedTerm: Term { machine.state.position.term }

    private var cacheOnly: CacheOnlyScope { loop?.store.cacheOnly ?? .unrestricted }

    private var isLoopBudgetSpent: Bool { loop?.transactions.isReadBudgetSpent ?? false }

    /// See ``StateMachine/vacancy(of:)``. It is also nil if that would take the disk.
    func vacancy(of draft: DraftParts) -> LogIndex? { cacheOnly { machine.vacancy(of: draft) } }

    func owns(_ range: KeyRange) -> Bool { machine.facts.owns(range) }

    /// The read at a timestamp that follows a failure meets the error again, and reports it.
    func lastCommits(in range: KeyRange) -> CommitBounds? {
        try? cacheOnly { try machine.lastCommits(in: range) }
    }

    func holder(against claims: Claims, except attempt: TransactionID?) -> (holder: IntentHolder, key: [UInt8])? {
        let intents = machine.intents
        if intents.isEmpty { return nil }
        for claim in claims.points {
            if let holder = intents.conflict(on: claim.key, IntentMode(claim.mode), except: attempt) {
                return (holder, claim.key)
            }
        }
        for range in claims.ranges {
            if let found = intents.conflict(in: range, except: attempt) { return found }
        }
        return nil
    }

    func holders(
        changing keys: [[UInt8]],
        upTo timestamp: Timestamp?,
        except attempt: TransactionID?
    ) -> [IntentHolder] {
        let intents = machine.intents
        if intents.isEmpty { return [] }
        return Self.holders(keys.flatMap { intents.intents(on: $0) }.filter(\.mode.changes), timestamp, attempt)
    }

    func holders(changing range: KeyRange, upTo timestamp: Timestamp) -> [IntentHolder] {
        Self.holders(machine.intents.intents(changing: range), timestamp, nil)
    }

    func holders(expiredAt now: Timestamp) -> [IntentHolder] { machine.intents.holders(expiredBefore: now) }

    func anchor(of attempt: TransactionID) -> [UInt8]? { machine.intents.anchor(of: attempt) }

    func read(_ keys: [[UInt8]], at timestamp: Timestamp?, valueBytes: Int?) -> PartitionResponse {
        guard keys.allSatisfy({ machine.facts.owns($0) }) else { return .outcome(.wrongPartition(epoch: epoch)) }
        var entries: [StoredEntry?] = []
        entries.reserveCapacity(keys.count)
        var returnedBytes = 0
        var storedBytes = 0
        do throws(StateMachineError) {
            for key in keys where returnedBytes < WireLimits.readBytes && storedBytes < ReadBudget.loopBytes {
                let entry = try lookUp(key, at: timestamp, valueBytes: valueBytes)
                entries.append(entry)
                returnedBytes += entry?.sizeBytes ?? 0
                storedBytes += entry?.storedBytes ?? 0
            }
        } catch {
            guard error.isCacheMiss else { return response(to: error) }
        }
        return .entries(entries)
    }

    /// Reads a key from the caches. Once the tick's budget is spent, a large value counts as a miss.
    func lookUp(_ key: [UInt8], at timestamp: Timestamp?, valueBytes: Int?) throws(StateMachineError) -> StoredEntry? {
        let entry = try cacheOnly { () throws(StateMachineError) -> StoredEntry? in
            guard isLoopBudgetSpent else { return try machine.lookUp(key, at: timestamp, valueBytes: valueBytes) }
            let entry = try machine.entry(of: key, at: timestamp ?? .max, valueBytes: ReadBudget.smallValueBytes)
            guard entry?.omittedBytes ?? 0 == 0 else { throw StateMachineError.engine(.notCached) }
            return entry?.truncated(to: valueBytes)
        }
        loop?.transactions.bytesReadInTick += entry?.storedBytes ?? 0
        return entry
    }

    func scan(_ range: KeyRange, at timestamp: Timestamp, limit: ScanLimit) -> PartitionResponse {
        guard machine.facts.owns(range) else { return .outcome(.wrongPartition(epoch: epoch)) }
        do throws(StateMachineError) {
            let maxEntries = loop?.options.transactions.loopScanEntries
            let budget = maxEntries.map { ReadBudget.loop(for: limit, maxEntries: $0) } ?? .unlimited
            if isLoopBudgetSpent {
                try PartitionReader.check(range, limit)
                return .page(.deferred(range, limit))
            }
            let page = try cacheOnly { () throws(StateMachineError) in
                try machine.entries(in: range, at: timestamp, limit: limit.forOneResponse, budget: budget) { bytes in
                    loop?.transactions.bytesReadInTick += bytes
                }
            }
            return .page(page)
        } catch {
            return response(to: error)
        }
    }

    /// Returns nil for an unreadable or uncached record, which leaves the decision to the log: applying an entry reads
    /// the record itself.
    func record(of attempt: TransactionID, primary: [UInt8]) -> TransactionOutcome? {
        do throws(StateMachineError) {
            return try cacheOnly { () throws(StateMachineError) in
                try machine.reader.outcome(of: attempt, primary: primary)
            }
        } catch {
            loop?.readFailed(error, of: machine.keys.partition)
            return nil
        }
    }

    private func response(to error: StateMachineError) -> PartitionResponse {
        loop?.readFailed(error, of: machine.keys.partition)
        return PartitionResponse(error)
    }

    /// Returns the distinct holders in order of appearance, skipping those that will commit above `timestamp`.
    private static func holders(
        _ intents: [KeyIntent],
        _ timestamp: Timestamp?,
        _ own: TransactionID?
    ) -> [IntentHolder] {
        var holders: [IntentHolder] = []
        for intent in intents where intent.holder.id != own {
            if let timestamp, intent.floor >= timestamp { continue }
            if !holders.contains(where: { $0.id == intent.holder.id }) { holders.append(intent.holder) }
        }
        return holders
    }
}

extension IntentMode {
    init(_ mode: ClaimMode) {
        switch mode {
        case .exclusive, .overwriting: self = .exclusive
        case .shared: self = .shared
        case .additive: self = .additive
        }
    }
}

extension PartitionResponse {
    /// Maps a read error to a response.
    init(_ error: StateMachineError) {
        switch error {
        case .belowSafePoint: self = .tooOld
        case .limit(let error): self = .invalid(error)
        // This node is stopping or has stopped, so redirect the caller to another.
        case .engine, .damaged: self = .moved(to: nil, mayHappen: true)
        default: self = .unreadable("\(error)")
        }
    }
}

extension CommandOutcome {
    /// The outcome of a transaction step, or nil for any other or unknown outcome.
    var step: TransactionOutcome? { if case .transaction(let outcome) = self { outcome } else { nil } }
}

extension Store {
    /// Returns a replica's state machine, or nil if there is none.
    func machine(of partition: PartitionID) -> StateMachine? { replicas[partition]?.machine }

    func openMachine(_ partition: PartitionID, initial: Configuration) throws(StateMachineError) -> StateMachine {
        try StateMachine(partition, in: engine, initial: initial, versions: versions, journal: journal)
    }
}
