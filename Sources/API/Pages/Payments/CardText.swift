internal import APIKit
internal import APIRoutes
internal import Domain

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
            case .amount: (tr("A card cannot pay this amount"), reason)
            case .wrongMode: (tr("This card cannot be used here"), reason)
            case .unavailable, .timedOut:
                (
                    tr("We could not take your payment"),
                    " " + tr("The fault is on our side, not with your card. Please try again later.")
                )
            case .expired: (tr("The payment was not finished in time"), "")
            case .cancelled: (tr("The payment was cancelled"), "")
            }
        self.headline = headline
        lead = tr("You paid nothing.") + more
        isAboutCard = cause.isAboutCard
    }
}

extension Platform {
    /// Returns why no card can pay `money`, as a sentence, or nil if one can.
    func cardFault(in money: Money) -> String? {
        guard let gateway = payments.gateway, let fault = payments.fault(in: money, onHostedPage: cardPage == nil)
        else { return nil }
        if fault.code == "unsupported-currency" { return tr("Cards cannot pay in \(money.currency.code) here.") }
        let limits = gateway.extended.limits(for: money.currency)
        let text = { MoneyText.exact(Money($0, money.currency)) }
        if money.amount < limits.minimum { return tr("A card cannot pay less than \(text(limits.minimum)).") }
        if money.amount > limits.maximum { return tr("A card cannot pay more than \(text(limits.maximum)) at once.") }
        if money.amount % limits.step != 0 { return tr("A card can only pay in steps of \(text(limits.step)).") }
        return tr("A card cannot pay this amount.")
    }
}

extension FormRejection {
    /// Returns the form with the reason why a card was not charged, or nil if the error is about something else.
    ///
    /// - Parameter outcome: The consequence for the payer.
    init?(card error: any Error, _ form: Form, outcome: String = tr("You paid nothing")) {
        let (reason, status): (String, Int)
        switch error {
        case let error as DomainError where error.matches(.paymentDeclined):
            (reason, status) = (ServiceMessages.translation(error.detail) ?? tr("The card was declined."), 402)
        case let error as DomainError where error.faults.first?.code == "unsupported-amount":
            (reason, status) = (tr("A card cannot pay this amount."), 422)
        case let error as GatewayUnavailable:
            (reason, status) = (
                ServiceMessages.translation(error.reason) ?? tr("The payment gateway is unavailable."), 503
            )
        default: return nil
        }
        var form = form.renewed().withNotice((reason.hasSuffix(".") ? reason : reason + ".") + " " + outcome)
        // A token pays once.
        form.put("", for: "card")
        self.init(form: form, status: status)
    }
}
