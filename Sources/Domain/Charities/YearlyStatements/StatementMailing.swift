package import DomainCore
package import KVStore

/// The progress of emailing one year's statements.
///
///     collect anonymous payers ──▶ collect donor records ──▶ email donors ──▶ email anonymous payers
///
/// The collecting phases store one ``StatementRecipient`` row for each recipient, which removes duplicates without
/// holding all donors in memory. The transaction that queues a donor's email deletes that donor's row, so each donor
/// gets one statement even if a step fails.
///
/// A mailing that began below feature level 4 collects all payers and then the contacts.
package struct StatementMailing: DatedRecord, Hashable {
    package let organization: OrganizationID
    package let year: Int
    package let startedAt: Instant
    /// The number of statements handed to the mail queue, without those of anonymous gifts.
    package internal(set) var sent = 0
    var phase = Phase.onlineGifts
    /// The number of completed steps.
    var step: UInt64 = 0
    /// The event whose gifts are being read, and its cursor in the organization's events.
    var event: EventID?
    var eventCursor: [UInt8]?
    /// The cursor in the list that the phase reads.
    var cursor: [UInt8]?
    /// The manager whose quota and permission the mailing uses. Donors whose turn comes while that permission is
    /// missing, or while the organization is hidden, are skipped. Nil for an admin, and if the mailing began below
    /// feature level 4.
    var author: UserID?
    /// Whether named donors get the statement of their donor record. False if the mailing began below feature level 4.
    var isByDonorRecord = false
    /// Whether only anonymous payers are left. Staff see the mailing as finished from then on, because the remaining
    /// time would reveal the number of these payers. A ``YearEnd`` starts its mailing with this flag set.
    var isPastNamedDonors = false
    /// If set, the mailing omits the anonymous payers whose gifts have not changed since this time.
    var changedSince: Instant?
    package var unknownFields = UnknownFields()

    enum Phase: UInt64, Hashable, Sendable {
        /// Collects the users who paid online. In a mailing by donor record, it collects only the anonymous ones.
        case onlineGifts = 1
        /// Collects the donor records with an online or offline gift or, without ``isByDonorRecord``, the contacts.
        case offlineGifts = 2
        case sending = 3
        case finished = 4
    }

    /// The status that staff see.
    package var isFinished: Bool { phase == .finished || isPastNamedDonors }

    /// Returns whether this mailing may start after `last`. Once a mailing has finished, its year can be emailed again
    /// a day after its start, for example to include a late correction.
    func mayFollow(_ last: StatementMailing) -> Bool {
        last.phase == .finished && startedAt >= last.startedAt.advanced(by: .days(1))
    }

    init(_ organization: OrganizationID, year: Int, startedAt: Instant) {
        self.organization = organization
        self.year = year
        self.startedAt = startedAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        year = Int(try reader.signed(2))
        startedAt = try reader.instant(3)
        sent = Int(try reader.signed(4))
        phase = try reader.choice(5)
        step = try reader.number(6)
        event = try reader.id(ifPresent: 7)
        eventCursor = try reader.bytes(ifPresent: 8)
        cursor = try reader.bytes(ifPresent: 9)
        author = try reader.id(ifPresent: 10)
        isByDonorRecord = try reader.flag(ifPresent: 11) ?? false
        isPastNamedDonors = try reader.flag(ifPresent: 12) ?? false
        changedSince = try reader.instant(ifPresent: 13)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.signed(2, Int64(year))
        writer.instant(3, startedAt)
        writer.signed(4, Int64(sent))
        writer.choice(5, phase)
        writer.number(6, step)
        writer.id(7, event)
        writer.bytes(8, eventCursor)
        writer.bytes(9, cursor)
        writer.id(10, author)
        writer.flag(11, isByDonorRecord ? true : nil)
        writer.flag(12, isPastNamedDonors ? true : nil)
        writer.instant(13, changedSince)
    }

    var key: DomainKey { Self.key(organization, year: year) }

    /// The key prefix of the mailing's ``StatementRecipient`` rows.
    var recipients: DomainKey { Self.prefix(organization).appending(byte: 1).appending(UInt64(year)) }

    static func keys(of organization: OrganizationID) -> DomainKey { prefix(organization).appending(byte: 0) }

    static func key(_ organization: OrganizationID, year: Int) -> DomainKey {
        keys(of: organization).appendingNewestFirst(UInt64(year))
    }

    static func prefix(_ organization: OrganizationID) -> DomainKey {
        DomainKey(.statementMailings, in: Bucket(of: organization)).appending(organization)
    }
}

extension Snapshot {
    package func statementMailing(of organization: OrganizationID, year: Int) async throws -> StatementMailing? {
        try await record(at: StatementMailing.key(organization, year: year))?.record
    }
}

/// A donor who has not been sent their statement yet.
struct StatementRecipient: Record, Hashable {
    /// The id of a user, or of a donor record.
    let donor: UInt64
    /// Whether ``donor`` is a donor record rather than a user.
    let isContact: Bool
    var unknownFields = UnknownFields()

    init(_ donor: UInt64, isContact: Bool) {
        self.donor = donor
        self.isContact = isContact
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        donor = try reader.number(1)
        isContact = try reader.flag(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, donor)
        writer.flag(2, isContact)
    }
}
