/// A request for keys of one namespace and for its revision, which the leader serves without a timestamp from the
/// oracle. See ``Participant/continueRead(_:of:_:_:)``.
struct RevisionRead: Hashable, Sendable {
    /// Earlier levels do not know this request.
    static let level: FeatureLevel = 9

    let keys: [[UInt8]]
    /// The least revision to report. The oracle must have issued it before the read began.
    let floor: Timestamp
    /// The keys and locks of the namespace.
    let range: KeyRange

    /// - Parameter keys: At least one key. All belong to one namespace, and are indexed by its ``Timeline``.
    init(keys: [[UInt8]], floor: Timestamp) {
        self.keys = keys
        self.floor = floor
        range = KeyRange(namespaceOf: keys[0])
    }

    func encode(into bytes: inout [UInt8]) throws(FieldError) {
        try bytes.appendKeys("keys", keys)
        bytes.appendTimestamp(floor)
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        let keys = try reader.keys("keys")
        let invalid = FieldError("keys", "must be at least one, and all keys or locks of one namespace")
        guard let first = keys.first, Timeline.indexes(first[...]) else { throw invalid }
        self.init(keys: keys, floor: try reader.timestamp("floor"))
        guard keys.allSatisfy({ range.contains($0) }) else { throw invalid }
    }
}

/// The response to a ``RevisionRead``.
struct RevisedEntries: Hashable, Sendable {
    let revision: Timestamp
    /// The entries of the first keys at the revision. If not all fit, the caller requests the rest.
    let entries: [StoredEntry?]
    /// See ``PinnedRevision/snapshot``. Set only within the leader, which may continue the read on another thread.
    var snapshot: Timestamp?
}
