/// The encoding of a draft:
///
///     8: only if it may use the disk reserve
///     20: only if it ends a lease
///     21: only if it is shared, from feature level 9 on; see ``isShared``
///     origin: only in a restore; see ``DraftOrigin``
///     start: 0, or 1 and a timestamp │ how many reads │ key … │ how many ranges │ lower upper …
///     how many checks │ key condition … │ how many changes │ key change …
///
///     condition   1 exists │ 2 is absent │ 3 has version, and a timestamp
///     change      1 put, value │ 2 insert, value │ 3 delete │ 4 add, addition
///                 5 insert, value, at a new key: see ``Change/isNew``; only in drafts
///                 6 put, value, with a ``WriteCount``; only in drafts
///     addition    delta: 8 bytes │ 1 for a floor + 2 for a ceiling │ floor: 8 bytes │ ceiling: 8 bytes
extension TransactionDraft {
    static let reserveTag: UInt8 = 8
    static let expiryTag: UInt8 = 20
    static let sharedTag: UInt8 = 21

    func encode(into bytes: inout [UInt8]) throws(FieldError) {
        try validate()
        write(into: &bytes)
    }

    /// Appends the encoding without validation, for a receiver that validates it while decoding.
    func write(into bytes: inout [UInt8]) {
        if mayUseReserve { bytes.append(Self.reserveTag) }
        if isExpiry { bytes.append(Self.expiryTag) }
        if isShared { bytes.append(Self.sharedTag) }
        origin?.write(into: &bytes)
        bytes.append(start == nil ? 0 : 1)
        if let start { bytes.appendTimestamp(start) }
        bytes.appendNumber(reads.count)
        for key in reads { bytes.appendString(key[...]) }
        bytes.appendNumber(ranges.count)
        for range in ranges {
            bytes.appendString(range.lower[...])
            bytes.appendString(range.upper[...])
        }
        bytes.appendNumber(checks.count)
        for check in checks {
            bytes.appendString(check.key[...])
            switch check.condition {
            case .exists: bytes.append(ConditionTag.exists)
            case .isAbsent: bytes.append(ConditionTag.isAbsent)
            case .hasVersion(let version):
                bytes.append(ConditionTag.hasVersion)
                bytes.appendTimestamp(version)
            }
        }
        bytes.appendNumber(changes.count)
        for change in changes {
            bytes.appendString(change.key[...])
            if change.isNew, case .insert(let value) = change.kind {
                bytes.append(ChangeTag.insertNew)
                bytes.appendString(value[...])
            } else if change.isCounted, case .put(let value) = change.kind {
                bytes.append(ChangeTag.putCounted)
                bytes.appendString(value[...])
            } else {
                bytes.appendChange(change.kind)
            }
        }
    }

    /// An upper bound of the encoded size without ranges. A change takes at most 26 bytes besides its key and value.
    var expectedBytes: Int {
        var bytes = 32 + (origin.map { 16 + 8 * $0.versions.count } ?? 0)
        for key in reads { bytes += 4 + key.count }
        for check in checks { bytes += 16 + check.key.count }
        for change in changes {
            bytes += 32 + change.key.count
            switch change.kind {
            case .put(let value), .insert(let value): bytes += value.count
            case .delete, .add: break
            }
        }
        return bytes
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        let parts = try DraftParts(from: &reader)
        self.init(
            start: parts.start,
            reads: parts.reads.map { Array($0) },
            ranges: parts.ranges,
            checks: parts.checks.map { Check(key: Array($0.key), $0.condition) },
            changes: parts.changes.compactMap { use in
                var change = use.change.map { Change(key: Array(use.key), $0.kind, isNew: use.isNew) }
                change?.isCounted = use.isCounted
                return change
            }
        )
        origin = parts.origin
        mayUseReserve = parts.mayUseReserve
        isExpiry = parts.isExpiry
        isShared = parts.isShared
    }
}

extension FieldReader {
    mutating func condition() throws(FieldError) -> TransactionDraft.Condition {
        switch try byte("condition") {
        case ConditionTag.exists: .exists
        case ConditionTag.isAbsent: .isAbsent
        case ConditionTag.hasVersion: .hasVersion(try timestamp("version"))
        case let tag: throw FieldError("condition", "\(tag) is unknown in this version")
        }
    }
}

private enum ConditionTag {
    static let exists: UInt8 = 1
    static let isAbsent: UInt8 = 2
    static let hasVersion: UInt8 = 3
}

private enum ChangeTag {
    static let put: UInt8 = 1
    static let insert: UInt8 = 2
    static let delete: UInt8 = 3
    static let add: UInt8 = 4
    static let insertNew: UInt8 = 5
    static let putCounted: UInt8 = 6
}

extension [UInt8] {
    mutating func appendChange(_ kind: TransactionDraft.Change.Kind) {
        switch kind {
        case .put(let value):
            append(ChangeTag.put)
            appendString(value[...])
        case .insert(let value):
            append(ChangeTag.insert)
            appendString(value[...])
        case .delete:
            append(ChangeTag.delete)
        case .add(let addition):
            append(ChangeTag.add)
            appendAddition(addition)
        }
    }

    mutating func appendAddition(_ addition: TransactionDraft.Addition) {
        appendFixed(addition.delta)
        append((addition.floor == nil ? 0 : 1) + (addition.ceiling == nil ? 0 : 2))
        if let floor = addition.floor { appendFixed(floor) }
        if let ceiling = addition.ceiling { appendFixed(ceiling) }
    }
}

extension FieldReader {
    mutating func change() throws(FieldError) -> KeyChange { try change(try byte("change")) }

    mutating func draftedChange(of key: ArraySlice<UInt8>) throws(FieldError) -> Footprint.Use {
        switch try byte("change") {
        case ChangeTag.insertNew: Footprint.Use(key, try change(ChangeTag.insert), isNew: true)
        case ChangeTag.putCounted: Footprint.Use(key, try change(ChangeTag.put), isNew: false, isCounted: true)
        case let tag: Footprint.Use(key, try change(tag), isNew: false)
        }
    }

    private mutating func change(_ tag: UInt8) throws(FieldError) -> KeyChange {
        let limit = TransactionLimits.largeValueBytes
        switch tag {
        case ChangeTag.put: return .put(try string("value", upTo: limit))
        case ChangeTag.insert: return .insert(try string("value", upTo: limit))
        case ChangeTag.delete: return .delete
        case ChangeTag.add: return .add(try addition())
        case let tag: throw FieldError("change", "\(tag) is unknown in this version")
        }
    }

    mutating func addition() throws(FieldError) -> TransactionDraft.Addition {
        let delta = try fixed("delta", as: Int64.self)
        let bounds = try byte("bounds")
        guard bounds <= 3 else { throw FieldError("bounds", "must be at most 3") }
        let floor = bounds & 1 == 0 ? nil : try fixed("floor", as: Int64.self)
        let ceiling = bounds & 2 == 0 ? nil : try fixed("ceiling", as: Int64.self)
        return TransactionDraft.Addition(delta, floor: floor, ceiling: ceiling)
    }
}
