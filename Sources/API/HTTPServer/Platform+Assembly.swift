import Domain
import Hummingbird
package import KVService

extension Platform {
    /// Creates the services.
    ///
    /// - Parameters:
    ///   - gateway: Handles top-ups if there is no payment gateway.
    ///   - cards: The payment gateway, if any.
    ///   - organizers: Determines which users may act for organizations.
    ///   - settings: The notification settings.
    ///   - tickets: The ticket settings, such as hold durations.
    ///   - policy: The settings for protection against abuse.
    ///   - outside: The transport for outbound emails and HTTP requests.
    ///   - secrets: The source of random ids and keys.
    ///   - inboundSecrets: The secrets accepted for signatures on inbound emails.
    ///   - socialKeys: The keys accepted for signatures on posts from social networks.
    ///   - cluster: The cluster's name, `cluster.id`.
    ///   - holdsEffects: Whether to hold outbound emails and requests until an operator releases them.
    package convenience init(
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
        requestMetrics: RequestMetrics? = nil,
        namespaces: NamespaceService.Options = NamespaceService.Options()
    ) {
        var settings = settings
        settings.receivesMail = !inboundSecrets.isEmpty
        let name = settings.sender.name.isEmpty ? "Gala" : settings.sender.name
        let letterheads = DocumentLetterheads(services.database, unnamed: name, site: settings.siteURL)
        let mailPrinters = MailPrinters()
        var registry = ServiceRegistry(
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
        let handlers = JobHandlers(registry.jobHandlers)
        let effects = Effects(services, cluster: cluster)
        registry.add(letterheads)
        registry.add(effects)
        registry.add(Jobs(services, handlers, effects: effects))
        registry.add(JobService(services, handlers, effects, holdsEffects: holdsEffects))
        registry.add(MaintenanceService(services, tasks: Maintenance.tasks(services, topUps: registry[TopUps.self])))
        let backfills = Backfills(services.database, capabilities: Capabilities.all)
        registry.add(RestoreGate(ClusterRestore(services, cluster: cluster), backfills: backfills))
        registry.add(BackupMonitor(services, cluster: cluster, jobs: registry[JobService.self]))
        registry.add(VerificationResult())
        registry.add(UnlistedProxies { services.now })
        registry.add(NamespaceService(services.database, options: namespaces) { try await Task.sleep(for: $0) })
        self.init(
            registry,
            name: name,
            site: settings.siteURL,
            cards: cards,
            inboundSecrets: inboundSecrets,
            socialKeys: socialKeys,
            cluster: cluster,
            requestMetrics: requestMetrics
        )
        mailPrinters.attach(to: self)
    }

    /// Adds the ledger verification route, which is for admins, including operator accounts.
    func add(operators: RouteScope) {
        let timestamps = TimestampResolver(database: services.database)
        VerificationRoutes(
            verification: Verification(services.database),
            timestamps: timestamps,
            result: verified,
            backups: backupMonitor
        )
        .add(to: operators)
    }
}
