package import DomainCore
import DomainDonations
package import DomainTickets

/// All commitments of one ``Promiser``, one for each level.
///
/// Clerks, cheques, card payments and reminders all change this one record, so they take effect one after the other.
package struct PartyCommitments: DatedRecord, Hashable {
    static let levelsLimit = 50

    /// A card donation whose outcome is not known yet. There is at most one.
    struct PendingGift: Record, Hashable {
        let donation: DonationID
        let commitments: [CommitmentID]
        /// The paying user, or nil if that is the buyer.
        var donor: UserID?
        var unknownFields = UnknownFields()

        init(_ donation: DonationID, for commitments: [CommitmentID]) {
            self.donation = donation
            self.commitments = commitments
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            donation = try reader.id(1)
            commitments = try reader.numbers(2).map { CommitmentID($0) }
            donor = try reader.id(ifPresent: 3)
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, donation)
            writer.numbers(2, commitments.map(\.rawValue))
            writer.id(3, donor)
        }
    }

    package let event: EventID
    package let id: PromiserID
    /// The reservation that includes the person's place. ``buyer`` made that reservation.
    package let party: ReservationID
    let buyer: UserID
    package let currency: Currency
    /// Whether the person had an email address when this record was created. It is stored, but decides nothing.
    let wasReachable: Bool
    package internal(set) var commitments: [Commitment] = []
    /// The applied gifts, in the order of arrival. A gift stored below level 5 has no instalment.
    var instalments: [Instalment] = []
    /// The instalments whose gifts are void. Each applies again if its gift is corrected.
    var suspended: [SuspendedInstalment] = []
    /// The user who has agreed to be named on the screen. It does not count once the person has another address.
    var namedWithConsentOf: UserID?
    var pending: PendingGift?
    /// The number of emails in the current series: the link to pay and its reminders. A new series begins with a new
    /// address, with an entry while nothing is open, and when organizers send the link for a changed balance.
    package internal(set) var mailsSent: Int64 = 0
    /// Whether the amount due has changed since the last email.
    var hasNewBalance = false
    /// When the next email is due. It is sent only if a commitment is still open.
    var nextMailAt: Instant?
    package var unknownFields = UnknownFields()

    package var open: [Commitment] { commitments.filter { $0.status == .open } }

    package var due: Money { Money(open.reduce(0) { $0 + $1.due }, currency) }

    init(of promiser: Promiser, in currency: Currency) {
        id = promiser.id
        event = promiser.event
        party = promiser.party
        buyer = promiser.buyer
        self.currency = currency
        wasReachable = promiser.user != nil
    }

    package func showsName(of promiser: Promiser) -> Bool {
        promiser.user != nil && namedWithConsentOf == promiser.user
    }

    /// Changes each of the commitments with these ids.
    mutating func update(_ ids: [CommitmentID], _ change: (inout Commitment) throws -> Void) rethrows {
        for index in commitments.indices where ids.contains(commitments[index].id) { try change(&commitments[index]) }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        party = try reader.id(2)
        buyer = try reader.id(3)
        guard let currency = Currency(try reader.text(4)) else { throw RecordError("field 4 is not a currency") }
        self.currency = currency
        wasReachable = try reader.flag(5)
        commitments = try reader.records(6)
        let showsName = try reader.flag(7)
        pending = try reader.record(ifPresent: 8)
        mailsSent = try reader.signed(9)
        nextMailAt = try reader.instant(ifPresent: 10)
        id = try reader.id(ifPresent: 11, as: PromiserID.self) ?? PromiserID(buyerOf: party)
        instalments = try reader.records(12)
        namedWithConsentOf = try reader.id(ifPresent: 13, as: UserID.self) ?? (showsName ? buyer : nil)
        hasNewBalance = try reader.flag(ifPresent: 14) ?? false
        suspended = try reader.records(15)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.id(2, party)
        writer.id(3, buyer)
        writer.text(4, currency.code)
        writer.flag(5, wasReachable)
        writer.records(6, commitments)
        writer.flag(7, namedWithConsentOf != nil)
        writer.record(8, pending)
        writer.signed(9, mailsSent)
        writer.instant(10, nextMailAt)
        writer.id(11, id == PromiserID(buyerOf: party) ? nil : id)
        writer.records(12, instalments)
        writer.id(13, namedWithConsentOf == buyer ? nil : namedWithConsentOf)
        writer.flag(14, hasNewBalance ? true : nil)
        writer.records(15, suspended)
    }
}
