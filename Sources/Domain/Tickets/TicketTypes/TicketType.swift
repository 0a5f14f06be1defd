public import DomainCore
import DomainEvents

/// A kind of ticket of one event.
public struct TicketType: Record, Hashable {
    public let id: TicketTypeID
    public let event: EventID
    /// The event's currency.
    public let currency: Currency
    /// The creation time.
    public let made: Instant
    /// The fields that organizers can edit.
    public internal(set) var details: TicketTypeDetails
    /// The rights to return and to transfer that earlier tickets keep, oldest first. See ``TicketTerms``.
    var earlierTerms: [TicketTerms] = []
    /// The number of blocked tickets that staff have issued since organizers last changed the blocked number. When a
    /// rehearsal goes live, these tickets are blocked again.
    var usedBlocked: Int64 = 0
    /// The last move of the event, kept so that it can be corrected.
    var lastMove: DateMove?
    public var unknownFields = UnknownFields()

    /// The maximum number of ticket types per event.
    public static let limit = 100

    /// The price of one ticket, or of a whole table.
    public var price: Money { Money(details.price, currency) }

    init(id: TicketTypeID, of event: Event, _ details: TicketTypeDetails, made: Instant) {
        self.id = id
        self.event = event.id
        currency = event.currency
        self.made = made
        self.details = details
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        event = try reader.id(2)
        guard let currency = Currency(try reader.text(3)) else { throw RecordError("field 3 is not a currency") }
        self.currency = currency
        made = try reader.instant(4)
        details = try reader.record(5)
        earlierTerms = try reader.records(6)
        usedBlocked = try reader.signed(ifPresent: 7) ?? 0
        lastMove = try reader.record(ifPresent: 8)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, event)
        writer.text(3, currency.code)
        writer.instant(4, made)
        writer.record(5, details)
        writer.records(6, earlierTerms)
        writer.signed(7, usedBlocked == 0 ? nil : usedBlocked)
        writer.record(8, lastMove)
    }

    /// Returns whether `time` is within the type's sale period.
    ///
    /// - Parameter eventEnds: The end of the sale if the type does not set one.
    func isOnSale(at time: Instant, eventEnds: Instant?) -> Bool {
        if let starts = details.saleStarts, time < starts { return false }
        guard let ends = details.saleEnds ?? eventEnds else { return true }
        return time < ends
    }
}

/// The editable fields of a ticket type.
public struct TicketTypeDetails: Record, Hashable {
    public var name: String
    /// The price in minor units of the event's currency, or 0 for free tickets.
    public var price: Int64
    /// The number of places (or of tables, see ``admits``), or nil if limited only by the event's capacity.
    public var quantity: Int64?
    /// The number of those places withheld from sale.
    public var blocked: Int64 = 0
    /// When the sale begins, or nil if it begins at once.
    public var saleStarts: Instant?
    /// When the sale ends, or nil for the end of the event.
    public var saleEnds: Instant?
    /// The maximum number of places (or of tables) that one user may hold or buy. Tickets that organizers issue do not
    /// count.
    public var placesPerUser: Int64 = 10
    /// The deadline for buyers to return tickets, or nil if only organizers can refund. A buyer can return a free
    /// ticket in either case, and after the deadline.
    public var refundableUntil: Instant?
    /// Whether a ticket may be transferred to another user. The host of a table may hand out its places in any case,
    /// and organizers may pass on a ticket that their organization keeps.
    public var isTransferable = true
    /// The value of what a ticket buys, such as a meal, in minor units. The remainder of its price is a gift. With nil,
    /// no part of the price is a gift.
    package var valueReceived: Int64?
    /// The number of guests per unit, such as 10 for a table. The price, the value, the quantity, the blocked part and
    /// the limit per user are in such units. The number never changes.
    package var admits: Int64 = 1
    public var unknownFields = UnknownFields()

    /// The upper limit for ``quantity``.
    public static let greatestQuantity: Int64 = 10_000_000
    /// The upper limit for ``placesPerUser``.
    public static let greatestPlacesPerUser: Int64 = 100
    package static let admitsRange: ClosedRange<Int64> = 1...50

    /// The quantity in places. A type's counters count places rather than tables, because some places of a refunded
    /// table may have been used.
    var sizeInPlaces: Int64 { quantity.map { $0 * admits } ?? TicketSales.unlimited }
    var blockedPlaces: Int64 { blocked * admits }
    var placesLimitPerUser: Int64 { placesPerUser * admits }

    public init(name: String, price: Int64) {
        self.name = name
        self.price = price
    }

    /// Adds a validation error for each invalid field.
    public func validate(_ faults: inout ValidationErrorCollector) {
        faults.check("/name", name, characters: 1...200)
        func check(_ pointer: String, _ value: Int64, _ range: ClosedRange<Int64>) {
            guard !range.contains(value) else { return }
            faults.add(pointer, "out-of-range", "must be from \(range.lowerBound) to \(range.upperBound)")
        }
        check("/price", price, 0...Money.greatestAmount)
        if let valueReceived { check("/valueReceived", valueReceived, 0...Money.greatestAmount) }
        if let quantity { check("/quantity", quantity, 0...Self.greatestQuantity) }
        check("/blocked", blocked, 0...(quantity ?? Self.greatestQuantity))
        check("/maxPerUser", placesPerUser, 1...Self.greatestPlacesPerUser)
        check("/admits", admits, Self.admitsRange)
        if let saleStarts, let saleEnds, saleEnds < saleStarts {
            faults.add("/saleEndsAt", "before-start", "must not be before saleStartsAt")
        }
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        price = try reader.signed(2)
        quantity = try reader.signed(ifPresent: 3)
        blocked = try reader.signed(ifPresent: 4) ?? 0
        saleStarts = try reader.instant(ifPresent: 5)
        saleEnds = try reader.instant(ifPresent: 6)
        placesPerUser = try reader.signed(7)
        refundableUntil = try reader.instant(ifPresent: 8)
        isTransferable = try reader.flag(ifPresent: 9) ?? true
        valueReceived = try reader.signed(ifPresent: 10)
        admits = try reader.signed(ifPresent: 11) ?? 1
        guard Self.admitsRange.contains(admits) else { throw RecordError("field 11 is out of range") }
    }

    public func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.signed(2, price)
        writer.signed(3, quantity)
        writer.signed(4, blocked == 0 ? nil : blocked)
        writer.instant(5, saleStarts)
        writer.instant(6, saleEnds)
        writer.signed(7, placesPerUser)
        writer.instant(8, refundableUntil)
        writer.flag(9, isTransferable ? nil : false)
        writer.signed(10, valueReceived)
        writer.signed(11, admits == 1 ? nil : admits)
    }
}
