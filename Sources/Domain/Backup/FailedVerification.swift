package import DomainCore
package import KVStore

/// The record of a verification that has found violations. It exists until the verification of a later timestamp
/// passes, so that every node reports the failure, even after a restart.
package struct FailedVerification: Record, Hashable {
    /// The timestamp that was verified.
    package let timestamp: Timestamp
    package let breaches: UInt64
    package var unknownFields = UnknownFields()

    private static let key = DomainKey(.settings, in: Bucket(0)).appending("failed-verification")

    private init(_ timestamp: Timestamp, breaches: UInt64) {
        self.timestamp = timestamp
        self.breaches = breaches
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        timestamp = Timestamp(try reader.number(1))
        breaches = try reader.number(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, timestamp.rawValue)
        writer.number(2, breaches)
    }

    package static func read(in view: some RecordView) async throws(TransactionError) -> Self? {
        try await view.record(Self.self, at: key)?.record
    }

    /// Records a verdict, unless a later timestamp has failed.
    package static func note(breaches: Int, at timestamp: Timestamp, in database: Database) async throws {
        _ = try await database.transact { txn in
            let known = try await read(in: txn)
            guard known.map({ $0.timestamp < timestamp }) ?? (breaches > 0) else { return }
            if breaches > 0 { txn.put(Self(timestamp, breaches: UInt64(breaches)), at: key) } else { txn.delete(key) }
        }
    }
}
