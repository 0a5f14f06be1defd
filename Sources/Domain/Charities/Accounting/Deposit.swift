import DomainCalendar
package import DomainCore
package import DomainDonors

package struct DepositID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Cheques and cash that were paid in together, and are one line of the bank statement.
package struct Deposit: DatedRecord, Hashable {
    package static let giftCounts = 1...200
    /// The most gifts from before the first day of the books. Each of them is rebooked in the deposit's transaction.
    static let maxHistoryGifts = 40
    /// The greatest age of such a gift on the first day of the books.
    static let maxDaysOfHistory = 366
    package static let referenceCharacters = 1...100

    package let id: DepositID
    package let organization: OrganizationID
    package internal(set) var date: CalendarDate
    /// A reference such as the number of the paying-in slip.
    package internal(set) var reference: String?
    /// The amount that was paid in, including items that bounced later.
    package private(set) var total: Money
    package internal(set) var items: [Item]
    /// Whether the deposit was taken out of the books, so that its payments can be deposited again.
    package internal(set) var isCancelled = false
    package var unknownFields = UnknownFields()

    package struct Item: Record, Hashable {
        /// The id of the offline gift or, for tickets, of the offline sale.
        package let gift: OfflineGiftID
        /// The payment's amount less what was handed back, in minor units. It is 0 for a removed payment.
        package fileprivate(set) var amount: Int64 = 0
        package let isSale: Bool
        /// The day on which the bank took the money back.
        package internal(set) var returnedOn: CalendarDate?
        package var unknownFields = UnknownFields()

        init(_ found: Undeposited) {
            gift = found.id
            isSale = found.isSale
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            gift = try reader.id(1)
            amount = try reader.signed(2)
            returnedOn = try reader.text(ifPresent: 3).flatMap { CalendarDate($0) }
            isSale = try reader.flag(ifPresent: 4) ?? false
        }

        package func write(to writer: inout RecordWriter) {
            writer.id(1, gift)
            writer.signed(2, amount)
            writer.text(3, returnedOn?.description)
            writer.flag(4, isSale ? true : nil)
        }
    }

    package struct Draft: Sendable {
        let date: CalendarDate
        let reference: String?
        let gifts: [OfflineGiftID]

        package init(date: CalendarDate, reference: String?, gifts: [OfflineGiftID]) {
            self.date = date
            self.reference = reference
            self.gifts = gifts
        }
    }

    /// The cheque or cash of an offline gift or an offline sale.
    struct Undeposited {
        let id: OfflineGiftID
        let payment: OfflinePayment
        let isSale: Bool
        /// The first day of the books, if the gift is older than that day.
        var historyBefore: CalendarDate?

        /// Returns whether the payment could be deposited on `day`. A cheque that bounced later qualifies, because a
        /// deposit may be recorded late.
        func isInHand(on day: CalendarDate) -> Bool {
            if let historyBefore, day < historyBefore || !Deposit.mayHold(payment, olderThan: historyBefore) {
                return false
            }
            return payment.inHand > 0 && day <= payment.bouncedOn ?? day
                && !payment.refunds.contains { $0.isFromHand && $0.date > day }
        }
    }

    /// Returns whether money from before the first day of the books may still have been in hand on that day. That is
    /// assumed for cheques and cash that were at most 366 days old.
    package static func mayHold(_ payment: OfflinePayment, olderThan firstDay: CalendarDate) -> Bool {
        payment.inHand > 0 && firstDay <= payment.date.adding(days: maxDaysOfHistory)
    }

    /// - Parameter gifts: At least one payment. All must have the same currency.
    init(_ id: DepositID, _ draft: Draft, of gifts: [Undeposited], for organization: OrganizationID) {
        self.id = id
        self.organization = organization
        date = draft.date
        reference = draft.reference
        total = .zero(gifts[0].payment.money.currency)
        items = []
        for gift in gifts { add(gift) }
    }

    func holds(_ id: OfflineGiftID) -> Bool { items.contains { $0.gift == id } }

    mutating func add(_ found: Undeposited) {
        items.append(Item(found))
        follow(found.payment, of: found.id)
    }

    mutating func remove(_ item: Item) {
        total = Money(total.amount - item.amount, total.currency)
        items.removeAll { $0 == item }
    }

    /// Updates a payment's item, and the total, to agree with the payment.
    mutating func follow(_ payment: OfflinePayment, of id: OfflineGiftID) {
        guard let index = items.lastIndex(where: { $0.gift == id }) else { return }
        total = Money(total.amount + payment.inHand - items[index].amount, total.currency)
        items[index] = derived(items[index], from: payment)
    }

    /// - Parameter payment: Nil if the item's gift is deleted.
    func agrees(_ item: Item, with payment: OfflinePayment?) -> Bool {
        // Below feature level 6, a removed payment was booked as a bounce.
        guard let payment, payment.status != .removed else { return item.amount == 0 || item.returnedOn != nil }
        return item == derived(item, from: payment)
    }

    private func derived(_ old: Item, from payment: OfflinePayment) -> Item {
        var item = old
        item.amount = payment.inHand
        item.returnedOn = item.amount > 0 ? payment.bouncedOn.map { max(date, $0) } : nil
        return item
    }

    /// The deposit's lines. A bounced item moves back from `bank` to `undeposited`, and its own payment's lines take it
    /// out of there.
    var bookLines: [BookLine] {
        if isCancelled { return [] }
        var line = BookLine(.deposit, Money(-total.amount, total.currency), in: .undeposited, on: date)
        line.subject = id.rawValue
        line.reference = reference
        var lines = [line]
        for item in items {
            guard let day = item.returnedOn else { continue }
            line.subject = item.gift.rawValue
            lines.append(line.deducting(-item.amount, as: .deposit, from: .undeposited, on: day))
        }
        return lines
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        date = try reader.calendarDate(3)
        reference = try reader.text(ifPresent: 4)
        total = try reader.money(5)
        items = try reader.records(6)
        isCancelled = try reader.flag(7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.text(3, date.description)
        writer.text(4, reference)
        writer.money(5, total)
        writer.records(6, items)
        writer.flag(7, isCancelled)
    }
}

/// The index entry from a gift to its deposit.
struct DepositReference: Record {
    let id: DepositID
    var unknownFields = UnknownFields()

    init(_ id: DepositID) { self.id = id }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
    }
}
