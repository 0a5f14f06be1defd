package import DomainCore

/// A payment for a staff order that the organization received directly. The payment is in the organization's books, and
/// not in Gala's ledger.
package struct OfflineSale: DatedRecord, Hashable {
    /// The methods that can pay an order. The raw values are those of ``OfflinePayment/Method``.
    package enum Method: UInt64, Hashable, Sendable, CaseIterable {
        case cash = 1
        case cheque = 2
        case transfer = 3

        package var name: String { "\(self)" }

        fileprivate var general: OfflinePayment.Method {
            switch self {
            case .cash: .cash
            case .cheque: .cheque
            case .transfer: .transfer
            }
        }
    }

    /// A payment as staff describe it.
    package struct Entry: Sendable {
        package static let amounts: ClosedRange<Int64> = 1...1_000_000_000_000
        package static let referenceCharacters = 1...100

        /// The amount in minor units, or nil for the whole amount that is due.
        let amount: Int64?
        let method: Method
        let date: CalendarDate
        let reference: String?
        /// Whether the payment settles an unpaid order, whatever its amount. If the amount is not what is due, the
        /// order's price changes to match it.
        package var isFinal = false
        /// Whether the payment may exceed the amount due. Staff must then return the excess.
        package var allowsExcess = false
        /// The date of the postmark, if the payment came by post.
        package var postmarkedOn: CalendarDate?

        package init(amount: Int64?, method: Method, date: CalendarDate, reference: String?) {
            self.amount = amount
            self.method = method
            self.date = date
            self.reference = reference
        }
    }

    /// The payment's id. An order's first payment has the order's id, and each later payment has a new id.
    package let id: ReservationID
    package let order: ReservationID
    package let holder: UserID
    package let event: EventID
    package let organization: OrganizationID
    package internal(set) var payment: OfflinePayment
    /// The price that this payment has set for its order, in minor units.
    package internal(set) var agreedPrice: Int64?
    /// Whether staff have corrected a detail that the receipt shows.
    package internal(set) var isCorrected = false
    /// Whether ``OfflineSaleSums`` includes this payment.
    var isCounted = false
    /// Nil for a payment that a release below level 9 has recorded.
    package let recordedAt: Instant?
    /// When the payment's bounce or removal was recorded, if that is known.
    package internal(set) var voidedAt: Instant?
    package var unknownFields = UnknownFields()

    package var money: Money { payment.money }
    package var method: OfflinePayment.Method { payment.method }
    package var date: CalendarDate { payment.date }
    package var reference: String? { payment.reference }
    /// Whether the money never arrived, because the payment bounced or staff removed it.
    package var isVoid: Bool { payment.isVoid }
    /// Whether the organization still has some of the money.
    package var isKept: Bool { payment.net.amount > 0 }
    /// The day on which staff gave the last of the money back, or nil unless all of it has been returned.
    package var returnedOn: CalendarDate? { payment.refunded < money.amount ? nil : payment.refunds.map(\.date).max() }

    /// Validates an entry and creates its payment.
    ///
    /// - Parameter held: The order: a reservation that is sold, or one that is still held and costs its full price.
    init(
        _ entry: Entry,
        id: ReservationID,
        for held: Reservation,
        of organization: OrganizationID,
        at now: Instant
    ) throws(DomainError) {
        var errors = ValidationErrorCollector()
        let amount = entry.amount ?? (held.isSold && !held.isPaidOnline ? held.outstanding : held.total.amount)
        if !Entry.amounts.contains(amount) {
            errors.add("/amount", "out-of-range", "must be from 1 to \(Entry.amounts.upperBound) minor units")
        }
        if !entry.date.hasBegun(at: now) { errors.add("/date", "out-of-range", "must be a day from 1970 to today") }
        if let reference = entry.reference {
            errors.check("/reference", reference, characters: Entry.referenceCharacters)
        }
        try errors.finish()
        self.id = id
        order = held.id
        holder = held.holder
        event = held.event
        self.organization = organization
        recordedAt = now
        let money = Money(amount, held.currency)
        payment = OfflinePayment(money, on: entry.date, by: entry.method.general, reference: entry.reference)
        payment.postmarkedOn = entry.postmarkedOn
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        holder = try reader.id(2)
        event = try reader.id(3)
        organization = try reader.id(4)
        let money = try reader.money(5)
        let method: OfflinePayment.Method = try reader.choice(6)
        guard let day = CalendarDate(try reader.text(7)) else { throw RecordError("field 7 is not a date") }
        payment = OfflinePayment(money, on: day, by: method, reference: try reader.text(ifPresent: 8))
        let returnedOn = try reader.text(ifPresent: 9).flatMap { CalendarDate($0) }
        let isVoid = try reader.flag(ifPresent: 10) ?? false
        order = try reader.id(ifPresent: 11) ?? id
        isCounted = try reader.flag(ifPresent: 12) ?? false
        payment.refunds = try reader.records(13)
        let bouncedOn = try reader.text(ifPresent: 14).flatMap { CalendarDate($0) }
        agreedPrice = try reader.signed(ifPresent: 15)
        isCorrected = try reader.flag(ifPresent: 16) ?? false
        payment.postmarkedOn = try reader.text(ifPresent: 20).flatMap { CalendarDate($0) }
        recordedAt = try reader.instant(ifPresent: 21)
        voidedAt = try reader.instant(ifPresent: 22)
        payment.formerDates = try reader.records(23)
        payment.formerBounceDates = try reader.records(24)
        if isVoid { payment.status = bouncedOn.map { .bounced(on: $0) } ?? .removed }
        if let returnedOn { payment.refunds = [.unclassified(money.amount, on: returnedOn)] }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, holder)
        writer.id(3, event)
        writer.id(4, organization)
        writer.money(5, money)
        writer.choice(6, method)
        writer.text(7, date.description)
        writer.text(8, reference)
        let whole = payment.refunds.first { $0.amount == money.amount && $0.isUnclassified }
        writer.text(9, whole?.date.description)
        writer.flag(10, isVoid ? true : nil)
        writer.id(11, order == id ? nil : order)
        writer.flag(12, isCounted ? true : nil)
        writer.records(13, whole == nil ? payment.refunds : [])
        writer.text(14, payment.bouncedOn?.description)
        writer.signed(15, agreedPrice)
        writer.flag(16, isCorrected ? true : nil)
        writer.text(20, payment.postmarkedOn?.description)
        writer.instant(21, recordedAt)
        writer.instant(22, voidedAt)
        writer.records(23, payment.formerDates)
        writer.records(24, payment.formerBounceDates)
    }
}

extension OfflineSale: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .offlineSales,
            "offline-sales",
            key: "organization │ newest reservation first",
            value: .record(Self.self),
            personalData: .erased("those of a personal organization lose their references")
        ),
        indexes: [ofEvent, byDay],
        key: { key($0.id, of: $0.organization) }
    )

    static let ofEvent = TableIndex<Self>(
        .offlineSalesOfEvents,
        "offline-sales-of-events",
        key: "organization │ event │ newest reservation first",
        entries: { [IndexEntry(list(of: $0.event, $0.organization).appendingNewestFirst($0.id))] },
        record: { try key(ReservationID(~$0.number(at: 16)), of: OrganizationID($0.number(at: 0))) }
    )

    package static func keys(of organization: OrganizationID) -> DomainKey {
        Table.offlineSales.rows(ownedBy: organization)
    }

    package static func key(_ id: ReservationID, of organization: OrganizationID) -> DomainKey {
        keys(of: organization).appendingNewestFirst(id)
    }

    static func list(of event: EventID, _ organization: OrganizationID) -> DomainKey {
        Table.offlineSalesOfEvents.rows(ownedBy: organization).appending(event)
    }
}

extension OfflineRefund {
    /// Returns a refund of the only kind that was stored below level 6. Until staff classify it, the refunded
    /// amount is not due again and does not lower the price. `isByHand` says that staff recorded the refund, and not an
    /// import.
    package static func unclassified(_ amount: Int64, on date: CalendarDate) -> OfflineRefund {
        var refund = OfflineRefund(date: date, amount: amount, recordedAt: Instant(milliseconds: 0))
        refund.isByHand = true
        return refund
    }

    package var isUnclassified: Bool { self == .unclassified(amount, on: date) }
}

extension CalendarDate {
    /// Returns whether the day is between 1970 and today. Tomorrow in UTC counts, because it is already today in some
    /// time zones.
    package func hasBegun(at now: Instant) -> Bool {
        (0...Int(now.milliseconds / .millisecondsPerDay) + 1).contains(daysSince1970)
    }
}
