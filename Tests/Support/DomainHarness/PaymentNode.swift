package import Domain
package import KVStore
package import PaymentSandbox

/// The services of one node, including card payments.
package struct PaymentNode: Sendable {
    package static let currency = MoneyNode.currency

    package let database: Database
    package let registry: ServiceRegistry
    package let events: Events
    package let payments: Payments
    package let donations: Donations
    package let topUps: TopUps
    package let refunds: Refunds
    package let disputes: Disputes
    package let tickets: Tickets
    package let wallets: Wallets
    package let workers: JobWorkers
    package let jobs: Jobs
    package let configuration: ConfigurationStore
    package let configurationPoller: ConfigurationPoller
    private let books: LedgerBooks

    /// - Parameters:
    ///   - gateway: This node's gateway client.
    ///   - tickets: The durations of holds.
    ///   - outside: If given, the node has real organizations, distinct secrets and mail.
    ///   - notifications: The settings without `outside`.
    ///   - sleep: Sleeps on the node's clock.
    package init(
        _ backend: any TransactionBackend,
        _ ids: any IdentifierSource,
        gateway: any PaymentGateway,
        tickets: TicketSettings = TicketSettings(),
        outside: SimulatedOutbound? = nil,
        notifications: NotificationSettings = NotificationSettings(),
        limits: TopUpLimits = MoneyNode.limits,
        pacer: BackgroundPacer? = nil,
        sleep: @escaping @Sendable (Duration) async throws -> Void
    ) {
        database = Database(backend)
        var services = Services(database: database, ids: ids)
        services.pacer = pacer
        registry = ServiceRegistry(
            services,
            organizers: outside == nil ? NoOrganizers() : Organizations(services),
            secrets: outside ?? NoSecrets(),
            outside: outside ?? AcceptingTransport(),
            bodies: NoBodies(),
            signer: PlainSigner(),
            notifications: outside?.settings ?? notifications,
            payments: PaymentSettings(gateway: gateway, builtInGateway: SandboxGateway(), limits: limits),
            tickets: tickets
        )
        registry.configureOpenPlatform()
        // The workloads' users are unconfirmed, and their models expect each mail and file on the same day.
        for quota in [Setting.unconfirmedMailQuota, .unconfirmedStorageQuota, .mailsPerRecipient] {
            registry[ClusterSettings.self].set(quota, to: 1_000_000)
        }
        events = registry[Events.self]
        payments = registry[Payments.self]
        donations = registry[Donations.self]
        topUps = registry[TopUps.self]
        refunds = registry[Refunds.self]
        disputes = registry[Disputes.self]
        wallets = registry[Wallets.self]
        self.tickets = registry[Tickets.self]
        let handlers = JobHandlers(registry.jobHandlers)
        let effects = Effects(services, cluster: "harness")
        workers = JobWorkers(services, handlers, .init(sleep: sleep), effects: effects)
        jobs = Jobs(services, handlers, effects: effects)
        configuration = ConfigurationStore(services, settings: registry[ClusterSettings.self], effects: effects)
        configurationPoller = ConfigurationPoller(database, settings: configuration.settings)
        books = LedgerBooks(services)
    }

    /// Handles a gateway callback.
    package func take(_ event: SandboxEvent) async throws {
        switch event.object {
        case .intent(let intent):
            let payment = intent.metadata["payment"].flatMap { PaymentID($0) }
            try await payments.heard(ofIntent: intent.id, payment: payment)
        case .refund(let refund): try await refunds.heard(ofRefund: refund.id)
        case .dispute(let dispute): try await disputes.heard(ofDispute: dispute.id)
        case .session(let session):
            guard let payment = session.parameters.metadata["payment"].flatMap({ PaymentID($0) }) else { return }
            try await payments.heard(ofSession: session.id, payment: payment)
        case .payout: break
        }
    }

    /// The total balance of the platform's accounts of one kind.
    package func platformBalance(_ account: LedgerAccount.Platform) async throws -> Int64 {
        try await books.balances().balances.filter { $0.account == account }.reduce(0) { $0 + $1.money.amount }
    }
}
