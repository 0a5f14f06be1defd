import DomainCore

/// Verifies that budgets add up:
///
/// - A code's reserved and used amounts are the sums of its uses, and within its budget.
/// - An amount is reserved only for a request or a bill that is open, and used only by an invoice with that discount.
struct PromoBudgetRule: GlobalVerificationRule {
    private static let rule = "promo-budget"

    /// For each code, its own amounts minus those of its uses.
    private var differences: [String: (reserved: Int128, used: Int128)] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .dispatchPromos:
            let promo: DispatchPromo = try item.record()
            try item.require(BillingKeys.promo(promo.terms.code))
            differences[promo.terms.code] = (Int128(promo.reserved), Int128(promo.used))
            if promo.remaining < 0 { report.breach(Self.rule, "promo code \(promo.terms.code) exceeds its budget") }
            return []
        case .dispatchPromoUses:
            let use: PromoUse = try item.record()
            try item.require(BillingKeys.use(of: use.code, by: use.request))
            return [subtract(use)]
        case .orders: return Self.use(of: try item.record(Order.self))
        default: return nil
        }
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        differences.merge(later.differences) { ($0.reserved + $1.reserved, $0.used + $1.used) }
    }

    func conclude(_ report: inout VerificationReport) {
        for (code, rest) in differences.sorted(by: { $0.key < $1.key }) where rest != (0, 0) {
            let detail =
                "promo code \(code) counts \(rest.reserved) as reserved and \(rest.used) as used without a request"
            report.breach(Self.rule, detail)
        }
    }

    private mutating func subtract(_ use: PromoUse) -> Expectation {
        guard let id = use.order else {
            differences[use.code, default: (0, 0)].reserved -= Int128(use.amount)
            let label = "request \(use.request), which reserves promo code \(use.code),"
            return Expectation(Self.rule, MatchingKeys.request(DispatchRequestID(use.request)), label) {
                (request: DispatchRequest) in
                // The order of a cancelled request may still be billed, and checks the use itself.
                let hasEnded = request.status == .noAssociate || request.status == .cancelled && request.order == nil
                return request.billing.promo?.code == use.code && !hasEnded
            }
        }
        differences[use.code, default: (0, 0)].used -= Int128(use.amount)
        return Expectation(Self.rule, OrderKeys.order(OrderID(id)), "order \(id), which used promo code \(use.code),") {
            (order: Order) in order.billing.invoice != nil && order.bill.discount == use.amount
        }
    }

    private static func use(of order: Order) -> [Expectation] {
        guard let code = order.billing.promo?.code, order.endedAt != nil, !order.lastEvent.searchesAgain else {
            return []
        }
        // The reservation of the request continues until the discount is known.
        if order.awaitsMinutes { return [] }
        let key = BillingKeys.use(of: code, by: order.request.rawValue)
        let label = "the promo use of order \(order.id)"
        guard order.status != .cancelled, order.bill.discount > 0, order.billing.payment?.status != .waived else {
            return [Expectation(rule, nothingAt: key, label)]
        }
        return [
            Expectation(rule, key, label) { (use: PromoUse) in
                use.amount == order.bill.discount && use.order == (order.status == .closed ? order.id.rawValue : nil)
            }
        ]
    }
}
