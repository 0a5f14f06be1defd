package import KVStore

/// Deletes expired request records, and migrates legacy outbox entries to jobs.
///
///     bucket 0 │ … requests, outbox … │ bucket 1 │ … requests, outbox … │ …        the part of each bucket that is read
///              └──────────▶ ──────────┘          └──────────▶
///
/// A pass seeks from one such part to the next, in steps of a few reads. A request that is still in progress keeps its
/// record regardless of age, because a duplicate must find the charge that was already requested.
public struct RequestGarbageCollector: Sendable {
    /// The minimum retention of a record, and so the period in which a key can be replayed.
    public static let kept = Duration.hours(48)
    /// The maximum number of seeks per step.
    private static let maxReadsPerStep = 16
    private static let pageEntries = 100

    private let database: Database
    private let migrateOutbox: OutboxMigration

    /// Converts outbox entries of stored format 1, which are stored next to the request records, to jobs.
    package typealias OutboxMigration = @Sendable ([EntryPage.Entry], Database, Instant) async throws -> Void

    package init(_ database: Database, migrateOutbox: @escaping OutboxMigration) {
        self.database = database
        self.migrateOutbox = migrateOutbox
    }

    /// The position at which a pass resumes.
    public struct Place: Hashable, Sendable {
        fileprivate let key: [UInt8]
    }

    /// The result of one step.
    public struct StepResult: Hashable, Sendable {
        /// The number of records deleted.
        public fileprivate(set) var removed = 0
        /// The cursor for the next step, or nil if the pass is complete.
        public fileprivate(set) var next: Place?
    }

    /// Runs one bounded step of a pass.
    ///
    /// - Parameter place: The cursor from the previous step, or nil to start a pass.
    public func step(from place: Place? = nil) async throws -> StepResult {
        let snapshot = try await database.snapshot()
        let now = snapshot.timestamp.instant
        var result = StepResult()
        var key = place?.key ?? Self.requests(in: Bucket(0)).lower
        for _ in 0..<Self.maxReadsPerStep {
            let found: Found
            switch try await Self.seek(&key, snapshot) {
            case .end: return result
            case .skippedTombstones: continue
            case .found(let place): found = place
            }
            if let bucket = found.requestBucket {
                let page = try await snapshot.scan(
                    KeyRange(key, Self.requests(in: bucket).upper),
                    limit: Self.pageEntries
                )
                let outbox = page.entries.filter { $0.key[3] == Table.outbox.rawValue }
                let requests = page.entries.filter { $0.key[3] == Table.requests.rawValue }
                result.removed += try await database.removeUnchanged(requests.filter { Self.isExpired($0, now) })
                try await migrateOutbox(outbox, database, now)
                if let next = page.next {
                    key = next
                    continue
                }
            }
            guard let following = found.following else { return result }
            key = Self.requests(in: following).lower
        }
        result.next = Place(key: key)
        return result
    }

    /// The result of a seek: the bucket whose requests start at the key, if any, and the bucket to continue with.
    private struct Found {
        var requestBucket: Bucket?
        var following: Bucket?
    }

    private enum Seek {
        case found(Found)
        /// The scan found only tombstones, and the key was advanced past them.
        case skippedTombstones
        case end
    }

    private static func seek(_ key: inout [UInt8], _ snapshot: Snapshot) async throws -> Seek {
        let page = try await snapshot.scan(KeyRange(key, DomainKey.everything.upper), limit: 1)
        guard let first = page.entries.first else {
            guard let next = page.next else { return .end }
            key = next
            return .skippedTombstones
        }
        let reader = try KeyReader(first.key)
        let next = reader.bucket.rawValue < .max ? Bucket(reader.bucket.rawValue + 1) : nil
        if reader.table == .requests || reader.table == .outbox {
            key = first.key
            return .found(Found(requestBucket: reader.bucket, following: next))
        }
        let isBefore = reader.table.rawValue < Table.requests.rawValue
        return .found(Found(requestBucket: nil, following: isBefore ? reader.bucket : next))
    }

    /// Returns the range that covers both tables, which are adjacent.
    private static func requests(in bucket: Bucket) -> KeyRange {
        KeyRange(DomainKey(.requests, in: bucket).range.lower, DomainKey(.outbox, in: bucket).range.upper)
    }

    /// Returns false for an unreadable record, which is left for verification to report.
    private static func isExpired(_ item: EntryPage.Entry, _ now: Instant) -> Bool {
        guard let stored = try? Stored<RequestRecord>(item.entry, at: item.key),
            case .concluded = stored.record.progress
        else { return false }
        return now.duration(since: stored.version.instant) > kept
    }
}
