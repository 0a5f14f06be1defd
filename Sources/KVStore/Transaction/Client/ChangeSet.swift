/// A transaction's write set, with one change per key.
///
/// Most transactions change about a dozen keys. Small sets are kept sorted, as the draft needs them, so nothing is
/// hashed or sorted later. Larger sets use a hash table and are sorted at the end.
struct ChangeSet {
    typealias Change = TransactionDraft.Change

    /// Beyond this size, sorted insertion costs more than a hash table.
    static let maxSorted = 64

    /// In key order while the set is small; after that, new changes are appended.
    private var changes: [Change] = []
    /// The index of each key's change; empty while the set is small. Never iterated.
    private var indexes: [HashedKey: Int] = [:]

    var count: Int { changes.count }

    /// All changes in key order.
    var ordered: [Change] {
        if indexes.isEmpty { return changes }
        let marked = changes.indices.map { (mark: Self.mark(changes[$0].key), index: $0) }
        let sorted = marked.sorted { a, b in
            if a.mark != b.mark { return a.mark < b.mark }
            return KeyOrder.compare(changes[a.index].key, changes[b.index].key) < 0
        }
        return sorted.map { changes[$0.index] }
    }

    subscript(key: [UInt8]) -> Change? { index(of: key).map { changes[$0] } }

    /// Adds a change. Returns false and does nothing if the key already has one.
    mutating func add(_ change: Change) -> Bool {
        if indexes.isEmpty {
            let (index, isTaken) = search(change.key)
            if isTaken { return false }
            guard changes.count == Self.maxSorted else {
                // One allocation is enough for most.
                if changes.isEmpty { changes.reserveCapacity(16) }
                changes.insert(change, at: index)
                return true
            }
            indexes.reserveCapacity(4 * changes.count)
            for index in changes.indices { indexes[HashedKey(changes[index].key)] = index }
        }
        let key = HashedKey(change.key)
        if let earlier = indexes.updateValue(changes.count, forKey: key) {
            indexes[key] = earlier
            return false
        }
        changes.append(change)
        return true
    }

    /// Adds or replaces the change of a key.
    mutating func set(_ change: Change) {
        if !add(change), let index = index(of: change.key) { changes[index] = change }
    }

    private func index(of key: [UInt8]) -> Int? {
        if !indexes.isEmpty { return indexes[HashedKey(key)] }
        let (index, isTaken) = search(key)
        return isTaken ? index : nil
    }

    // MARK: Ordering

    /// Returns a key's index or insertion point, by binary search.
    private func search(_ key: [UInt8]) -> (index: Int, isTaken: Bool) {
        let mark = Self.mark(key)
        var lower = 0
        var upper = changes.count
        while lower < upper {
            let middle = (lower + upper) / 2
            let other = Self.mark(changes[middle].key)
            let order = if other == mark { KeyOrder.compare(changes[middle].key, key) } else { other < mark ? -1 : 1 }
            if order == 0 { return (middle, true) }
            if order < 0 { lower = middle + 1 } else { upper = middle }
        }
        return (lower, false)
    }

    /// Returns a key's first sixteen bytes as an integer. Unequal prefixes order like their keys, so most keys need no
    /// further comparison.
    private static func mark(_ key: [UInt8]) -> UInt128 {
        key.withUnsafeBytes { bytes in
            if bytes.count >= 16 { return UInt128(bigEndian: bytes.loadUnaligned(as: UInt128.self)) }
            var mark: UInt128 = 0
            withUnsafeMutableBytes(of: &mark) { $0.copyMemory(from: bytes) }
            return UInt128(bigEndian: mark)
        }
    }
}
