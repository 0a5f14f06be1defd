/// A zero-copy form of ``TransactionDraft``, with the same invariants. Keys and values are slices, usually of the
/// command that it was decoded from.
struct DraftParts {
    private(set) var start: Timestamp?
    private(set) var reads: [ArraySlice<UInt8>] = []
    private(set) var ranges: [KeyRange] = []
    private(set) var checks: [Check] = []
    var changes: [Footprint.Use] = []
    let origin: DraftOrigin?
    let mayUseReserve: Bool
    let isExpiry: Bool
    let isShared: Bool
    /// Whether the changes' keys are strictly ascending, which rules out duplicates.
    private(set) var hasOrderedChanges = true

    /// See ``TransactionDraft/Check``.
    struct Check {
        let key: ArraySlice<UInt8>
        let condition: TransactionDraft.Condition
    }

    init(_ draft: TransactionDraft) {
        origin = draft.origin
        mayUseReserve = draft.mayUseReserve
        isExpiry = draft.isExpiry
        isShared = draft.isShared
        start = draft.start
        reads = draft.reads.map { $0[...] }
        ranges = draft.ranges
        checks = draft.checks.map { Check(key: $0.key[...], condition: $0.condition) }
        changes.reserveCapacity(draft.changes.count)
        for change in draft.changes {
            let kind = KeyChange(change.kind)
            append(Footprint.Use(change.key[...], kind, isNew: change.isNew, isCounted: change.isCounted))
        }
    }

    /// Decodes a draft; see ``TransactionDraft/encode(into:)``.
    init(from reader: inout FieldReader) throws(FieldError) {
        let limit = TransactionLimits.operations
        let bytesBefore = reader.remaining
        mayUseReserve = reader.skip(TransactionDraft.reserveTag)
        isExpiry = reader.skip(TransactionDraft.expiryTag)
        isShared = reader.skip(TransactionDraft.sharedTag)
        origin = try DraftOrigin(from: &reader)
        start = try reader.flag("start") ? try reader.timestamp("start") : nil
        for _ in 0..<(try reader.count("reads", upTo: limit)) { reads.append(try reader.keyPart("reads")) }
        for _ in 0..<(try reader.count("ranges", upTo: limit)) {
            let lower = try reader.key("ranges")
            let upper = try reader.key("ranges")
            guard KeyOrder.compare(lower, upper) <= 0 else {
                throw FieldError("ranges", "must not end before they begin")
            }
            ranges.append(KeyRange(lower, upper))
        }
        for _ in 0..<(try reader.count("checks", upTo: limit)) {
            let key = try reader.keyPart("checks")
            checks.append(Check(key: key, condition: try reader.condition()))
        }
        let count = try reader.count("changes", upTo: limit)
        // A change takes at least three bytes, which bounds the allocation for a bogus count.
        changes.reserveCapacity(min(count, reader.remaining / 3))
        for _ in 0..<count {
            let key = try reader.keyPart("changes")
            append(try reader.draftedChange(of: key))
        }
        try validate(readBytes: bytesBefore - reader.remaining)
    }

    private mutating func append(_ change: Footprint.Use) {
        if !changes.isEmpty, KeyOrder.compare(changes[changes.count - 1].key, change.key) >= 0 {
            hasOrderedChanges = false
        }
        changes.append(change)
    }

    /// Checks the limits on the draft as a whole. Individual fields were checked during decoding.
    private func validate(readBytes: Int) throws(FieldError) {
        let limits = try DraftLimits(
            operations: reads.count + ranges.count + checks.count + changes.count,
            hasStart: start != nil || (reads.isEmpty && ranges.isEmpty)
        )
        for index in changes.indices {
            if case .add(let addition) = changes[index].change { try limits.check(addition) }
        }
        // The encoded size bounds the size of the keys and values, so a small draft needs no sum.
        if readBytes > TransactionLimits.valueBytes { try checkBytes(limits) }
        try origin?.validate(
            changes: changes.count,
            operations: reads.count + ranges.count + checks.count + changes.count,
            areOrdered: hasOrderedChanges
        )
        if isShared { return try validateShared() }
        if hasOrderedChanges { return }
        var changed = Set<ArraySlice<UInt8>>()
        for change in changes where !changed.insert(change.key).inserted { throw DraftLimits.keyChangedTwice }
    }

    /// Checks the rules of ``TransactionDraft/isShared``.
    func validateShared() throws(FieldError) {
        guard start == nil, checks.isEmpty, origin == nil, !mayUseReserve, !isExpiry, changes.count > 1 else {
            throw FieldError("shared draft", "must have two or more puts and nothing else")
        }
        for index in changes.indices {
            guard case .put? = changes[index].change else { throw FieldError("shared draft", "must have only puts") }
            if hasOrderedChanges || index == 0 { continue }
            guard KeyOrder.compare(changes[index - 1].key, changes[index].key) <= 0 else {
                throw FieldError("shared draft", "must be in key order")
            }
        }
    }

    private func checkBytes(_ common: DraftLimits) throws(FieldError) {
        var limits = common
        for key in reads { try limits.add("reads", keyBytes: key.count) }
        for range in ranges { try limits.add(range) }
        for index in checks.indices { try limits.add("checks", keyBytes: checks[index].key.count) }
        for index in changes.indices {
            try limits.add("changes", keyBytes: changes[index].key.count)
            switch changes[index].change {
            case .put(let value), .insert(let value):
                try limits.add(valueBytes: value.count, inSpace: changes[index].key.first)
            case .add, .delete, nil: break
            }
        }
        try limits.finish()
    }
}

/// A zero-copy form of ``TransactionDraft/Change/Kind``.
enum KeyChange {
    case put(ArraySlice<UInt8>)
    case insert(ArraySlice<UInt8>)
    case delete
    case add(TransactionDraft.Addition)

    init(_ kind: TransactionDraft.Change.Kind) {
        switch kind {
        case .put(let value): self = .put(value[...])
        case .insert(let value): self = .insert(value[...])
        case .delete: self = .delete
        case .add(let addition): self = .add(addition)
        }
    }

    /// The change with its value copied.
    var kind: TransactionDraft.Change.Kind {
        switch self {
        case .put(let value): .put(Array(value))
        case .insert(let value): .insert(Array(value))
        case .delete: .delete
        case .add(let addition): .add(addition)
        }
    }
}
