public import DomainCore

/// A discount code for an event's tickets. The organizer bears the discount, so no money moves for it.
public struct PromoCode: Record, Hashable {
    public let event: EventID
    /// The code as entered by the organizer. Matching ignores case and accents.
    public package(set) var code: String
    /// The discount per ticket.
    public package(set) var discount: Discount
    /// The maximum sum of all discounts in minor units, or nil for no limit.
    public package(set) var budget: Int64?
    /// The maximum number of discounted tickets, or nil for no limit. A table counts as one ticket. Holds count towards
    /// this limit and the budget, and a refund gives nothing back to either.
    public package(set) var ticketLimit: Int64?
    /// The ticket types that the code applies to, or empty for all.
    public package(set) var types: [TicketTypeID]
    /// The start of the validity period, inclusive.
    public package(set) var starts: Instant?
    /// The end of the validity period, exclusive.
    public package(set) var ends: Instant?
    /// The creation time.
    public internal(set) var made: Instant
    /// The last move of the event, kept so that it can be corrected.
    var lastMove: DateMove?
    public var unknownFields = UnknownFields()

    /// The discount on one ticket.
    public enum Discount: Hashable, Sendable {
        /// A percentage of the price, from 1 to 100. The discount is rounded down to a minor unit.
        case percent(Int64)
        /// An amount in minor units, capped at the price.
        case amount(Int64)

        /// Returns the discount on `price`, in minor units.
        func of(price: Int64) -> Int64 {
            switch self {
            case .percent(let percent): price * percent / 100
            case .amount(let amount): min(price, amount)
            }
        }
    }

    /// Returns a code in the spelling that keys and reservations use. A code that a user types is compared by
    /// ``Swift/String/searchable``.
    static func keyText(_ code: String) -> String { code.lowercased() }

    var key: DomainKey { TicketKeys.promoCode(Self.keyText(code), of: event) }

    public init(
        _ code: String,
        for event: EventID,
        discount: Discount,
        budget: Int64? = nil,
        ticketLimit: Int64? = nil,
        types: [TicketTypeID] = [],
        starts: Instant? = nil,
        ends: Instant? = nil
    ) {
        self.event = event
        self.code = code
        self.discount = discount
        self.budget = budget
        self.ticketLimit = ticketLimit
        self.types = types
        self.starts = starts
        self.ends = ends
        made = Instant(milliseconds: 0)
    }

    /// Returns whether the code is valid at `time`.
    func isValid(at time: Instant) -> Bool { starts ?? time <= time && !hasEnded(at: time) }

    package func hasEnded(at time: Instant) -> Bool { ends.map { $0 <= time } ?? false }

    public init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        code = try reader.text(2)
        let percent = try reader.signed(ifPresent: 3)
        let amount = try reader.signed(ifPresent: 4)
        switch (percent, amount) {
        case (let percent?, nil) where 1...100 ~= percent: discount = .percent(percent)
        case (nil, let amount?) where 1...Money.greatestAmount ~= amount: discount = .amount(amount)
        default: throw RecordError("a promo code has no discount")
        }
        budget = try reader.signed(ifPresent: 5)
        ticketLimit = try reader.signed(ifPresent: 6)
        types = try reader.numbers(7).map { TicketTypeID($0) }
        starts = try reader.instant(ifPresent: 8)
        ends = try reader.instant(ifPresent: 9)
        made = try reader.instant(10)
        lastMove = try reader.record(ifPresent: 11)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.text(2, code)
        switch discount {
        case .percent(let percent): writer.signed(3, percent)
        case .amount(let amount): writer.signed(4, amount)
        }
        writer.signed(5, budget)
        writer.signed(6, ticketLimit)
        writer.numbers(7, types.map(\.rawValue))
        writer.instant(8, starts)
        writer.instant(9, ends)
        writer.instant(10, made)
        writer.record(11, lastMove)
    }
}
