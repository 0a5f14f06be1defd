/// The keys that one transaction step uses, sorted and deduplicated, and the ranges that must not change. Keys and
/// values are slices of larger buffers. See ``DraftParts``.
struct Footprint {
    /// A key, its access mode, and its change, if any.
    struct Use {
        let key: ArraySlice<UInt8>
        fileprivate(set) var mode: IntentMode
        fileprivate(set) var change: KeyChange?
        /// See ``TransactionDraft/Change/isNew``.
        fileprivate(set) var isNew: Bool
        /// See ``TransactionDraft/Change/isCounted``.
        let isCounted: Bool

        /// A key that is written but not read.
        init(_ key: ArraySlice<UInt8>, _ change: KeyChange, isNew: Bool, isCounted: Bool = false) {
            self.key = key
            self.change = change
            self.isNew = isNew
            self.isCounted = isCounted
            mode = if case .add = change { .additive } else { .exclusive }
        }

        /// A key that is read but not written.
        fileprivate init(reading key: ArraySlice<UInt8>) {
            self.key = key
            change = nil
            isNew = false
            isCounted = false
            mode = .shared
        }
    }

    private(set) var uses: [Use] = []
    private(set) var ranges: [KeyRange]
    /// See ``TransactionDraft/start``.
    let start: Timestamp?
    /// See ``TransactionDraft/reads``.
    let reads: [ArraySlice<UInt8>]
    /// See ``TransactionDraft/checks``.
    let checks: [DraftParts.Check]
    /// If set, its versions are in the order of ``uses``.
    let origin: DraftOrigin?
    /// See ``TransactionDraft/isShared``. If set, ``uses`` has a key once for each of its puts.
    let isShared: Bool

    init(_ parts: consuming DraftParts) {
        var draft = parts
        start = draft.start
        reads = draft.reads
        checks = draft.checks
        origin = draft.origin
        isShared = draft.isShared
        ranges = draft.ranges
        // Swap so that the array is mutated in place.
        swap(&uses, &draft.changes)
        if !draft.hasOrderedChanges, !isShared { uses.sort { KeyOrder.compare($0.key, $1.key) < 0 } }
        // Inserting in sorted order shifts the fewest elements.
        for key in reads.count < 16 ? reads : reads.sorted(by: { KeyOrder.compare($0, $1) < 0 }) { addRead(at: key) }
        for check in checks { addRead(at: check.key) }
        if ranges.isEmpty { return }
        ranges.removeAll(where: \.isEmpty)
        ranges.sort { RangeIntent.isOrdered($0, $1) }
        var last: KeyRange?
        ranges.removeAll { range in
            defer { last = range }
            return range == last
        }
    }

    init(_ draft: TransactionDraft) { self.init(DraftParts(draft)) }

    private mutating func addRead(at key: ArraySlice<UInt8>) {
        let index = index(of: key)
        guard index < uses.count, KeyOrder.compare(uses[index].key, key) == 0 else {
            return uses.insert(Use(reading: key), at: index)
        }
        guard uses[index].change != nil else { return }
        // Reading a key and adding to it requires exclusive access.
        uses[index].mode = .exclusive
        uses[index].isNew = false
    }

    /// Completes the values of counted puts from the versions that they replace; see ``WriteCount``.
    mutating func countWrites(over found: FoundVersions) {
        for replaced in found.all where uses[replaced.index].isCounted {
            guard case .put(let value)? = uses[replaced.index].change else { continue }
            uses[replaced.index].change = .put(WriteCount.value(value, after: replaced.latest)[...])
        }
    }

    /// The key under which a single-part transaction's record, or a participant's record of this part, is stored. It is
    /// the smallest written key or, if there is none, the smallest key or range bound used.
    var anchor: [UInt8] { Array(anchorPart) }

    /// ``anchor`` without copying.
    var anchorPart: ArraySlice<UInt8> {
        // `uses` is sorted.
        for index in uses.indices where uses[index].change != nil { return uses[index].key }
        let least = (uses.prefix(1).map(\.key) + ranges.prefix(1).map { $0.lower[...] })
        return least.min { KeyOrder.compare($0, $1) < 0 } ?? []
    }

    /// Returns the index of `key` in `uses`, or its insertion point.
    func index(of key: ArraySlice<UInt8>) -> Int {
        var low = 0
        var high = uses.count
        while low < high {
            let middle = (low + high) / 2
            if KeyOrder.compare(uses[middle].key, key) < 0 { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
