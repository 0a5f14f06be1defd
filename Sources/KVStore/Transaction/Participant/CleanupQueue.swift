/// The resolutions and settlements that a partition's leader has accepted but not yet proposed.
///
/// Readers wait for resolutions, so the owner must propose them before its next write to the log. Only garbage
/// collection waits for settlements, and it repeats those that are lost, so they can wait for an entry to carry them.
///
/// The leader batches this work, and not the coordinator, so that each request follows its own key through a split.
struct CleanupQueue: Hashable {
    private(set) var resolutions: [CleanupBatch.Resolution] = []
    /// The request of each resolution.
    private(set) var numbers: [UInt64] = []
    private(set) var settlements: [CleanupBatch.Settlement] = []
    /// An estimate of what the resolutions write.
    private var bytes = 0

    private static let maxBytes = 2 * EntryApplier.maxBatchBytes

    var isEmpty: Bool { resolutions.isEmpty && settlements.isEmpty }

    /// Whether the batch must be taken before anything is added.
    var isFull: Bool { max(resolutions.count, settlements.count) >= CleanupBatch.maxItems || bytes >= Self.maxBytes }

    /// Adds a step if it is a resolution that can share an entry, and returns whether it is.
    mutating func add(_ step: TransactionCommand, for number: UInt64, in machine: StateMachine) -> Bool {
        guard case .resolve(let id, let anchor, .committed(let timestamp)) = step else { return false }
        let resolution = CleanupBatch.Resolution(id: id, anchor: anchor, timestamp: timestamp)
        guard resolution.isBatchable(machine.facts, machine.intents) else { return false }
        resolutions.append(resolution)
        numbers.append(number)
        for part in machine.intents.parts(of: id) {
            for intent in part.intents { bytes += intent.resolvedBytes }
        }
        return true
    }

    mutating func add(_ settlement: CleanupBatch.Settlement) { settlements.append(settlement) }

    /// Empties the queue.
    mutating func takeBatch() -> (batch: CleanupBatch, numbers: [UInt64]) {
        defer { self = CleanupQueue() }
        return (CleanupBatch(resolutions: resolutions, settlements: settlements), numbers)
    }

    /// Moves the settlements into a primary commit, unless its entry might become too large.
    mutating func attachSettlements(to commit: inout OneRoundCommit) {
        guard !commit.participants.isEmpty, !settlements.isEmpty else { return }
        let rangeBytes = 2 * TransactionLimits.keyBytes * commit.draft.parts.ranges.count
        guard commit.draft.expectedBytes + rangeBytes < CommandLimits.commandBytes / 2 else { return }
        commit.settlements = settlements
        settlements = []
    }
}

extension KeyIntent {
    /// Includes the longest old value that the applier does not limit by itself.
    fileprivate var resolvedBytes: Int {
        switch change {
        case .put(let value)?: key.count + value.count + VersionCache.maxRowBytes
        case .insert(let value)?: key.count + value.count
        case .delete?: key.count + VersionCache.maxRowBytes
        case .add?, nil: key.count
        }
    }
}
