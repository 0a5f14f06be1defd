package import DomainCore
package import KVStore

/// The cluster's record of one OAuth grant for the mail server: its latest refresh token, and a lease on it.
///
/// A provider may accept each refresh token only once, and end the grant if it sees one again. So a node takes the
/// lease, exchanges the token, and stores its successor as it releases the lease. The caller encrypts the token. It
/// also derives the record's `id` from the configured token, so a newly configured token starts a new record.
package struct MailGrant: Record {
    /// Longer than a request to the provider.
    package static let leaseTime = Duration.seconds(OutboundLimits.callSeconds + 15)
    static let keys = DomainKey(.settings, in: Bucket(0)).appending("mail-grant")

    /// Nil until the provider replaces the configured token.
    package private(set) var sealedToken: [UInt8]?
    private var holder: UInt64?
    private var leasedUntil: Instant?
    package var unknownFields = UnknownFields()

    private init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        sealedToken = try reader.bytes(ifPresent: 1)
        holder = try reader.number(ifPresent: 2)
        leasedUntil = try reader.instant(ifPresent: 3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.bytes(1, sealedToken)
        writer.number(2, holder)
        writer.instant(3, leasedUntil)
    }

    /// Returns nil while another holder has the lease.
    package static func lease(_ id: UInt64, for holder: UInt64, in database: Database) async throws -> Self? {
        try await database.transact { txn -> Self? in
            var grant = try await txn.record(Self.self, at: keys.appending(id))?.record ?? Self()
            let now = database.estimatedNow.instant
            if let end = grant.leasedUntil, now < end, grant.holder != holder { return nil }
            grant.holder = holder
            grant.leasedUntil = now.advanced(by: leaseTime)
            // The email about a full disk needs a token too.
            txn.allowDiskReserve()
            txn.put(grant, at: keys.appending(id))
            return grant
        }.value
    }

    /// Ends the lease that returned this value. It can be repeated, and never overwrites a later holder's token.
    package func release(_ id: UInt64, storing successor: [UInt8]?, in database: Database) async throws {
        _ = try await database.transact { txn in
            guard var grant = try await txn.record(Self.self, at: Self.keys.appending(id))?.record else { return }
            if let successor, grant.sealedToken == sealedToken { grant.sealedToken = successor }
            if grant.holder == holder {
                grant.holder = nil
                grant.leasedUntil = nil
            }
            txn.allowDiskReserve()
            txn.put(grant, at: Self.keys.appending(id))
        }
    }
}
