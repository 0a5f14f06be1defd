package import DomainCore
import KVStore

package struct OfflineGiftID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A gift that an organization received outside the platform, such as cash, a cheque or a bank transfer.
///
/// Staff record the gift through ``OfflineGifts``, or an import adds it. The platform never held the money, so the gift
/// has no ledger entry. Its ``net`` amount counts in its event's ``OfflineTotal``, in the ``OfflineSums`` and in its
/// ``DonorRecord``. ``DonorBook`` updates all three in the transaction that changes the gift.
///
/// - A *refund* records money that the organization has paid back. It reduces ``net``, and leaves ``money`` as it was.
/// - A *void* gift has bounced, or staff or a later import have removed it. It stays stored, and its ``net`` amount is
///   zero. Only an imported gift is ever deleted, when its import or the decision on its line is undone.
/// - A gift is *history* if it is older than the first day of the organization's books, unless a bank deposit keeps it
///   in them. It counts for its donor and its cause, but not as income.
///
/// ``payment`` presents the gift as an `OfflinePayment`, which has the rules for refunds, bounces and corrections.
package struct OfflineGift: DatedRecord, Hashable {
    package typealias Method = OfflinePayment.Method

    /// The largest gift, in minor units. A million such gifts still fit into a counter.
    package static let maxAmount: Int64 = 1_000_000_000_000
    /// An event's total accepts gifts up to this sum. One running import may add to it, and cannot overflow it.
    package static let maxTotal: Int64 = 4_000_000_000_000_000_000
    package static let noteCharacters = 500
    package static let referenceCharacters = 100

    package let id: OfflineGiftID
    package let organization: OrganizationID
    package internal(set) var event: EventID
    package private(set) var money: Money
    /// The day on which the organization received the gift; 1970 at the earliest.
    package private(set) var date: CalendarDate
    package private(set) var method: Method
    /// The gift's donor record, which may have been merged or deleted since. Nil for an anonymous gift.
    package var contact: DonorID?
    /// A cheque's number, or the gift's id on another platform.
    package internal(set) var reference: String?
    package internal(set) var note: String?
    package let recordedAt: Instant
    /// When the gift's bounce or removal was recorded.
    package var voidedAt: Instant?
    /// The day of the bounce, which is ignored unless the gift is void.
    private var bouncedOn: CalendarDate?
    private var formerDates: [FormerDate] = []
    private var formerBounceDates: [FormerDate] = []
    /// Whether staff have changed the gift's donor or a detail on its receipt.
    package internal(set) var isCorrected = false
    package var importID: GiftImportID?
    /// Whether the gift got a tax receipt, or was claimed for Gift Aid, before its import. Nil if that is unknown.
    package var certifiedElsewhere: Bool?
    /// For an imported gift, the digest by which a later import recognizes the same row: the key of its `ImportedRow`.
    /// It is zero if only a `LineDecision` identifies the gift's line.
    package var row: DonorDigest?
    package var refunds: [OfflineRefund]
    /// Whether the cause's public pages may show the donor's name.
    package var showsName: Bool
    package var terms: TaxTerms
    /// Whether the stored ``OfflineSums`` include the gift. False only until the migration has added it.
    var isSummed = false
    /// The first day of the books, if the gift is older. The gift, and its refunds before that day, are then not in the
    /// books.
    package internal(set) var historyBefore: CalendarDate?
    package var unknownFields = UnknownFields()

    /// If true, the gift gets a tax receipt or a Gift Aid claim only at the request of staff.
    package var mayBeCertifiedElsewhere: Bool { importID != nil && certifiedElsewhere != false }
    package var isVoid: Bool { voidedAt != nil }
    package var isHistory: Bool { historyBefore != nil }
    /// In minor units.
    package var refunded: Int64 { refunds.reduce(0) { $0 + $1.amount } }
    /// What the organization has kept.
    package var net: Money { Money(isVoid ? 0 : money.amount - refunded, money.currency) }

    package var payment: OfflinePayment {
        var payment = OfflinePayment(money, on: date, by: method, reference: reference)
        payment.refunds = refunds
        payment.formerDates = formerDates
        payment.formerBounceDates = formerBounceDates
        payment.postmarkedOn = terms.postmarkedOn
        if isVoid { payment.status = bouncedOn.map { .bounced(on: $0) } ?? .removed }
        return payment
    }

    package mutating func setPayment(_ payment: OfflinePayment, at now: Instant) {
        money = payment.money
        date = payment.date
        method = payment.method
        reference = payment.reference
        refunds = payment.refunds
        bouncedOn = payment.bouncedOn
        formerDates = payment.formerDates
        formerBounceDates = payment.formerBounceDates
        terms.postmarkedOn = payment.postmarkedOn
        voidedAt = payment.isVoid ? voidedAt ?? now : nil
    }

    package init(
        _ id: OfflineGiftID,
        _ entry: OfflineGiftEntry,
        from contact: DonorID?,
        to event: EventID,
        of organization: OrganizationID,
        in currency: Currency,
        at now: Instant
    ) {
        self.id = id
        self.organization = organization
        self.event = event
        money = Money(entry.amount, currency)
        date = entry.date
        method = entry.method
        self.contact = contact
        reference = entry.reference
        note = entry.note
        recordedAt = now
        refunds = entry.refunds
        showsName = entry.showsName
        terms = entry.terms
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        event = try reader.id(3)
        money = try reader.money(4)
        date = try reader.day(5)
        method = try reader.choice(6)
        contact = try reader.id(ifPresent: 7)
        reference = try reader.text(ifPresent: 8)
        note = try reader.text(ifPresent: 9)
        recordedAt = try reader.instant(10)
        voidedAt = try reader.instant(ifPresent: 11)
        importID = try reader.id(ifPresent: 12)
        row = try reader.bytes(ifPresent: 13).map { DonorDigest(bytes: $0) }
        refunds = try reader.records(14)
        showsName = try reader.flag(ifPresent: 15) ?? false
        isSummed = try reader.flag(ifPresent: 16) ?? false
        historyBefore = try reader.text(ifPresent: 17).flatMap { CalendarDate($0) }
        terms = try reader.record(ifPresent: 20) ?? .plain
        certifiedElsewhere = try reader.flag(ifPresent: 21)
        bouncedOn = try reader.text(ifPresent: 30).flatMap { CalendarDate($0) }
        isCorrected = try reader.flag(ifPresent: 31) ?? false
        formerDates = try reader.records(32)
        formerBounceDates = try reader.records(33)
        guard date.year >= 1970 else { throw RecordError("field 5 is before 1970") }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, event)
        writer.money(4, money)
        writer.text(5, date.description)
        writer.choice(6, method)
        writer.id(7, contact)
        writer.text(8, reference)
        writer.text(9, note)
        writer.instant(10, recordedAt)
        writer.instant(11, voidedAt)
        writer.id(12, importID)
        writer.bytes(13, row?.bytes)
        writer.records(14, refunds)
        writer.flag(15, showsName ? true : nil)
        writer.flag(16, isSummed ? true : nil)
        writer.text(17, historyBefore?.description)
        writer.record(20, terms == .plain ? nil : terms)
        writer.flag(21, certifiedElsewhere)
        writer.text(30, isVoid ? bouncedOn?.description : nil)
        writer.flag(31, isCorrected ? true : nil)
        writer.records(32, formerDates)
        writer.records(33, formerBounceDates)
    }
}

/// An offline gift as a form or a file's row describes it.
package struct OfflineGiftEntry: Hashable, Sendable {
    /// In minor units of the event's currency.
    package var amount: Int64
    package var date: CalendarDate
    package var method: OfflineGift.Method
    /// Finds or creates the contact. Nil for an anonymous gift.
    package var donor: ContactDetails?
    package var reference: String?
    package var note: String?
    package var refunds: [OfflineRefund] = []
    package var showsName = false
    package var terms = TaxTerms.plain

    package init(
        amount: Int64,
        date: CalendarDate,
        method: OfflineGift.Method,
        donor: ContactDetails?,
        reference: String? = nil,
        note: String? = nil
    ) {
        self.amount = amount
        self.date = date
        self.method = method
        self.donor = donor
        self.reference = reference
        self.note = note
    }

    package static let dateRule = "must be a day from 1970 to today"

    /// Tomorrow in UTC is accepted, because it is today in some time zones.
    package static func isPlausible(_ date: CalendarDate, at now: Instant) -> Bool {
        date.year >= 1970 && date.daysSince1970 <= now.utcDay.daysSince1970 + 1
    }

    @inline(never) func validate(at now: Instant) throws {
        var errors = ValidationErrorCollector()
        if !(1...OfflineGift.maxAmount).contains(amount) {
            errors.add("/amount", "out-of-range", "must be from 1 to \(OfflineGift.maxAmount) minor units")
        }
        if !Self.isPlausible(date, at: now) { errors.add("/date", "out-of-range", Self.dateRule) }
        if let reference { errors.check("/reference", reference, characters: 1...OfflineGift.referenceCharacters) }
        if let note { errors.check("/note", note, characters: 1...OfflineGift.noteCharacters, lines: true) }
        terms.validate(&errors)
        donor?.validate(under: "/donor", &errors)
        try errors.finish()
    }
}
