import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainDonors

/// One gift, or one purchase of tickets, on a ``Receipt``.
package struct ReceiptLine: Record, Hashable {
    /// One of several payments for the same tickets.
    package struct Installment: Record, Hashable {
        package let date: CalendarDate
        /// In minor units.
        package let amount: Int64
        package let method: String
        package var unknownFields = UnknownFields()
    }

    /// The id of the transaction, the offline gift, or the order that was paid offline.
    package let gift: UInt64
    package let event: EventID
    package internal(set) var cause: String
    package internal(set) var date: CalendarDate
    /// See ``ReceivedGift/exactMethod``.
    package let method: String
    package let money: Money
    /// Refunds and chargebacks, in minor units.
    package let returned: Int64
    /// The tickets or goods that the payer received, and their value in minor units.
    package internal(set) var benefit: String?
    package internal(set) var valueReceived: Int64 = 0
    /// Whether no part is deductible: staff have marked the gift so, or none of the ticket types states a value.
    package internal(set) var isPlainSale = false
    /// Whether a Gift Aid declaration covered the gift.
    package internal(set) var isGiftAided = false
    /// On a statement, the company on whose behalf the donor paid this gift.
    package internal(set) var company: String?
    /// The payments, oldest first. Empty for a single payment, and if issued below feature level 6.
    package internal(set) var installments: [Installment] = []
    package var unknownFields = UnknownFields()

    /// The amount that was not returned, in minor units.
    package var net: Int64 { max(0, money.amount - returned) }

    /// The part of the payment that counts as a gift, in minor units.
    package var eligible: Int64 { isPlainSale ? 0 : max(0, net - valueReceived) }

    func hasSameTerms(as other: ReceiptLine) -> Bool {
        (benefit, valueReceived, isPlainSale) == (other.benefit, other.valueReceived, other.isPlainSale)
    }

    var isOffline: Bool { OfflineGift.Method.allCases.contains { $0.name == method } }

    /// Returns whether a draft's line states the same gift and amounts. The day of an online payment is not compared,
    /// because it changes with the organization's time zone.
    func agrees(with draft: ReceiptLine) -> Bool {
        if isOffline, date != draft.date || !hasInstallments(of: draft) { return false }
        // A card may have paid the last part of an order, after a cheque that has since bounced or been corrected.
        if !isOffline, offlineInstallments != draft.offlineInstallments { return false }
        return (gift, event, money, returned) == (draft.gift, draft.event, draft.money, draft.returned)
            && (valueReceived, isPlainSale) == (draft.valueReceived, draft.isPlainSale)
    }

    private var offlineInstallments: [Installment] {
        installments.filter { part in OfflineGift.Method.allCases.contains { $0.name == part.method } }
    }

    /// Returns whether the installments agree. A receipt from below feature level 6 states only the day of the last
    /// payment, which is wrong only if an earlier payment was in another year.
    private func hasInstallments(of draft: ReceiptLine) -> Bool {
        if installments.isEmpty { return draft.installments.allSatisfy { $0.date.year == date.year } }
        return installments == draft.installments
    }
}

extension ReceiptLine.Installment {
    package init(from reader: inout RecordReader) throws(RecordError) {
        date = try reader.receiptDate(1)
        amount = try reader.signed(2)
        method = try reader.text(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, date.description)
        writer.signed(2, amount)
        writer.text(3, method)
    }
}

extension ReceiptLine {
    package init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.number(1)
        event = try reader.id(2)
        cause = try reader.text(3)
        date = try reader.receiptDate(4)
        method = try reader.text(5)
        money = try reader.money(6)
        returned = try reader.signed(ifPresent: 7) ?? 0
        benefit = try reader.text(ifPresent: 8)
        valueReceived = try reader.signed(ifPresent: 9) ?? 0
        isPlainSale = try reader.flag(ifPresent: 10) ?? false
        isGiftAided = try reader.flag(ifPresent: 11) ?? false
        company = try reader.text(ifPresent: 20)
        installments = try reader.records(21)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, gift)
        writer.id(2, event)
        writer.text(3, cause)
        writer.text(4, date.description)
        writer.text(5, method)
        writer.money(6, money)
        writer.signed(7, returned == 0 ? nil : returned)
        writer.text(8, benefit)
        writer.signed(9, valueReceived == 0 ? nil : valueReceived)
        writer.flag(10, isPlainSale ? true : nil)
        writer.flag(11, isGiftAided ? true : nil)
        writer.text(20, company)
        writer.records(21, installments)
    }
}

extension [ReceiptLine] {
    /// The amounts that were not returned, by currency.
    package var totals: [Money] {
        var sums: [Currency: Int128] = [:]
        for line in self { sums[line.money.currency, default: 0] += Int128(line.net) }
        return sums.sorted { $0.key < $1.key }.map { Money(Int64(clamping: $1), $0) }
    }
}

/// The days of a tax year. A year that is still running ends today.
package struct StatementPeriod: Record, Hashable {
    package let year: Int
    /// `2026` or `2026/27`.
    package let label: String
    package let first: CalendarDate
    package let last: CalendarDate
    /// Whether the tax year had ended when the period was computed.
    let isOver: Bool
    package var unknownFields = UnknownFields()

    init(_ year: Int, of profile: OrganizationProfile?, now: Instant) {
        let start = profile?.taxYearStart ?? .january
        let days = start.days(of: year)
        let today = NamedTimeZone(storedOrUTC: profile?.timeZone).date(at: now)
        self.year = year
        label = start.label(of: year)
        first = days.lowerBound
        last = days.contains(today) ? today : days.upperBound
        isOver = today > days.upperBound
    }

    /// The earliest time at which a gift of the year can be listed. The margin of two days covers every time zone, and
    /// the skew between the order of ids and the order of times.
    var earliest: Instant { Instant(milliseconds: UInt64(max(0, first.daysSince1970 - 2)) * .millisecondsPerDay) }

    /// Selects the gifts that may belong to the year in some time zone, or by their postmark.
    var filter: ReceivedGiftFilter {
        var filter = ReceivedGiftFilter()
        filter.from = CalendarDate(daysSince1970: max(0, first.daysSince1970 - 1))
        filter.to = CalendarDate(daysSince1970: last.daysSince1970 + Postmark.maxDaysInPost)
        return filter
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        year = Int(try reader.signed(1))
        label = try reader.text(2)
        first = try reader.receiptDate(3)
        last = try reader.receiptDate(4)
        isOver = try reader.flag(5)
        guard YearlyStatement.years.contains(year) else { throw RecordError("field 1 is not a tax year") }
    }

    package func write(to writer: inout RecordWriter) {
        writer.signed(1, Int64(year))
        writer.text(2, label)
        writer.text(3, first.description)
        writer.text(4, last.description)
        writer.flag(5, isOver)
    }
}

extension RecordReader {
    fileprivate mutating func receiptDate(_ field: Int) throws(RecordError) -> CalendarDate {
        guard let date = CalendarDate(try text(field)) else { throw RecordError("field \(field) is not a date") }
        return date
    }
}
