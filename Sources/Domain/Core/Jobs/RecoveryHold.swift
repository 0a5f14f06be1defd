package import KVStore

/// Blocks approving and paying payouts after a recovery from the loss of a majority, which may have torn transactions
/// and created money.
///
/// The hold ends when a verification of a later timestamp passes, or when an admin or an operator sets ``Effects`` to
/// `run` without one.
package struct RecoveryHold: Record, Hashable {
    /// The time of the latest recovery. It is stored for the nodes that join later, which do not know of the recovery.
    private var recoveredAt = Timestamp.zero
    private var verifiedAt = Timestamp.zero
    package var unknownFields = UnknownFields()

    private static let key = DomainKey(.settings, in: Bucket(0)).appending("recovery-hold")

    private init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        recoveredAt = Timestamp(try reader.number(1))
        verifiedAt = Timestamp(try reader.number(2))
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, recoveredAt.rawValue)
        writer.number(2, verifiedAt.rawValue)
    }

    /// Returns the time of the recovery while payouts are held.
    package static func since(in snapshot: Snapshot, of database: Database) async throws(TransactionError) -> Instant? {
        let known = try await snapshot.record(Self.self, at: key)?.record ?? Self()
        let recovery = max(known.recoveredAt, database.recoveredAt)
        guard recovery > known.verifiedAt else { return nil }
        let effects = try await snapshot.record(Effects.Setting.self, at: Effects.key)
        if let released = effects?.record.copiedUntil, released >= recovery.instant { return nil }
        return recovery.instant
    }

    /// Returns the time of the latest recovery, even on a node that has joined since; zero if there was none.
    package static func latestRecovery(
        in snapshot: Snapshot,
        of database: Database
    ) async throws(TransactionError) -> Timestamp {
        max(try await snapshot.record(Self.self, at: key)?.record.recoveredAt ?? .zero, database.recoveredAt)
    }

    /// Begins the hold. A repetition changes nothing, even after the hold has ended.
    package static func begin(at recovery: Timestamp, in txn: Transaction) async throws {
        var hold = try await txn.record(Self.self, at: key)?.record ?? Self()
        guard hold.recoveredAt < recovery else { return }
        hold.recoveredAt = recovery
        txn.put(hold, at: key)
    }

    /// Ends the hold, unless the snapshot that has passed verification is from before the recovery.
    package static func end(verifiedAt timestamp: Timestamp, in database: Database) async throws {
        _ = try await database.transact { txn in
            var hold = try await txn.record(Self.self, at: key)?.record ?? Self()
            hold.recoveredAt = max(hold.recoveredAt, database.recoveredAt)
            guard hold.verifiedAt < hold.recoveredAt, timestamp >= hold.recoveredAt else { return }
            hold.verifiedAt = timestamp
            txn.put(hold, at: key)
        }
    }
}
