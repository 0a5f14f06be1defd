package import DomainCore

/// Checks whether a card can pay an amount.
extension Payments {
    /// Returns the number of minor units of which a card payment must be a multiple: 10 for KWD at Stripe.
    package func step(of currency: Currency) -> Int64 { max(1, gateway?.limits(for: currency).step ?? 1) }

    /// Returns why a card cannot pay `money`, or nil if it can.
    ///
    /// - Parameter onHostedPage: Whether the payer uses the gateway's page. The page enforces the gateway's limits even
    ///   if test tokens are exempt from them.
    package func fault(in money: Money, onHostedPage: Bool) -> (code: String, detail: String)? {
        gateway?.fault(in: money)
            ?? (onHostedPage ? gateway?.limits(for: money.currency).fault(in: money) : nil)
    }

    /// Adds a validation error if `money` cannot be paid from `card`. The other parameters are JSON pointers.
    package func check(
        _ money: Money,
        by card: CardSource,
        source: String = "/source",
        amount: String = "/amount",
        currency: String = "/currency",
        _ faults: inout ValidationErrorCollector
    ) throws(DomainError) {
        guard card.isCheckout else { return check(money, source: source, amount: amount, currency: currency, &faults) }
        guard hasGateway else { throw .invalid("/source/type", "unsupported-source", Self.missingGateway) }
        guard let fault = fault(in: money, onHostedPage: true) else { return }
        add(fault, at: (source, amount, currency), to: &faults)
    }

    /// Adds the gateway's objection to an amount, at the pointer of the member that the caller can change.
    func add(
        _ fault: (code: String, detail: String),
        at pointers: (source: String, amount: String, currency: String),
        to faults: inout ValidationErrorCollector
    ) {
        let (pointer, subject) =
            fault.code == "unsupported-currency" ? (pointers.currency, "currency") : (pointers.amount, "total")
        let prefix = pointer == pointers.source ? "must not be a card, because the \(subject) " : ""
        faults.add(pointer, fault.code, prefix + fault.detail)
    }
}
