package import KVStore

/// Reads, conditions and writes that take effect together. Reads and checks see the state before all writes.
package struct TransactionRequest: Sendable {
    /// Makes a transaction take effect once, however often it is sent.
    package struct Identity: Sendable {
        package let id: String
        /// 32 bytes that show whether a request with the same id is a retry.
        package let digest: [UInt8]
        /// False if the server chose the id, only so that an unknown outcome can be looked up.
        package let mayBeRetried: Bool
        /// How long the outcome is kept at least. Nil for the longest time.
        package var keptSeconds: Int64?

        package init(id: String, digest: [UInt8], mayBeRetried: Bool = true) {
            self.id = id
            self.digest = digest
            self.mayBeRetried = mayBeRetried
        }
    }

    package struct Write: Sendable {
        package let key: [UInt8]
        package let kind: TransactionDraft.Change.Kind
        package let lifetime: KeyLifetime

        package init(key: [UInt8], _ kind: TransactionDraft.Change.Kind, lifetime: KeyLifetime = .permanent) {
            self.key = key
            self.kind = kind
            self.lifetime = lifetime
        }

        var bytes: Int {
            switch kind {
            case .put(let value), .insert(let value): key.count + value.count
            case .delete, .add: key.count
            }
        }
    }

    package enum RangeCondition: Hashable, Sendable {
        case isEmpty
        /// The range has the same keys, with the same versions, as at this timestamp.
        case isUnchanged(since: Timestamp)
    }

    package var identity: Identity?
    package var reads: [[UInt8]] = []
    package var rangeReads: [(keys: KeySelection, limit: Int)] = []
    package var checks: [TransactionDraft.Check] = []
    package var rangeChecks: [(keys: KeySelection, condition: RangeCondition)] = []
    /// Each token must hold its lock at the commit.
    package var lockChecks: [(name: [UInt8], token: Timestamp)] = []
    /// They take effect before the writes.
    package var rangeDeletions: [KeySelection] = []
    /// At most one for a key.
    package var writes: [Write] = []
    package var timeout: Duration

    package init(timeout: Duration = .seconds(5)) { self.timeout = timeout }

    package var hasReads: Bool { !reads.isEmpty || !rangeReads.isEmpty }
    package var hasWrites: Bool { !writes.isEmpty || !rangeDeletions.isEmpty }

    var hasRanges: Bool { !rangeReads.isEmpty || !rangeChecks.isEmpty || !rangeDeletions.isEmpty }
    var addsData: Bool { writes.contains { $0.kind != .delete } }
    var bytes: Int { writes.reduce(0) { $0 + $1.bytes } }
}

/// The result of a committed transaction.
package struct TransactionResult: Sendable {
    package struct Reads: Sendable {
        /// In the order of the request.
        package var entries: [StoredEntry?] = []
        package var ranges: [(items: [EntryPage.Entry], hasMore: Bool)] = []
        /// The number of keys in each range that was deleted.
        package var deleted: [Int] = []
        /// The size of the keys and values.
        package var bytes = 0
    }

    /// The version of all its writes.
    package let timestamp: Timestamp
    /// Nil if the transaction had committed before, and its reads are not available.
    package let reads: Reads?
}
