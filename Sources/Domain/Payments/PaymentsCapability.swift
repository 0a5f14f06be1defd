import DomainAccounts
package import DomainCore
package import DomainNotifications

/// Money that enters or leaves the platform: card payments, top-ups, refunds, disputes and payouts. The *gateway* is
/// the payment provider, such as Stripe. Every movement of money is a transfer in the ``Ledger``.
///
///     card ── Payment ──▶ event, wallet or associate ── Payout ──▶ the recipient's bank
///     card ◀── Refund or Dispute ──┘
///     the gateway's balance ── GatewayPayout ──▶ the platform's bank
///
/// - A ``Payment`` charges a card for a *purpose*: a top-up, a donation, a reservation or an order. The capability that
///   owns the purpose supplies its writes through ``PaymentPurpose``.
/// - A ``TopUp`` adds money to a wallet, through a payment or, if no gateway is configured, through ``BuiltInGateway``.
/// - A ``Refund`` returns money to the payer. A ``Dispute`` is a chargeback that the payer's bank has made.
/// - A ``Payout`` sends money to an organizer or an associate, after an administrator has approved it.
/// - A ``GatewayPayout`` is the gateway's own transfer to the platform's bank. Gala only records it.
/// - A ``Debt`` is a balance below zero, for example after a chargeback of money that was already paid out.
/// - A ``Fund`` is one of an event's two balances: gifts or sales.
///
/// The gateway is never called inside a transaction. A payment or card refund is committed first, together with its
/// pending transfers and a job. The gateway is called next, and a later commit records its decision. The job repeats
/// these steps after a crash, and a charge that may have been made is never declined for lack of a response.
///
/// Requests, callbacks, jobs and ``Reconciliation`` may all report the same gateway object, in any order and on any
/// node. Each object is booked once. A charge that matches no payment is rebuilt from its ``ChargeMemo``, or is booked
/// to the `suspense` account for an administrator to decide.
///
/// An error of the gateway counts as "nothing happened" only if that is certain. An error about a reused idempotency
/// key, and most error pages that are not Stripe's, leave the outcome unknown. A refund never gets a new idempotency
/// key after a server error, because Stripe may still complete the first request.
///
/// A refund in Gala, a refund in the gateway's dashboard and a chargeback can return the same money. Each is booked
/// when it arrives, and the payment stores the difference between what its events have paid back and what the payer has
/// received. A refund that another return has overtaken is not undone, because its tickets may have been resold.
package enum PaymentsCapability: NotificationProvider, PaymentPurposeProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let services = registry.services
        let settings = registry[PaymentSettings.self]
        let organizers = registry[(any Organizers).self]
        let providers = registry.capabilities.compactMap { $0 as? any PaymentPurposeProvider.Type }
        var payments = Payments(
            services,
            gateway: settings.gateway,
            purposes: providers.map { $0.paymentPurpose(in: registry) },
            limits: settings.limits
        )
        payments.incidents = registry[Notifications.self].incidents
        payments.$answerTime = settings.$responseTimeout
        payments.$recipientsBearFees = settings.$recipientsBearFees
        payments.ledger = registry[LedgerIdentity.self]
        payments.cardTesting = CardTesting(
            services,
            policy: registry[SecurityPolicy.self],
            mode: payments.ledger.gatewayMode
        )
        let refunds = Refunds(services, payments: payments, organizers: organizers)
        registry.add(payments, jobHandlers: payments.handlers)
        registry.add(refunds, jobHandlers: refunds.handlers)
        var payouts = Payouts(services, organizers: organizers, capabilities: registry.capabilities)
        payouts.ledger = payments.ledger
        payouts.policy = registry[SecurityPolicy.self]
        registry.add(payouts, jobHandlers: payouts.handlers)
        registry.add(Disputes(services, payments: payments))
        let disputes = registry[Disputes.self]
        let keepers = registry.capabilities.compactMap { $0 as? any AccountKeeper.Type }
        registry.add(
            Reconciliation(services, payments: payments, refunds: refunds, disputes: disputes, keepers: keepers)
        )
        registry.add(TopUps(services, gateway: settings.builtInGateway, payments: payments, limits: settings.limits))
    }

    package static func paymentPurpose(in registry: ServiceRegistry) -> any PaymentPurpose {
        TopUpPurpose(registry.services)
    }

    package static func verificationRules() -> [any VerificationRule] {
        [
            TopUpSums(), PaymentSums(), ReconciliationRule(), DebtSums(), FeeSums(), GatewayPayoutRule(),
            OrderMovementRule(),
        ]
    }

    package static let backfillScans = [
        GatewayPayout.backfillScan, ReconciliationProgress.beginScan, OrderMovement.feeScan,
        RefundLiabilities.backfillScan,
    ]

    /// For verification: the record that each kind of idempotent request refers to. If a top-up or a payment exists for
    /// a refused request, it must be declined.
    package static let requestSubjects = [
        RequestSubjectRule(.topUp, named: "top-up", record: TopUp.self, at: WalletKeys.topUp) {
            $0.status == .declined
        },
        RequestSubjectRule(.payment, named: "payment", record: Payment.self, at: PaymentKeys.payment) {
            $0.status == .declined
        },
        RequestSubjectRule(.refund, named: "refund", record: PayerOf.self) { id, _ in RefundKeys.payer(of: id) },
        RequestSubjectRule(.payout, named: "payout", record: PayoutIndexEntry.self) { id, _ in PayoutKeys.event(of: id)
        },
        RequestSubjectRule(.debtSettlement, named: "settlement", record: DebtSettlement.self) { id, _ in
            DebtKeys.settlement(id)
        },
    ]

    package static let templates =
        [Notices.paymentDeclined, Notices.refund, Notices.paymentDisputed] + Notices.ofBooks + Notices.ofEarnings

    package static func notificationHandlers(_ notifier: Notifier) -> [JobHandler] {
        [
            PaymentDeclined.handler(notifier), RefundBegun.handler(notifier), RefundRedirected.handler(notifier),
            AssociatePayoutChanged.handler(notifier), AssociateDebtSettled.handler(notifier),
        ]
    }
}

extension RequestSubject.Kind {
    static let payout = RequestSubject.Kind(8)
}

/// A capability that accepts card payments.
package protocol PaymentPurposeProvider: Capability {
    /// Returns the capability's purpose. This is called while ``PaymentsCapability`` registers its services, so the
    /// provider's own services do not exist yet.
    static func paymentPurpose(in registry: ServiceRegistry) -> any PaymentPurpose
}

package struct PaymentSettings: Sendable {
    /// The payment gateway, or nil if the cluster accepts no cards.
    package let gateway: (any PaymentGateway)?
    /// Charges top-ups if there is no `gateway`.
    let builtInGateway: any BuiltInGateway
    /// How long a request waits for the gateway before it reports the payment as processing.
    @Adjustable package var responseTimeout: Duration
    /// Whether events bear the gateway's fees for new gifts and ticket sales. Otherwise the platform bears them.
    @Adjustable package var recipientsBearFees = false
    package let limits: TopUpLimits

    package init(
        gateway: (any PaymentGateway)?,
        builtInGateway: any BuiltInGateway,
        responseTimeout: Duration = .seconds(3),
        limits: TopUpLimits = .usual
    ) {
        self.gateway = gateway
        self.builtInGateway = builtInGateway
        self.responseTimeout = responseTimeout
        self.limits = limits
    }
}
