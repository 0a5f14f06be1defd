package import APIKit
package import Domain
package import Hummingbird

/// The domain services that the API uses.
///
/// A class, because nearly every group of routes and pages holds it. As a struct it would be copied field by field, with
/// 100 KB of generated code for each holder.
public final class Platform: Sendable {
    package let services: Services
    /// Every domain service. Optional capabilities add their accessor in their own folder.
    package let registry: ServiceRegistry
    package let policy: SecurityPolicy
    package let wallets: Wallets
    package let topUps: TopUps
    package let events: Events
    package let donations: Donations
    package let payments: Payments
    package let refunds: Refunds
    package let payouts: Payouts
    let disputes: Disputes
    let callbackSecrets: [String]
    package let causes: Causes
    package let requests: Requests
    package let notifications: Notifications
    package let tickets: Tickets
    package let jobs: Jobs
    let effects: Effects
    package let configuration: ConfigurationStore
    /// Run it, or this node applies only the changes that it makes itself.
    package let configurationFollower: ConfigurationFollower
    /// The cluster's name, `cluster.id`.
    let cluster: String
    package let restoreGate: RestoreGate
    /// Run it as one of the process's services.
    package let backupMonitor: BackupMonitor
    /// The result of this node's latest ledger verification.
    package let verified = VerificationResult()
    let siteCache = SiteCache()
    /// The secrets accepted for signatures on inbound mail.
    let inboundSecrets: [String]
    /// The keys accepted for signatures on posts from social networks.
    let socialKeys: [[UInt8]]
    /// The platform's display name, which is also the sender name of its mail.
    package let name: String
    /// The platform's base URL, for links.
    package let site: String
    let letterheads: DocumentLetterheads
    /// The URL of the card entry page, or nil if the pages accept no cards.
    package let cardPage: String?
    /// The maintenance tasks. Run them as one of the process's services.
    public let maintenance: MaintenanceService
    /// The background job workers. Run them as one of the process's services.
    public let work: JobService
    /// Counts the requests that background work yields to.
    package let requestMetrics: RequestMetrics?

    /// Creates the services.
    ///
    /// - Parameters:
    ///   - gateway: Handles top-ups if there is no payment gateway.
    ///   - cards: The payment gateway, if any.
    ///   - organizers: Determines which users may act for organizations.
    ///   - settings: The notification settings.
    ///   - tickets: The ticket settings, such as hold durations.
    ///   - policy: The settings for protection against abuse.
    ///   - outside: The transport for outbound mail and HTTP requests.
    ///   - secrets: The source of random ids and keys.
    ///   - inboundSecrets: The secrets accepted for signatures on inbound mail.
    ///   - socialKeys: The keys accepted for signatures on posts from social networks.
    ///   - cluster: The cluster's name, `cluster.id`.
    ///   - holdsEffects: Whether to hold outbound mail and requests until an operator releases them.
    package init(
        _ services: Services,
        gateway: any BuiltInGateway,
        cards: CardSettings? = nil,
        organizers: any Organizers,
        settings: NotificationSettings = NotificationSettings(),
        tickets: TicketSettings = TicketSettings(),
        policy: SecurityPolicy = SecurityPolicy(),
        outside: any OutboundTransport,
        secrets: any SecretMaker = SystemSecrets(),
        inboundSecrets: [String] = [],
        socialKeys: [[UInt8]] = [],
        cluster: String = "",
        holdsEffects: Bool = false,
        requestMetrics: RequestMetrics? = nil
    ) {
        self.requestMetrics = requestMetrics
        self.services = services
        self.inboundSecrets = inboundSecrets
        self.socialKeys = socialKeys
        name = settings.sender.name.isEmpty ? "Gala" : settings.sender.name
        site = settings.siteURL
        letterheads = DocumentLetterheads(services.database, unnamed: name, site: site)
        cardPage = cards?.page
        callbackSecrets = cards?.callbackSecrets ?? []
        let mailPrinters = MailPrinters()
        registry = ServiceRegistry(
            services,
            organizers: organizers,
            secrets: secrets,
            outside: outside,
            bodies: JSONMessageBodies(),
            signer: OpenSSLTicketSigner(),
            notifications: settings,
            payments: PaymentSettings(
                gateway: cards?.gateway,
                builtInGateway: gateway,
                responseTimeout: cards?.answerTime ?? .seconds(3)
            ),
            tickets: tickets,
            policy: policy,
            printer: PDFReportPrinter(letterheads: letterheads),
            mailPrinting: mailPrinters.printing
        )
        self.policy = registry[SecurityPolicy.self]
        wallets = registry[Wallets.self]
        payments = registry[Payments.self]
        refunds = registry[Refunds.self]
        payouts = registry[Payouts.self]
        disputes = registry[Disputes.self]
        topUps = registry[TopUps.self]
        events = registry[Events.self]
        donations = registry[Donations.self]
        causes = registry[Causes.self]
        notifications = registry[Notifications.self]
        self.tickets = registry[Tickets.self]
        requests = Requests(services)
        let handlers = JobHandlers(registry.jobHandlers)
        self.cluster = cluster
        restoreGate = RestoreGate(ClusterRestore(services, cluster: cluster))
        backupMonitor = BackupMonitor(services, cluster: cluster)
        effects = Effects(services, cluster: cluster)
        configuration = ConfigurationStore(services, settings: registry[ClusterSettings.self], effects: effects)
        configurationFollower = ConfigurationFollower(services.database, settings: configuration.settings)
        jobs = Jobs(services, handlers, effects: effects)
        work = JobService(services, handlers, effects, holdsEffects: holdsEffects)
        maintenance = MaintenanceService(services, topUps: topUps)
        mailPrinters.attach(to: self)
    }

    /// Adds the ledger verification route, which is for operators.
    package func add(operators: some RouterMethods<APIContext>) {
        let timestamps = TimestampResolver(database: services.database)
        VerificationRoutes(verification: Verification(services.database), timestamps: timestamps, result: verified)
            .add(to: operators)
    }
}
