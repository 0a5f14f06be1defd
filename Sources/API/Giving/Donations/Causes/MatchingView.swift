import APIPageFramework
import APISiteServices

/// What sponsors have matched and still match, for the template `matching`.
struct MatchingView: Sendable {
    /// What sponsors have matched but not paid yet, or nil. The cause's total includes it only once they pay.
    let matched: String?
    let offer: Offer?

    struct Offer: Sendable {
        let sponsor: String
        let remaining: String
    }

    /// - Parameter isOpen: Whether the cause takes gifts. If not, no pledge is offered.
    init(_ totals: Causes.Totals, isOpen: Bool = true) {
        let currency = totals.raised.currency
        let due = totals.pledges.reduce(0) { $0 + $1.due }
        matched = due > 0 ? MoneyText.short(Money(due, currency)) : nil
        let available = isOpen ? totals.pledges.filter(\.isAvailable) : []
        let remaining = MoneyText.short(Money(available.reduce(0) { $0 + $1.remaining }, currency))
        let sponsors = available.map(\.sponsor).joined(separator: ", ")
        offer = available.isEmpty ? nil : Offer(sponsor: sponsors, remaining: remaining)
    }
}
