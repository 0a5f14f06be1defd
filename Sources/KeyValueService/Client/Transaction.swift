import FoundationEssentials

/// When a key is deleted. A later write replaces the lifetime.
public struct Lifetime: Sendable {
    let members: JSONObject

    public static var permanent: Self { Self(members: [:]) }

    /// The key is deleted a little after this time. It follows the cluster's clock, so it is not for locking.
    public static func seconds(_ seconds: Int) -> Self { Self(members: ["ttlSeconds": seconds]) }

    /// The key is deleted when the lease ends.
    public static func lease(_ lease: Lease) -> Self { .lease(id: lease.id) }

    /// The key is deleted when the lease ends, which another process may hold.
    public static func lease(id: String) -> Self { Self(members: ["lease": id]) }
}

/// Reads, checks and writes that take effect together or not at all. Reads and checks see the state before the writes.
public struct Transaction: Sendable {
    /// The result of a commit. Its lists are nil if the transaction has no such operation. They may also be nil if it was
    /// a repetition, and the service no longer has the history.
    public struct Outcome: Sendable {
        /// The commit, and the version of each written key.
        public let timestamp: Timestamp
        /// For each ``Transaction/get(_:)``, the entry, or nil if the key did not exist.
        public let entries: [Entry?]?
        /// For each ``Transaction/list(_:limit:)``.
        public let ranges: [RangeResult]?
        /// For each ``Transaction/delete(range:)``, the number of keys.
        public let deletedCounts: [Int]?
    }

    public struct RangeResult: Sendable {
        public let entries: [Entry]
        /// Whether the range goes on after the entries.
        public let hasMore: Bool
    }

    /// The service commits each id once. A copy of a transaction has the same id.
    public let id: String
    /// Whether only the retries of one call can repeat the id.
    private(set) var isForOneCall = false
    private var operations: [String: [JSONObject]] = [:]

    /// - Parameter id: Up to 64 letters, digits, `-` and `_`. Nil for a random one.
    public init(id: String? = nil) { self.id = id ?? UUID().uuidString }

    /// Returns a transaction whose outcome the service keeps for minutes instead of days. Commit it only once.
    package static func forOneCall() -> Transaction {
        var transaction = Transaction()
        transaction.isForOneCall = true
        return transaction
    }

    public mutating func get(_ key: ByteString) { append(["keyBase64": key.base64], to: "reads") }

    public mutating func list(_ range: KeyRange, limit: Int? = nil) {
        append(range.members + ["limit": limit], to: "ranges")
    }

    /// Requires that a key has a version, or that it does not exist if the version is nil.
    public mutating func check(_ key: ByteString, version: Timestamp?) {
        guard let version else { return check(key, exists: false) }
        append(JSONObject("key", key) + ["version": version], to: "checks")
    }

    public mutating func check(_ key: ByteString, exists: Bool) {
        append(JSONObject("key", key) + ["exists": exists], to: "checks")
    }

    public mutating func check(isEmpty range: KeyRange) { append(range.members + ["empty": true], to: "checks") }

    /// Requires that a range has the same keys, with the same versions, as at a timestamp.
    public mutating func check(_ range: KeyRange, unchangedSince timestamp: Timestamp) {
        append(range.members + ["unchangedSince": timestamp], to: "checks")
    }

    /// Requires that a token holds a lock at the commit. Otherwise it fails with ``ClientError/Code/staleToken``.
    public mutating func check(lock name: String, token: Timestamp) {
        append(["lock": name, "token": token], to: "checks")
    }

    public mutating func put(_ key: ByteString, _ value: ByteString, lifetime: Lifetime = .permanent) {
        append(JSONObject("key", key) + ["value": value.base64] + lifetime.members, to: "writes")
    }

    public mutating func delete(_ key: ByteString) { append(JSONObject("key", key) + ["delete": true], to: "writes") }

    public mutating func delete(range: KeyRange) { append(range.members + ["delete": true], to: "writes") }

    /// Adds to a counter, which begins at zero. Past a bound, it fails with ``ClientError/Code/boundReached``.
    public mutating func add(_ delta: Int64, to key: ByteString, floor: Int64? = nil, ceiling: Int64? = nil) {
        append(JSONObject("key", key) + ["delta": delta, "floor": floor, "ceiling": ceiling], to: "adds")
    }

    private mutating func append(_ operation: JSONObject, to list: String) {
        operations[list, default: []].append(operation)
    }

    var body: JSONObject { operations.reduce(["id": id]) { $0 + [$1.key: $1.value] } }
}

package struct TransactionResponse: Decodable {
    package struct Range: Decodable {
        package let items: [Item]
        package let more: Bool
    }

    package let timestamp: Timestamp
    package let reads: [Item]?
    package let ranges: [Range]?
    package let deleted: [Int]?
}

extension Transaction.Outcome {
    init(_ response: TransactionResponse) {
        self.init(
            timestamp: response.timestamp,
            entries: response.reads?.map(\.entry),
            ranges: response.ranges?.map { .init(entries: $0.items.compactMap(\.entry), hasMore: $0.more) },
            deletedCounts: response.deleted
        )
    }
}
