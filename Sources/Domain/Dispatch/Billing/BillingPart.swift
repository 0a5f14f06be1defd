import DomainConfiguration
import DomainCore
import DomainLedger
import DomainPayments

/// What bills, payments, invoices and promo codes contribute to ``DispatchCapability``.
enum BillingPart {
    static func register(in registry: inout ServiceRegistry) {
        let context = DispatchContext(registry)
        registry.add(OrderPayments(context, payments: registry[Payments.self]))
        registry.add(OrderRefunds(context, refunds: registry[Refunds.self]))
        registry.add(Invoices(context: context))
        registry.add(AssociateMoney(context.services, payouts: registry[Payouts.self]))
        registry.add(DispatchPromoCodes(services: context.services))
    }

    static func verificationRules() -> [any VerificationRule] { [OrderMoneyRule(), InvoiceRule(), PromoBudgetRule()] }

    static let requestSubjects = [
        RequestSubjectRule(.associateRepayment, named: "repayment", record: Transfer.self) { (id: TransferID, _) in
            LedgerKeys.transfer(id)
        },
        // A promo code is stored under its text, so it cannot be looked up by its id.
        RequestSubjectRule(deletable: .dispatchPromo) { (_: DispatchPromoID) in BillingKeys.promos },
    ]

    static let settings: [any AnySetting] = []
}

extension RequestSubject.Kind {
    static let associateRepayment = RequestSubject.Kind(232)
    static let dispatchPromo = RequestSubject.Kind(233)
}
