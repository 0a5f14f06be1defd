package import DomainCore
package import DomainDonations

/// The number of a claim within its organization, counted from 1.
package struct GiftAidClaimID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The totals of a claim, in pence.
package struct GiftAidClaim: Hashable, Sendable {
    /// At a basic rate of 20%, the tax is a quarter of the gift.
    static let giftPerTax: Int64 = 4

    package let id: GiftAidClaimID
    package let organization: OrganizationID
    package let createdAt: Instant
    /// Box 1 of HMRC's schedule. Nil only in a preview without gifts.
    package let earliestDate: CalendarDate?
    package let amount: Int64
    /// The sum of the adjustments: amounts of gifts that earlier claims included, and that no longer qualify.
    package let adjusted: Int64
    /// Whether gifts or adjustments exceeded ``GiftAidSchedule/maxLines``. Gifts that are held back do not count.
    package let hasMore: Bool
    /// Whether staff have withdrawn the claim. Its lines then no longer count, so a later claim can have them again.
    package internal(set) var isWithdrawn = false
    /// The day on which HMRC's payment reached the bank, and its amount.
    package internal(set) var paidOn: CalendarDate?
    package internal(set) var paid: Int64?
    package var unknownFields = UnknownFields()

    /// The tax to reclaim, rounded down.
    package var tax: Int64 { amount / Self.giftPerTax }

    /// The tax to repay, rounded up. It is box 2 of HMRC's schedule.
    package var overclaimedTax: Int64 { (adjusted + Self.giftPerTax - 1) / Self.giftPerTax }
}

extension GiftAidClaim: Record {
    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        createdAt = try reader.instant(3)
        earliestDate = try reader.text(ifPresent: 4).flatMap { CalendarDate($0) }
        amount = try reader.signed(5)
        adjusted = try reader.signed(6)
        hasMore = try reader.flag(7)
        isWithdrawn = try reader.flag(8)
        paidOn = try reader.text(ifPresent: 12).flatMap { CalendarDate($0) }
        paid = try reader.signed(ifPresent: 13)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.instant(3, createdAt)
        writer.text(4, earliestDate?.description)
        writer.signed(5, amount)
        writer.signed(6, adjusted)
        writer.flag(7, hasMore)
        writer.flag(8, isWithdrawn)
        writer.text(12, paidOn?.description)
        writer.signed(13, paid)
    }
}

/// A claim with its lines, which never change. It is one record, because a row for each gift would not fit into one
/// transaction.
package struct GiftAidSchedule: Hashable, Sendable {
    /// A gift that is left out of the claim because of a doubt about its declaration's name or address, or its giver.
    package struct HeldGift: Hashable, Sendable {
        package let line: GiftAidLine
        package let doubt: TaxDetails.Doubt
    }

    /// A gift that only a merge of donors with different last names links to its declaration.
    package struct OtherName: Hashable, Sendable {
        package let line: GiftAidLine
        /// The name under which the gift was made.
        package let name: String
    }

    /// The number of rows in HMRC's spreadsheet. It limits the gifts of a claim, and separately its adjustments.
    package static let maxLines = 1_000

    package internal(set) var claim: GiftAidClaim
    /// The lines that claim an amount, oldest first.
    package internal(set) var gifts: [GiftAidLine]
    package let adjustments: [GiftAidLine]
    /// In a preview, up to ``maxLines`` gifts that wait for a correction of their declaration. They are not stored.
    package internal(set) var held: [HeldGift] = []
    /// In a preview, up to ``maxLines`` gifts under another name. They are among ``gifts`` only if staff have confirmed
    /// that the two names are one person's. Not stored.
    package internal(set) var otherNames: [OtherName] = []
    /// In a preview without a first day, the oldest ``maxLines`` gifts of the fifth year, which may still be in time.
    /// Not stored.
    package internal(set) var olderGifts: [GiftAidLine] = []
    /// In a preview, the number of gifts that are left out because they may have been claimed elsewhere. Not stored.
    package internal(set) var omittedImportedGifts = 0
    package var unknownFields = UnknownFields()

    /// The lines that count, in the order in which they apply.
    var effectiveLines: [GiftAidLine] { claim.isWithdrawn ? [] : adjustments + gifts }
}

extension GiftAidSchedule: DatedRecord {
    package init(from reader: inout RecordReader) throws(RecordError) {
        claim = try reader.record(1)
        gifts = try reader.records(2)
        adjustments = try reader.records(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.record(1, claim)
        writer.records(2, gifts)
        writer.records(3, adjustments)
    }
}

/// A change in the amount that is claimed for one gift.
package struct GiftAidLine: Record, Hashable {
    package enum Reason: UInt64, Hashable, Sendable, CaseIterable {
        /// Refunded or charged back.
        case returned = 1
        /// Voided, or its import was undone.
        case voided = 2
        case excluded = 3
        /// The declaration no longer covers the gift.
        case undeclared = 4

        package var name: String { "\(self)" }
    }

    /// The id of the transaction or the offline gift.
    package let gift: UInt64
    package let date: CalendarDate
    package let declaration: GiftAidDeclarationID
    package let firstName: String
    package let lastName: String
    package let house: String
    package let postcode: String
    /// The amount in pence. It is positive even for an adjustment.
    package private(set) var amount: Int64
    /// The total that is claimed for the gift after this line.
    private(set) var balance: Int64
    /// Set for an adjustment.
    package private(set) var reason: Reason?
    /// The gift's cause when it was claimed. Nil in a claim from below feature level 7.
    var event: EventID?
    package var unknownFields = UnknownFields()

    init(_ gift: UInt64, on date: CalendarDate, under source: GiftAidDeclaration, from old: Int64, to new: Int64) {
        precondition(old < new, "a line claims a positive amount")
        let donor = source.details
        self.gift = gift
        self.date = date
        declaration = source.id
        firstName = donor.scheduleFirstName
        lastName = donor.scheduleLastName
        house = donor.scheduleHouse
        postcode = donor.schedulePostcode
        amount = new - old
        balance = new
    }

    func reduced(to new: Int64, _ reason: Reason) -> Self {
        var line = self
        line.amount = balance - new
        line.balance = new
        line.reason = reason
        return line
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.number(1)
        date = try reader.calendarDate(2)
        declaration = try reader.id(3)
        firstName = try reader.text(4)
        lastName = try reader.text(5)
        house = try reader.text(6)
        postcode = try reader.text(7)
        amount = try reader.signed(8)
        balance = try reader.signed(9)
        reason = try reader.choice(ifPresent: 10)
        event = try reader.id(ifPresent: 11)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, gift)
        writer.text(2, date.description)
        writer.id(3, declaration)
        writer.text(4, firstName)
        writer.text(5, lastName)
        writer.text(6, house)
        writer.text(7, postcode)
        writer.signed(8, amount)
        writer.signed(9, balance)
        writer.choice(10, reason)
        writer.id(11, event)
    }
}
