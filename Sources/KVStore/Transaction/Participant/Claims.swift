/// The mode in which a running transaction uses a key.
enum ClaimMode: Hashable, Sendable {
    /// Puts, inserts or deletes.
    case exclusive
    /// Reads or checks the key, which must not change.
    case shared
    /// Adds to a counter, concurrently with other additions.
    case additive
    /// Puts in a one-round commit, concurrently with other such puts. They need no order here: one that is applied after
    /// a put with a later timestamp is proposed again. A delete cannot take part, because deleting an absent key leaves
    /// no version to compare with.
    case overwriting

    /// Each mode but `exclusive` is compatible with itself, and none with another.
    func isCompatible(with other: ClaimMode) -> Bool {
        switch (self, other) {
        case (.shared, .shared), (.additive, .additive), (.overwriting, .overwriting): true
        default: false
        }
    }

    /// Whether the mode may change the key's value.
    var changes: Bool { self != .shared }
}

/// The keys that a transaction uses and the ranges that must not change.
struct Claims: Hashable, Sendable {
    struct Claim: Hashable, Sendable {
        /// The key, as a slice of the decoded transaction.
        let part: ArraySlice<UInt8>
        fileprivate(set) var mode: ClaimMode
        /// The key's hash, cached because the key is looked up repeatedly.
        let hash: UInt64

        init(_ part: ArraySlice<UInt8>, _ mode: ClaimMode) {
            self.part = part
            self.mode = mode
            hash = Self.hash(of: part)
        }

        static func hash(of key: ArraySlice<UInt8>) -> UInt64 { key.withUnsafeBytes { KeyHash.of($0) } }

        /// A copy of the key.
        var key: [UInt8] { Array(part) }
    }

    var points: [Claim] = []
    /// Ranges are always claimed in shared mode.
    var ranges: [KeyRange] = []

    init() {}

    init(of draft: DraftParts) {
        points.reserveCapacity(draft.reads.count + draft.checks.count + draft.changes.count)
        for key in draft.reads { points.append(Claim(key, .shared)) }
        for check in draft.checks { points.append(Claim(check.key, .shared)) }
        for index in draft.changes.indices {
            points.append(Claim(draft.changes[index].key, draft.changes[index].claimMode))
        }
        ranges = draft.ranges
    }

    init(of draft: TransactionDraft) { self.init(of: DraftParts(draft)) }

    /// A put of a key that the draft also reads or checks still excludes other puts, through its shared claim.
    init(ofOneRound draft: DraftParts) {
        self.init(of: draft)
        guard draft.origin == nil else { return }
        let firstChange = points.count - draft.changes.count
        for index in draft.changes.indices {
            if case .put? = draft.changes[index].change { points[firstChange + index].mode = .overwriting }
        }
    }
}

extension Footprint.Use {
    fileprivate var claimMode: ClaimMode {
        if case .add = change { .additive } else { .exclusive }
    }
}
