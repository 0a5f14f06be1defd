import Raft

/// Bounds checks for counter additions.
///
/// Any subset of the pending additions may commit. A value is therefore checked against both extremes: all pending
/// decrements, and all pending increments.
///
///     committed 5     pending −5 (at least 0)   pending +3          between 0 and 8
///     adding −1 as well                                             between −1 and 7: has to wait for the −5
///
/// An addition whose timestamp precedes committed additions changes their values too. Each of those values must satisfy
/// both its own bounds and the new addition's.
extension EntryApplier {
    /// Returns the outcome that prevents or delays an addition, or nil if it may proceed.
    ///
    /// An addition is refused only if the latest committed value violates its bounds and no pending addition could fix
    /// that: a pending one may already be committed at its primary and acknowledged to its client. If a historical
    /// value is the obstacle, the addition needs a newer timestamp. If only pending additions are, it waits for them.
    ///
    /// - Parameter timestamp: The commit timestamp; nil if it will be above all existing versions.
    mutating func obstacle(
        to addition: TransactionDraft.Addition,
        on key: ArraySlice<UInt8>,
        _ version: CurrentVersion?,
        of id: TransactionID,
        at timestamp: Timestamp?
    ) throws(StateMachineError) -> TransactionOutcome? {
        let pending = intents.isEmpty ? [] : intents.intents(on: Array(key)).filter { $0.holder.id != id }
        let span = PendingSpan(pending)
        let counter: CounterState? = if case .counter(let counter) = version?.kind { counter } else { nil }
        let value = Int128(counter?.sum ?? 0) + Int128(addition.delta)
        guard addition.allows(value) else {
            if let holder = span.helper(of: addition, at: value) { return .blocked(key: Array(key), by: holder) }
            return .refused(.boundReached, key: Array(key))
        }

        if let timestamp, let counter, let version, timestamp < version.timestamp {
            let later = try additions(to: key, after: timestamp)
            let values = Self.values(of: counter, plus: addition, later)
            if !values.allSatisfy({ addition.allows($0) }) || !zip(later, values).allSatisfy({ $0.allows($1) }) {
                return .needsNewerTimestamp(key: Array(key))
            }
            for (index, value) in values.enumerated() {
                let other = index < later.count ? later[index] : addition
                let holder = span.obstacle(to: addition, at: value) ?? span.obstacle(to: other, at: value)
                if let holder { return .blocked(key: Array(key), by: holder) }
            }
        }
        if let holder = span.obstacle(to: addition, at: value) { return .blocked(key: Array(key), by: holder) }
        return nil
    }

    /// Returns the counter's value after each later addition, newest first, and then after this one.
    private static func values(
        of counter: CounterState,
        plus addition: TransactionDraft.Addition,
        _ later: [TransactionDraft.Addition]
    ) -> [Int128] {
        var value = Int128(counter.sum) + Int128(addition.delta)
        var values = [value]
        for other in later {
            value -= Int128(other.delta)
            values.append(value)
        }
        return values
    }

    /// Returns the additions to a counter after `timestamp`, newest first.
    private mutating func additions(
        to key: ArraySlice<UInt8>,
        after timestamp: Timestamp
    ) throws(StateMachineError) -> [TransactionDraft.Addition] {
        // The iterator does not see the unwritten batch.
        try writeEarlier(changing: key)
        do {
            var later: [TransactionDraft.Addition] = []
            let iterator = try engine.iterator(over: keys.escapedRange(PartitionKeys.Space.history, of: Array(key)))
            var hasRow = try iterator.seekToFirst()
            while hasRow {
                let entry = try HistoryEntry(iterator)
                guard entry.timestamp > timestamp, case .addition(let addition) = entry.content else { break }
                later.append(addition)
                hasRow = try iterator.next()
            }
            return later
        } catch {
            throw StateMachineError(error)
        }
    }
}

/// The range by which pending additions may change a counter.
private struct PendingSpan {
    private let pending: [(holder: IntentHolder, addition: TransactionDraft.Addition)]
    /// The sum of the pending decrements.
    private(set) var low: Int128 = 0
    /// The sum of the pending increments.
    private(set) var high: Int128 = 0

    init(_ intents: [KeyIntent]) {
        pending = intents.compactMap { intent in intent.addition.map { (intent.holder, $0) } }
        for (_, addition) in pending {
            if addition.delta < 0 { low += Int128(addition.delta) } else { high += Int128(addition.delta) }
        }
    }

    /// Returns the first holder whose commit could help bring an out-of-bounds `value` within the addition's bounds.
    func helper(of addition: TransactionDraft.Addition, at value: Int128) -> IntentHolder? {
        if value < Int128(addition.floor ?? .min) {
            guard value + high >= Int128(addition.floor ?? .min) else { return nil }
            return pending.first { $0.addition.delta > 0 }?.holder
        }
        guard value + low <= Int128(addition.ceiling ?? .max) else { return nil }
        return pending.first { $0.addition.delta < 0 }?.holder
    }

    /// Returns the first holder that must be resolved before the addition may set the counter to `value`.
    func obstacle(to addition: TransactionDraft.Addition, at value: Int128) -> IntentHolder? {
        if !addition.allows(value + low) { return pending.first { $0.addition.delta < 0 }?.holder }
        if !addition.allows(value + high) { return pending.first { $0.addition.delta > 0 }?.holder }
        // Check each pending addition's own bounds against both extremes.
        return pending.first { other in
            let delta = Int128(other.addition.delta)
            return !other.addition.allows(value + low + max(delta, 0))
                || !other.addition.allows(value + high + min(delta, 0))
        }?.holder
    }
}

extension TransactionDraft.Addition {
    /// Whether `value` is within the addition's bounds.
    fileprivate func allows(_ value: Int128) -> Bool {
        value >= Int128(floor ?? .min) && value <= Int128(ceiling ?? .max)
    }
}
