package import DomainCore

/// The discount of a promo code. A request keeps it from the time of its reservation.
package struct PromoTerms: Record, Hashable {
    /// In upper case.
    package let code: String
    package let reduction: Reduction
    /// The most that one order saves, in minor units.
    package let maxDiscount: Int64
    package var unknownFields = UnknownFields()

    package enum Reduction: Hashable, Sendable {
        case percent(Int64)
        case amount(Int64)
    }

    package init(code: String, _ reduction: Reduction, maxDiscount: Int64) {
        self.code = code
        self.reduction = reduction
        self.maxDiscount = maxDiscount
    }

    package var percentOff: Int64? { if case .percent(let percent) = reduction { percent } else { nil } }
    package var amountOff: Int64? { if case .amount(let amount) = reduction { amount } else { nil } }

    func discount(on gross: Int64) -> Int64 {
        min(amountOff ?? gross.scaled(by: percentOff ?? 0, over: 100), maxDiscount, gross)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        code = try reader.text(1)
        let percent = try reader.billingAmount(2)
        let amount = try reader.billingAmount(3)
        guard percent <= 100 else { throw RecordError("a discount exceeds 100 percent") }
        reduction = percent > 0 ? .percent(percent) : .amount(amount)
        maxDiscount = try reader.billingAmount(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, code)
        writer.signed(2, percentOff)
        writer.signed(3, amountOff)
        writer.signed(4, maxDiscount)
    }
}

/// A promo code for orders, which the platform pays for from a budget. A request reserves the whole `maxDiscount`, and
/// is refused if less than that remains. The code's dates matter only for new requests.
///
/// **Invariant.** `reserved` and `used` are the sums of the code's ``PromoUse`` records, and together at most `budget`.
package struct DispatchPromo: Record, Hashable {
    package let id: DispatchPromoID
    package let terms: PromoTerms
    package let currency: Currency
    package let budget: Int64
    package let startsAt: Instant?
    package internal(set) var endsAt: Instant?
    package let createdAt: Instant
    /// The amount set aside for requests and unpaid orders.
    package internal(set) var reserved: Int64 = 0
    /// The discounts of closed orders. A refund does not lower it.
    package internal(set) var used: Int64 = 0
    /// The only organization whose services take the code. Anybody can found an organization and order from it, so a
    /// code for all of them would let two accounts turn its budget into earnings. A code that was stored without one
    /// is valid for the site's charity and for approved organizers.
    package internal(set) var organization: OrganizationID?
    package var unknownFields = UnknownFields()

    package var remaining: Int64 { budget - reserved - used }

    init(
        _ id: DispatchPromoID,
        _ terms: PromoTerms,
        budget: Money,
        startsAt: Instant?,
        endsAt: Instant?,
        createdAt: Instant
    ) {
        self.id = id
        self.terms = terms
        currency = budget.currency
        self.budget = budget.amount
        self.startsAt = startsAt
        self.endsAt = endsAt
        self.createdAt = createdAt
    }

    func isValid(at now: Instant) -> Bool { (startsAt ?? now) <= now && endsAt.map { now < $0 } != false }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        terms = try reader.record(2)
        currency = try reader.billingCurrency(3)
        budget = try reader.billingAmount(4)
        startsAt = try reader.instant(ifPresent: 5)
        endsAt = try reader.instant(ifPresent: 6)
        createdAt = try reader.instant(7)
        reserved = try reader.billingAmount(8)
        used = try reader.billingAmount(9)
        organization = try reader.id(ifPresent: 10)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.record(2, terms)
        writer.text(3, currency.code)
        writer.signed(4, budget)
        writer.instant(5, startsAt)
        writer.instant(6, endsAt)
        writer.instant(7, createdAt)
        writer.signed(8, reserved)
        writer.signed(9, used)
        writer.id(10, organization)
    }
}

package struct DispatchPromoID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The part of a budget that one request has taken.
struct PromoUse: Record, Hashable {
    let code: String
    let request: UInt64
    var amount: Int64
    /// The closed order that has used the amount, or nil while it is reserved.
    var order: UInt64?
    var unknownFields = UnknownFields()

    init(code: String, request: UInt64, amount: Int64) {
        self.code = code
        self.request = request
        self.amount = amount
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        code = try reader.text(1)
        request = try reader.number(2)
        amount = try reader.billingAmount(3)
        order = try reader.number(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, code)
        writer.number(2, request)
        writer.signed(3, amount)
        writer.number(4, order)
    }
}
