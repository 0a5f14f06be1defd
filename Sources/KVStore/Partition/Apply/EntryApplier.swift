import Glibc  // impure: memcmp and its like
import Raft

/// Applies a partition's entries: holds the applied state and builds the write batches for the engine. It is reused
/// across batches to avoid allocations and copies.
///
/// **An entry does all its reads before its writes.** If it reads data that earlier entries of the batch may have
/// changed, those are written to the engine first. One batch of entries may thus become several engine writes, each
/// with the applied state of its last entry. It also means that an entry can be abandoned if a read misses the cache.
struct EntryApplier {
    let keys: PartitionKeys
    let engine: any Engine
    let versions: VersionCache
    /// Collects writes for the change feed; nil while the partition has no followers.
    var recorder: ChangeRecorder?
    var journal: ChangeJournal?
    /// For the reads that precede the current entry's first change.
    private(set) var cacheOnly = CacheOnlyScope.unrestricted
    /// Set while rows are copied for a split. It is dropped if the data changes in any other way than by a batch.
    var changedRows: ChangedRows?
    /// The state after the last applied entry.
    private(set) var state: AppliedState
    /// The state last written to the engine.
    private var storedState: AppliedState
    var intents = IntentTable()
    /// The partition's metadata. It is written whenever a command may have changed it, even if another changed it back:
    /// the engine's contents must not depend on batch boundaries.
    var facts = PartitionMetadata() { didSet { areFactsDue = true } }
    private var areFactsDue = false

    /// Loaded with the first entry, so that an idle partition uses no memory for it.
    private(set) var recent = RecentCommands()
    private(set) var isRecentRead = false
    private(set) var writtenKeys: WrittenKeys
    var emptyRanges = EmptyRanges()
    var recentCounts = RecentCounts()
    var garbage = GarbageCounts()
    var clearedRuns = ClearedRuns()
    var batch = WriteBatch()
    var replacedValues = ReplacedValues()
    /// The batch's additions that have a running sum, by key and timestamp.
    var unwrittenSums: [ArraySlice<UInt8>: [Timestamp: HistoryEntry]] = [:]
    /// A reusable buffer for encoding rows.
    var scratchRow: [UInt8] = []
    /// The number of changes in the batch before the current entry.
    private var earlierChanges = 0
    /// The batch's plain writes; nil if no command in the batch has a condition that needs them.
    private var overlay: WriteOverlay?

    init(_ keys: PartitionKeys, _ state: AppliedState, in engine: any Engine, versions: VersionCache) {
        self.keys = keys
        self.engine = engine
        self.versions = versions
        self.state = state
        storedState = state
        writtenKeys = WrittenKeys(after: state.position.index)
    }

    /// Resets to a state stored in the engine and discards unwritten changes. The caller must then reload the metadata
    /// and intents with ``load(_:_:)``.
    mutating func restart(from state: AppliedState) {
        self.state = state
        storedState = state
        isRecentRead = false
        writtenKeys = WrittenKeys(after: state.position.index)
        emptyRanges = EmptyRanges()
        batch = WriteBatch()
        intents = IntentTable()
        changedRows = nil
        replacedValues = ReplacedValues()
        unwrittenSums = [:]
    }

    /// Resets to the state last written to the engine.
    mutating func restart() { restart(from: storedState) }

    /// Sets the metadata and intents loaded from the engine.
    mutating func load(_ facts: PartitionMetadata, _ intents: IntentTable) {
        self.facts = facts
        self.intents = intents
        if let handover = facts.handover { self.intents.removeTransactions(in: handover.child.range) }
        areFactsDue = false
        journal?.reset(keys.partition)
    }

    /// Frees memory that an idle partition does not need. Intents are kept.
    mutating func releaseMemory() {
        recent = RecentCommands()
        isRecentRead = false
        writtenKeys = WrittenKeys(after: state.position.index)
        emptyRanges = EmptyRanges()
        releaseBatch()
    }

    /// Records that the current entry may write any key and any record.
    mutating func forgetWrittenKeys() { writtenKeys = WrittenKeys(after: state.position.index.next) }

    private mutating func releaseBatch() {
        batch = WriteBatch()
        scratchRow = []
    }

    // MARK: Batches

    /// Begins a batch of entries.
    mutating func begin(hasConditions: Bool) {
        overlay = hasConditions ? WriteOverlay(keys) : nil
    }

    enum Attempt {
        case applied(AppliedEntry.Outcome)
        /// The entry needs a row that is not cached.
        case missed
        /// The entry has read or copied as many large values as one attempt may.
        case paused
    }

    /// Tries to apply the next entry. No read can observe an attempt that does not succeed.
    mutating func apply(
        _ entry: DecodedEntry,
        within scope: CacheOnlyScope,
        budgetBytes: Int
    ) throws(StateMachineError) -> Attempt {
        if case .repartition = entry.content { cacheOnly = .unrestricted } else { cacheOnly = scope }
        replacedValues.budgetBytes = budgetBytes
        do {
            let outcome = try apply(entry)
            replacedValues = ReplacedValues()
            return .applied(outcome)
        } catch {
            guard error.isCacheMiss || error == .paused else { throw error }
            precondition(batch.count == earlierChanges, "an entry must do all its reads before its writes")
            return error.isCacheMiss ? .missed : .paused
        }
    }

    private mutating func apply(_ entry: DecodedEntry) throws(StateMachineError) -> AppliedEntry.Outcome {
        if batch.sizeBytes >= Self.maxBatchBytes { try write() }
        earlierChanges = batch.count
        if !isRecentRead {
            recent = try cacheOnly { () throws(StateMachineError) in try RecentCommands(state, keys: keys, from: engine)
            }
            isRecentRead = true
        }
        let outcome: AppliedEntry.Outcome
        switch entry.content {
        case .noop:
            outcome = .noop
        case .configuration(let configuration):
            state.configuration = configuration
            state.configurationIndex = entry.position.index
            outcome = .configuration(configuration)
        case .command(let command):
            switch command.content {
            case .operations(let operations):
                outcome = try apply(operations, of: command, at: entry.position.index)
            case .transaction(let step):
                outcome = .command(
                    command.id,
                    .transaction(try apply(step, at: entry.position.index)),
                    firstIndex: entry.position.index
                )
            }
        case .oneRound(let head, let step) where !step.participants.isEmpty:
            outcome = try apply(primaryCommit: step, of: head.id, at: entry.position)
        case .oneRound(let head, let step):
            outcome = try apply(step, of: head, at: entry.position)
        case .repartition(let step):
            outcome = try apply(step)
        case .cleanup(let cleanup):
            outcome = .command(CommandID(0), try apply(cleanup), firstIndex: entry.position.index)
        }
        state.position = entry.position
        return outcome
    }

    /// Writes the batch, with the applied state of the last fully applied entry.
    mutating func write() throws(StateMachineError) {
        guard state != storedState || !batch.isEmpty else { return }
        state.rememberedCount = recent.count
        state.forgottenThrough = recent.forgottenThrough
        if areFactsDue {
            batch.put(keys.facts, try damaged { () throws(FieldError) in try facts.encoded() })
        }
        scratchRow.removeAll(keepingCapacity: true)
        state.encode(into: &scratchRow)
        batch.put(keys.state, scratchRow)
        try callEngine { () throws(EngineError) in try engine.write(batch) }
        changedRows?.note(batch)
        if !unwrittenSums.isEmpty { unwrittenSums = [:] }
        if batch.sizeBytes > Self.keptBatchBytes { releaseBatch() } else { batch.removeAll() }
        if overlay != nil { overlay = WriteOverlay(keys) }
        storedState = state
        areFactsDue = false
    }

    /// The buffer of a larger batch is freed instead of reused.
    private static var keptBatchBytes: Int { 64 << 10 }

    /// Writes the changes of earlier entries, so that the current entry can read them from the engine.
    mutating func writeEarlier() throws(StateMachineError) {
        precondition(batch.count == earlierChanges, "an entry must do all its reads before its writes")
        guard !batch.isEmpty else { return }
        try write()
        earlierChanges = 0
    }

    /// Writes the changes of earlier entries if they may include `key`.
    mutating func writeEarlier(changing key: ArraySlice<UInt8>) throws(StateMachineError) {
        if !batch.isEmpty, writtenKeys.mayHave(key, after: storedState.position.index) { try writeEarlier() }
    }

    /// Writes the changes of earlier entries if they may include the transaction's record.
    mutating func writeEarlier(changingRecordOf id: TransactionID) throws(StateMachineError) {
        if !batch.isEmpty, writtenKeys.mayHave(recordOf: id, after: storedState.position.index) { try writeEarlier() }
    }

    /// Records that the current entry collects a key's tombstone, which leaves an empty range empty.
    mutating func noteRemoval(of key: ArraySlice<UInt8>) { writtenKeys.note(key, at: state.position.index.next) }

    /// Records that the current entry writes a key.
    mutating func noteChange(of key: ArraySlice<UInt8>) {
        writtenKeys.note(key, at: state.position.index.next)
        emptyRanges.noteWrite(of: key)
    }

    /// Records that the current entry writes a transaction's record.
    mutating func noteChange(ofRecordOf id: TransactionID) {
        writtenKeys.note(recordOf: id, at: state.position.index.next)
    }

    private mutating func apply(
        _ operations: [Command.Operation],
        of command: Command,
        at index: LogIndex
    ) throws(StateMachineError) -> AppliedEntry.Outcome {
        if let earlier = recent.find(command.id) {
            return .command(command.id, earlier.outcome, firstIndex: earlier.index)
        }
        guard recent.covers(mintedAt: command.mintedAt, at: index) else {
            return .command(command.id, .expired, firstIndex: index)
        }
        let outcome: CommandOutcome
        if let failed = try failedCondition(of: operations) {
            outcome = .conditionFailed(operation: failed)
        } else {
            for operation in operations { write(operation) }
            outcome = .applied
        }
        remember(command.id, outcome, at: index)
        return .command(command.id, outcome, firstIndex: index)
    }

    /// Records a command's outcome for deduplication.
    mutating func remember(_ id: CommandID, _ outcome: CommandOutcome, at index: LogIndex) {
        let remembered = RememberedCommand(id: id, index: index, outcome: outcome)
        let slot = recent.remember(remembered)
        scratchRow.removeAll(keepingCapacity: true)
        remembered.encode(into: &scratchRow)
        batch.put(rememberedAt: slot, scratchRow[...], in: keys.partition)
    }

    /// Returns the index of the first operation whose condition fails.
    private func failedCondition(of operations: [Command.Operation]) throws(StateMachineError) -> Int? {
        guard let overlay else { return nil }
        for (number, operation) in operations.enumerated() {
            guard case .compareAndSet(let key, let expected, _) = operation else { continue }
            let holds =
                switch overlay.value(of: key) {
                case .untouched: try engineHas(expected, at: key)
                case .absent: expected == nil
                case .present(let value): expected == value
                }
            if !holds { return number }
        }
        return nil
    }

    private func engineHas(_ expected: ArraySlice<UInt8>?, at key: ArraySlice<UInt8>) throws(StateMachineError) -> Bool
    {
        let engineKey = keys.user(key)
        let isEqual = try callEngine { () throws(EngineError) in
            try engine.withValue(of: engineKey) { value in expected.map { value.equals($0) } ?? false }
        }
        return isEqual ?? (expected == nil)
    }

    private mutating func write(_ operation: Command.Operation) {
        switch operation {
        case .put(let key, let value):
            set(key, value)
        case .delete(let key):
            set(key, nil)
        case .compareAndSet(let key, _, let new):
            set(key, new)
        case .deleteRange(let from, let upTo):
            let range = keys.userRange(from: from, upTo: upTo)
            batch.delete(range)
            overlay?.delete(range)
        }
    }

    private mutating func set(_ key: ArraySlice<UInt8>, _ value: ArraySlice<UInt8>?) {
        if let value {
            batch.put(keys.userPrefix, key, value)
        } else {
            batch.delete(keys.userPrefix, key)
        }
        overlay?.set(key, value)
    }
}

extension Span<UInt8> {
    fileprivate func equals(_ other: ArraySlice<UInt8>) -> Bool {
        guard count == other.count else { return false }
        return withUnsafeBytes { bytes in
            other.withUnsafeBytes { other in
                guard let start = bytes.baseAddress, let otherStart = other.baseAddress else { return true }
                return memcmp(start, otherStart, bytes.count) == 0
            }
        }
    }
}
