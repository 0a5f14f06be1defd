public import DomainCore
public import KVStore

/// A time-ordered log of recent revocations that every node tails.
///
/// An entry is keyed by its transaction's snapshot time, which precedes the commit by at most the transaction timeout.
/// A reader must therefore resume slightly before the time it has read up to.
///
/// Nodes poll the log instead of watching it. A read proves that the node's view is current, which a silent watch
/// cannot, because its leader may be cut off. A node whose view is not current checks each token against the store.
public struct RevocationLog: Sendable {
    private let database: Database

    /// How far before an already read time a new entry may still appear.
    public static let overlap = TransactionLimits.longestPatience + .seconds(10)
    private static let shards: UInt16 = 4
    private static let deleteBatchSize = 200

    public init(_ database: Database) { self.database = database }

    private static func shard(_ number: UInt16) -> DomainKey { DomainKey(.revocations, in: Bucket(number)) }

    /// Appends a revocation in the transaction that causes it. Full disks must not keep access open.
    package static func append(_ revocation: Revocation, _ transaction: Transaction) async throws {
        transaction.allowExpiryReserve()
        let now = try await transaction.now()
        let detail =
            switch revocation.scope {
            case .session(let session): session.rawValue
            case .epoch(let epoch, _, _): epoch
            }
        let key = shard(Bucket(of: revocation.user).rawValue % shards)
            .appending(now.milliseconds).appending(revocation.user).appending(detail)
        transaction.put(revocation, at: key)
    }

    /// Returns the revocations since a time (all of them if nil), and the time up to which the result is complete
    /// except for ``overlap``.
    public func entries(since moment: Instant?) async throws -> (revocations: [Revocation], upTo: Instant) {
        let snapshot = try await database.snapshot()
        let shards = (0..<Self.shards).map(Self.shard)
        let after = moment.map { shards[0].place(of: shards[0].appending($0.milliseconds).bytes) }
        let log = ListCursor(after: after) { try await snapshot.entries(under: shards, $0) }
        let revocations = try await log.collect().map { try Stored<Revocation>($0.entry, at: $0.key).record }
        return (revocations, snapshot.timestamp.instant)
    }

    /// Deletes a batch of entries older than `moment`. Every token they revoke must have expired.
    ///
    /// - Returns: True if more may remain.
    public func sweep(before moment: Instant) async throws -> Bool {
        var hasMore = false
        for number in 0..<Self.shards {
            let shard = Self.shard(number)
            let old = KeyRange(shard.bytes, shard.appending(moment.milliseconds).bytes)
            let snapshot = try await database.snapshot()
            var page = try await snapshot.scan(old, limit: Self.deleteBatchSize)
            // Earlier deletions leave tombstones for a while, possibly more than one scan skips.
            while page.entries.isEmpty, let next = page.next {
                page = try await snapshot.scan(KeyRange(next, old.upper), limit: Self.deleteBatchSize)
            }
            guard !page.entries.isEmpty else { continue }
            hasMore = hasMore || page.next != nil
            _ = try await database.transact { transaction in
                for entry in page.entries { transaction.delete(entry.key) }
            }
        }
        return hasMore
    }
}
