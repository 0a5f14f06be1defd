public import KVStore

/// Selects the node that runs the cluster's periodic maintenance tasks.
///
/// The lease only avoids duplicate work and does not guarantee mutual exclusion: after a long pause, two nodes may both
/// believe that they hold it. Every task must therefore be safe to repeat, to run concurrently, and to interrupt.
public struct MaintenanceLease: Sendable {
    /// The lease duration. The holder renews after half of it, and another node may take over once it has expired.
    public static let length = Duration.seconds(15)

    private let database: Database
    private let holder: UInt64

    /// - Parameter holder: A number unique to this contender.
    public init(_ database: Database, holder: UInt64) {
        self.database = database
        self.holder = holder
    }

    /// Acquires or renews the lease if possible.
    ///
    /// - Returns: True if this holder has the lease.
    public func hold() async throws -> Bool {
        let snapshot = try await database.snapshot()
        if let found = try await snapshot.record(MaintenanceLeaseRecord.self, at: Self.key)?.record {
            let left = found.until.duration(since: snapshot.timestamp.instant)
            // Avoid a write if the lease cannot be acquired or needs no renewal yet.
            if left > (found.holder == holder ? Self.length / 2 : .zero) { return found.holder == holder }
        }
        return try await database.transact { txn in
            let now = try await txn.now()
            let found = try await txn.record(MaintenanceLeaseRecord.self, at: Self.key)?.record
            if let found, found.holder != holder, found.until > now { return false }
            var record = MaintenanceLeaseRecord(holder: holder, until: now.advanced(by: Self.length))
            record.unknownFields = found?.unknownFields ?? UnknownFields()
            // The lease must work on full disks, because its holder deletes expired records.
            txn.allowDiskReserve()
            txn.put(record, at: Self.key)
            return true
        }.value
    }

    private static let key = DomainKey(.maintenanceLease, in: Bucket(0))
}

/// The holder of the lease and its expiry.
struct MaintenanceLeaseRecord: Record {
    let holder: UInt64
    let until: Instant
    var unknownFields = UnknownFields()

    init(holder: UInt64, until: Instant) {
        self.holder = holder
        self.until = until
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        holder = try reader.number(1)
        until = try reader.instant(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, holder)
        writer.instant(2, until)
    }
}

extension Table {
    /// The maintenance lease.
    package static let maintenanceLease = Table(0x02)
}
