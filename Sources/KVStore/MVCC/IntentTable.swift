/// An in-memory index of a partition's intents, mirroring their rows in the engine.
///
/// Queries return the same result on every replica, regardless of restarts: lists are ordered by ID and step, never by
/// arrival, and no result depends on dictionary order.
struct IntentTable {
    private var byKey: [[UInt8]: [KeyIntent]] = [:]
    /// The locked keys in order, for range queries.
    private var keys = SortedTree()
    /// In row order.
    private var ranges: [RangeIntent] = []
    private var transactions: [TransactionID: [Part]] = [:]

    /// The intents of one step.
    struct Part {
        let step: HeldStep
        /// In key order.
        var intents: [KeyIntent] = []
        /// In row order.
        var ranges: [RangeIntent] = []
        /// Whether the intents share one row.
        var isPacked = false

        /// See ``Footprint/anchor``.
        var anchor: [UInt8] {
            if let changed = intents.first(where: { $0.change != nil }) { return changed.key }
            let least = intents.prefix(1).map(\.key) + ranges.prefix(1).map(\.range.lower)
            return least.min { KeyOrder.compare($0, $1) < 0 } ?? []
        }
    }

    init() {}

    /// Loads a partition's intents from the engine.
    init(_ partition: PartitionKeys, from reader: any EngineReader) throws(StateMachineError) {
        do {
            let prefix = partition.prefix.count
            let keys = try reader.iterator(over: partition.all(PartitionKeys.Space.intents))
            var found = try keys.seekToFirst()
            while found {
                let key = keys.key.dropFirst(prefix)
                let row = keys.value[...]
                if let part = try Part(packedAt: key, row: row) {
                    insert(part)
                } else {
                    insert(try KeyIntent(key: key, row: row))
                }
                found = try keys.next()
            }
            let ranges = try reader.iterator(over: partition.all(PartitionKeys.Space.rangeIntents))
            found = try ranges.seekToFirst()
            while found {
                insert(try RangeIntent(key: ranges.key.dropFirst(prefix), row: ranges.value[...]))
                found = try ranges.next()
            }
        } catch {
            throw StateMachineError(error)
        }
    }

    // MARK: Mutation

    mutating func insert(_ intent: KeyIntent) {
        var held = byKey[intent.key] ?? []
        if held.isEmpty { keys.put(intent.key, []) }
        held.insert(intent, at: held.firstIndex { HeldStep.isOrdered(intent.step, $0.step) } ?? held.count)
        byKey[intent.key] = held
        let partIndex = partIndex(of: intent.step)
        transactions[intent.holder.id]?[partIndex].intents.append(intent)
    }

    mutating func insert(_ intent: RangeIntent) {
        ranges.insert(intent, at: ranges.firstIndex { RangeIntent.isOrdered(intent, $0) } ?? ranges.count)
        let partIndex = partIndex(of: intent.step)
        transactions[intent.holder.id]?[partIndex].ranges.append(intent)
    }

    mutating func insert(_ part: Part) {
        let partIndex = partIndex(of: part.step)
        transactions[part.step.holder.id]?[partIndex].isPacked = part.isPacked
        for intent in part.intents { insert(intent) }
        for intent in part.ranges { insert(intent) }
    }

    /// Removes and returns all intents of a transaction, by step.
    mutating func remove(_ id: TransactionID) -> [Part] {
        guard let parts = transactions.removeValue(forKey: id) else { return [] }
        for part in parts {
            for intent in part.intents {
                guard var held = byKey.removeValue(forKey: intent.key) else { continue }
                held.removeAll { $0.holder.id == id }
                if held.isEmpty { keys.delete(intent.key) } else { byKey[intent.key] = held }
            }
        }
        if parts.contains(where: { !$0.ranges.isEmpty }) { ranges.removeAll { $0.holder.id == id } }
        return parts
    }

    /// Returns a step's index among its transaction's parts, inserting it if necessary.
    private mutating func partIndex(of step: HeldStep) -> Int {
        var parts = transactions[step.holder.id] ?? []
        if let partIndex = parts.firstIndex(where: { $0.step.step == step.step }) { return partIndex }
        let partIndex = parts.firstIndex { $0.step.step > step.step } ?? parts.count
        parts.insert(Part(step: step), at: partIndex)
        transactions[step.holder.id] = parts
        return partIndex
    }

    // MARK: Queries

    var isEmpty: Bool { transactions.isEmpty }

    /// The number of transactions that hold intents.
    var count: Int { transactions.count }

    /// The transactions that hold intents, in ascending order.
    var transactionIDs: [TransactionID] { transactions.keys.sorted() }

    /// Returns a transaction's intents, by step.
    func parts(of id: TransactionID) -> [Part] { transactions[id] ?? [] }

    /// Returns a key that locates a transaction's intents in this partition, or nil if it has none.
    func anchor(of id: TransactionID) -> [UInt8]? { transactions[id]?.first?.anchor }

    /// Returns the intents on a key, ordered by ID and step.
    func intents(on key: [UInt8]) -> [KeyIntent] { byKey.isEmpty ? [] : byKey[key] ?? [] }

    /// Returns the write intents in a range, ordered by key, ID and step.
    func intents(changing range: KeyRange) -> [KeyIntent] {
        guard keys.count > 0, !range.isEmpty else { return [] }
        return (keys.rank(of: range.lower)..<keys.rank(of: range.upper)).flatMap { rank in
            intents(on: keys[rank: rank].key).filter(\.mode.changes)
        }
    }

    /// Returns the range intents that cover a key.
    func ranges(around key: [UInt8]) -> [RangeIntent] { ranges.isEmpty ? [] : ranges.filter { $0.range.contains(key) } }

    /// Returns the first holder other than `own` that conflicts with locking `key` in `mode`.
    func conflict(on key: [UInt8], _ mode: IntentMode, except own: TransactionID?) -> IntentHolder? {
        if transactions.isEmpty { return nil }
        for intent in intents(on: key) where intent.holder.id != own && !mode.isCompatible(with: intent.mode) {
            return intent.holder
        }
        guard mode.changes else { return nil }
        return ranges.first { $0.holder.id != own && $0.range.contains(key) }?.holder
    }

    /// Returns the first holder other than `own` of a write intent in `range`, and the key.
    func conflict(in range: KeyRange, except own: TransactionID?) -> (holder: IntentHolder, key: [UInt8])? {
        guard keys.count > 0, !range.isEmpty else { return nil }
        for rank in keys.rank(of: range.lower)..<keys.rank(of: range.upper) {
            let key = keys[rank: rank].key
            for intent in intents(on: key) where intent.mode.changes && intent.holder.id != own {
                return (intent.holder, key)
            }
        }
        return nil
    }

    /// Returns the first holder other than `own` that conflicts with a step, and the key.
    func conflict(with footprint: Footprint, except own: TransactionID?) -> (holder: IntentHolder, key: [UInt8])? {
        if transactions.isEmpty { return nil }
        for use in footprint.uses {
            let key = Array(use.key)
            if let holder = conflict(on: key, use.mode, except: own) { return (holder, key) }
        }
        for range in footprint.ranges {
            if let found = conflict(in: range, except: own) { return found }
        }
        return nil
    }

    /// Returns the expired transactions, which others may abort, earliest expiry first.
    func holders(expiredBefore now: Timestamp) -> [IntentHolder] {
        if transactions.isEmpty { return [] }
        let holders = transactions.keys.sorted().compactMap { id in
            transactions[id]?.map(\.step.holder).max { $0.expires < $1.expires }
        }
        return holders.filter { $0.expires < now }.sorted { ($0.expires, $0.id) < ($1.expires, $1.id) }
    }
}
