/// The state of a partition's index of writes by time. From feature level 6 on.
///
///     12 │ namespace: 9 bytes │ timestamp: 8 bytes, big-endian │ the rest of the key          no value
///
/// It has the keys and locks of namespaces, so no other write pays for it. A row says that a key was written at a time,
/// which stays true wherever the key moves. A split therefore leaves the child's rows in the parent too, until they are
/// collected, and a merge takes the union.
///
/// **Invariant.** For any time from its safe point on, a partition has the rows of its own keys in a namespace's last
/// commit up to that time, if that commit is after ``completeAfter``.
///
/// Versions are ordered by key, so without this index a watch that catches up would scan all keys of its range. With
/// it, a scan reads the timeline, and one key of its range for each row outside the range, and whichever of the two
/// ends first has the result. All replicas must begin to record at the same point, so one entry starts the recording,
/// and a second entry names a timestamp that was fetched after the first.
///
/// The key-value service cannot write such rows itself, because a transaction does not know its timestamp, and a put to
/// a split namespace would need two partitions. A larger cache would be empty after a restart, when watches need it
/// most.
enum Timeline: Hashable, Sendable {
    case off
    /// Writes are indexed, but it is not yet known from which timestamp on.
    case recording
    case complete(after: Timestamp)

    /// The length of the key space's byte and a namespace's id.
    static let namespaceBytes = 9
    /// The values of the following byte that are indexed.
    static let tables: Range<UInt8> = 1..<3

    var completeAfter: Timestamp? { if case .complete(let after) = self { after } else { nil } }

    static func indexes(_ key: ArraySlice<UInt8>) -> Bool {
        key.first == KeySpace.namespaces && key.count > namespaceBytes && tables ~= key[key.startIndex + namespaceBytes]
    }

    /// Returns the prefix of the namespace whose indexed keys include the whole range, if any.
    static func namespace(of range: KeyRange) -> [UInt8]? {
        guard indexes(range.lower[...]) else { return nil }
        let prefix = Array(range.lower.prefix(namespaceBytes))
        return KeyOrder.compare(range.upper, prefix + [tables.upperBound]) <= 0 ? prefix : nil
    }

    /// Returns the state after a merge with the right neighbour, which begins at `cut`.
    func merged(with right: Timeline, at cut: [UInt8]) -> Timeline {
        if KeyOrder.compare(cut, [KeySpace.namespaces]) <= 0 { return right }
        if cut.first != KeySpace.namespaces || self == right { return self }
        guard let own = completeAfter, let other = right.completeAfter else { return .recording }
        return .complete(after: max(own, other))
    }

    /// Appends nothing if it is off, so that earlier levels keep their formats.
    func append(asLaterField number: UInt64, to bytes: inout [UInt8]) {
        if self == .off { return }
        var field: [UInt8] = []
        if let completeAfter { field.appendTimestamp(completeAfter) }
        bytes.appendNumber(number)
        bytes.appendString(field[...])
    }

    init(laterField field: ArraySlice<UInt8>?) throws(FieldError) {
        guard let field else {
            self = .off
            return
        }
        var reader = FieldReader(field)
        self = field.isEmpty ? .recording : .complete(after: try reader.timestamp("timeline"))
        try reader.expectEnd("timeline")
    }
}

extension KeyRange {
    /// All keys and locks of the namespace that a key belongs to. The last commit to any of them is its revision.
    package init(namespaceOf key: [UInt8]) {
        let namespace = Array(key.prefix(Timeline.namespaceBytes))
        self.init(namespace + [Timeline.tables.lowerBound], namespace + [Timeline.tables.upperBound])
    }
}
