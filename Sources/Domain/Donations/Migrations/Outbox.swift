public import DomainCore
package import KVStore

/// A pending receipt, as stored below level 2. ``RequestGarbageCollector`` migrates the entries to jobs.
public struct OutboxEntry: Record, Hashable {
    public let kind: Kind
    /// The recipient.
    public let user: UserID
    /// The id of the entity the message concerns.
    public let reference: UInt64
    public var unknownFields = UnknownFields()

    /// The kind of message.
    public enum Kind: UInt64, Hashable, Sendable {
        /// The donor's receipt for a settled donation.
        case donationReceipt = 1
    }

    init(_ kind: Kind, to user: UserID, about reference: UInt64) {
        self.kind = kind
        self.user = user
        self.reference = reference
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        kind = try reader.choice(1)
        user = try reader.id(2)
        reference = try reader.number(3)
    }

    public func write(to writer: inout RecordWriter) {
        writer.choice(1, kind)
        writer.id(2, user)
        writer.number(3, reference)
    }

    /// The entry's key, in the recipient's bucket.
    package var place: DomainKey { DomainKey(.outbox, in: Bucket(of: user)).appending(user).appending(reference) }
}

extension OutboxEntry {
    /// Older receipts are no longer sent.
    private static let maxAge = Duration.days(1)

    /// Converts each entry to a job exactly once, and drops expired entries.
    package static func migrateToJobs(_ entries: [EntryPage.Entry], in database: Database, _ now: Instant) async throws
    {
        if entries.isEmpty { return }
        do {
            _ = try await database.transact { txn in
                for item in entries {
                    let stored = try Stored<OutboxEntry>(item.entry, at: item.key)
                    txn.check(item.key, .hasVersion(stored.version))
                    txn.delete(item.key)
                    guard now.duration(since: stored.version.instant) < maxAge else { continue }
                    let fact = DonationSettled(DonationID(stored.record.reference), by: stored.record.user)
                    try txn.schedule(fact, at: Home(of: stored.record.user), due: now)
                }
            }
        } catch TransactionError.refused {
            // Another node won the race. The next pass finds the remaining entries.
        }
    }
}
