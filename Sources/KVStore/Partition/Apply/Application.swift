internal import Glibc  // impure: memcmp and its like
internal import Raft

/// What a partition's entries come to, in memory: where the partition stands, and one batch of changes after the other on its
/// way into the engine. It stays from batch to batch, so that nothing is made or copied for each.
///
/// **An entry looks first and writes then.** What it looks for in the engine may have been changed by entries before it in the
/// same batch: then these are written first. So a batch may become several, each with the applied state of its last entry.
struct Application {
    let keys: PartitionKeys
    let engine: any Engine
    let versions: VersionCache
    /// Collects writes for the change feed; nil while the partition has no followers.
    var recorder: ChangeRecorder?
    /// How far the entries have been applied.
    private(set) var state: AppliedState
    /// The state that the engine has.
    private var storedState: AppliedState
    /// What transactions hold.
    var intents = IntentTable()
    /// What the partition knows of itself. Written whenever a command may have changed it, also where another one has
    /// changed it back: what the engine has must not depend on how entries are cut into batches.
    var facts = PartitionFacts() { didSet { areFactsDue = true } }
    private var areFactsDue = false

    /// Read when the first entry comes: an idle partition takes no memory.
    private(set) var recent = RecentCommands()
    private var isRecentRead = false
    private(set) var writtenKeys: WrittenKeys
    var emptyRanges = EmptyRanges()
    var batch = WriteBatch()
    /// Where rows are put together. Its memory is used again and again.
    var scratchRow: [UInt8] = []
    /// How many changes the batch had before the entry that is being applied.
    private var earlierChanges = 0
    /// Nil where no command of the batch has a condition: then nothing has to know what the batch has written so far.
    private var overlay: WriteOverlay?

    /// What is at work of a partition that has come so far.
    init(_ keys: PartitionKeys, _ state: AppliedState, in engine: any Engine, versions: VersionCache) {
        self.keys = keys
        self.engine = engine
        self.versions = versions
        self.state = state
        storedState = state
        writtenKeys = WrittenKeys(after: state.position.index)
    }

    /// Goes on from a state that the engine has, and drops what was on its way there. What the engine has besides is to be
    /// told by ``know(_:_:)``.
    mutating func restart(from state: AppliedState) {
        self.state = state
        storedState = state
        isRecentRead = false
        writtenKeys = WrittenKeys(after: state.position.index)
        emptyRanges = EmptyRanges()
        batch = WriteBatch()
        intents = IntentTable()
    }

    /// The same from the last state that the engine has taken.
    mutating func restart() { restart(from: storedState) }

    /// Takes in what the engine has.
    mutating func know(_ facts: PartitionFacts, _ intents: IntentTable) {
        self.facts = facts
        self.intents = intents
        areFactsDue = false
    }

    /// Gives back memory that an idle partition does not need. What transactions hold stays.
    mutating func releaseMemory() {
        recent = RecentCommands()
        isRecentRead = false
        writtenKeys = WrittenKeys(after: state.position.index)
        emptyRanges = EmptyRanges()
        releaseBatch()
    }

    private mutating func releaseBatch() {
        batch = WriteBatch()
        scratchRow = []
    }

    // MARK: Batches

    /// Begins a batch of entries.
    mutating func begin(hasConditions: Bool) throws(StateMachineError) {
        if !isRecentRead {
            recent = try RecentCommands(state, keys: keys, from: engine)
            isRecentRead = true
        }
        overlay = hasConditions ? WriteOverlay(keys) : nil
    }

    /// Applies the next entry.
    mutating func apply(_ entry: DecodedEntry) throws(StateMachineError) -> AppliedEntry.Outcome {
        earlierChanges = batch.count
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
        case .oneRound(let head, let step):
            outcome = try apply(step, of: head, at: entry.position)
        }
        state.position = entry.position
        return outcome
    }

    /// Writes what has been gathered, with the applied state of the last entry that was applied as a whole.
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
        if batch.sizeBytes > Self.keptBatchBytes { releaseBatch() } else { batch.removeAll() }
        if overlay != nil { overlay = WriteOverlay(keys) }
        storedState = state
        areFactsDue = false
    }

    /// The memory of larger batches is given back.
    private static var keptBatchBytes: Int { 64 << 10 }

    /// Writes what earlier entries of the batch have changed, for an entry that has to look at it in the engine.
    mutating func writeEarlier() throws(StateMachineError) {
        precondition(batch.count == earlierChanges, "an entry looks first and writes then")
        guard !batch.isEmpty else { return }
        try write()
        earlierChanges = 0
    }

    /// The same for an entry that looks at one key.
    mutating func writeEarlier(changing key: ArraySlice<UInt8>) throws(StateMachineError) {
        if !batch.isEmpty, writtenKeys.mayHave(key, after: storedState.position.index) { try writeEarlier() }
    }

    /// The same for one that looks at a transaction's record.
    mutating func writeEarlier(changingRecordOf id: TransactionID) throws(StateMachineError) {
        if !batch.isEmpty, writtenKeys.mayHave(recordOf: id, after: storedState.position.index) { try writeEarlier() }
    }

    /// Notes that the entry changes a key.
    mutating func noteChange(of key: ArraySlice<UInt8>) {
        writtenKeys.note(key, at: state.position.index.next)
        emptyRanges.noteWrite(of: key)
    }

    /// Notes that the entry changes a transaction's record.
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

    /// Remembers what a command came to.
    mutating func remember(_ id: CommandID, _ outcome: CommandOutcome, at index: LogIndex) {
        let remembered = RememberedCommand(id: id, index: index, outcome: outcome)
        let place = recent.remember(remembered)
        scratchRow.removeAll(keepingCapacity: true)
        remembered.encode(into: &scratchRow)
        batch.put(rememberedAt: place, scratchRow[...], in: keys.partition)
    }

    /// The number of the first operation that does not find what it expects.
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
