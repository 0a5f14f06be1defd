internal import DomainAccounts
package import DomainCore
package import DomainNotifications

/// Money that enters or leaves the platform: card payments, top-ups, refunds, disputes and payouts.
package enum PaymentsCapability: NotificationProvider, PaymentPurposeProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let services = registry.services
        let (settings, organizers) = (registry[PaymentSettings.self], registry[(any Organizers).self])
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
        payments.ledger = LedgerIdentity(services, gateway: settings.gateway, secrets: registry[(any SecretMaker).self])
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
        payouts.isStrict = registry[SecurityPolicy.self].hasStrictStaffLogins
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
    ]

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
    /// Called while payments are registered: the provider's own services do not exist yet.
    static func paymentPurpose(in registry: ServiceRegistry) -> any PaymentPurpose
}

package struct PaymentSettings: Sendable {
    /// Nil if the cluster accepts no cards.
    package let gateway: (any PaymentGateway)?
    /// Charges top-ups if there is no `gateway`.
    let builtInGateway: any BuiltInGateway
    /// How long a request waits for the gateway before it reports the payment as processing.
    @Adjustable package var responseTimeout: Duration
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
