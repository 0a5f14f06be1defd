package import APIPageFramework
import APIRequestHandling
package import APISiteServices

/// Why a payment ended without a charge, in the payer's terms.
struct DeclineText: Sendable {
    let headline: String
    let lead: String
    /// Whether another card may do better.
    let isAboutCard: Bool

    init(_ payment: Payment?) {
        let cause = payment?.cause ?? .card
        let reason = payment?.reason.flatMap(ServiceMessages.translation).map { " " + $0 } ?? ""
        let (headline, more): (String, String) =
            switch cause {
            case .card, .cardUnusable: (tr("Your bank declined the card"), reason)
            case .rejected: (tr("The card could not be used"), reason)
            case .amount: (tr("This amount cannot be paid by card"), reason)
            case .wrongMode: (tr("This card cannot be used here"), reason)
            case .unavailable, .timedOut:
                (
                    tr("We could not take your payment"),
                    " " + tr("The problem is on our side, not with your card. Please try again later.")
                )
            case .expired: (tr("The payment was not finished in time"), "")
            case .cancelled: (tr("The payment was cancelled"), "")
            }
        self.headline = headline
        lead = tr("You have not been charged.") + more
        isAboutCard = cause.isAboutCard
    }
}

extension Platform {
    /// Returns why no card can pay `money`, as a sentence, or nil if one can. Also nil without a gateway.
    package func cardFault(in money: Money) -> String? {
        guard let gateway = payments.gateway, let fault = payments.fault(in: money, onHostedPage: cardPage == nil)
        else { return nil }
        if fault.code == "unsupported-currency" {
            return tr("We cannot accept card payments in \(money.currency.code).")
        }
        let limits = gateway.limits(for: money.currency)
        let text = { MoneyText.exact(Money($0, money.currency)) }
        if money.amount < limits.minimum { return tr("The minimum card payment is \(text(limits.minimum)).") }
        if money.amount > limits.maximum { return tr("The maximum card payment is \(text(limits.maximum)).") }
        if money.amount % limits.step != 0 { return tr("A card payment must be a multiple of \(text(limits.step)).") }
        return tr("This amount cannot be paid by card.")
    }
}

extension FormRejection {
    /// Returns the form with the reason why a card was not charged, or nil if the error is about something else.
    ///
    /// - Parameter outcome: The consequence for the payer.
    package init?(card error: any Error, _ form: Form, outcome: String = tr("You have not been charged")) {
        let (reason, status): (String, Int)
        switch error {
        case let error as DomainError where error.matches(.paymentDeclined):
            reason = ServiceMessages.translation(error.detail) ?? tr("The card was declined.")
            status = 402
        case let error as DomainError where error.faults.first?.code == "unsupported-amount":
            reason = tr("This amount cannot be paid by card.")
            status = 422
        case let error as GatewayUnavailable:
            reason = ServiceMessages.translation(error.reason) ?? tr("Our payment provider is unavailable.")
            status = 503
        default: return nil
        }
        var form = form.renewed().withNotice((reason.hasSuffix(".") ? reason : reason + ".") + " " + outcome)
        // A token pays once.
        form.put("", for: "card")
        self.init(form: form, status: status)
    }
}
