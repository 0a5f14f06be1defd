package import DomainAccounts
public import DomainCore

/// The notifications capability: the services that the API calls, and the job handlers.
public struct Notifications: Sendable {
    /// Users' notifications and preferences.
    public let inbox: Inbox
    /// The webhooks of organizations.
    public let webhooks: Webhooks
    /// The delivery log, for administrators.
    public let deliveries: Deliveries
    /// Bounce processing.
    public let bounces: Bounces
    /// The job handlers of this capability.
    public let handlers: [JobHandler]
    package let links: AccountLinks
    package let phones: AccountPhones
    package let webPush: PushSubscriptions
    /// Whether a mail server is configured.
    package let hasMail: Bool
    package let mailDiagnostics: MailDiagnostics
    package let incidents: Incidents

    package init(
        _ services: Services,
        _ settings: NotificationSettings,
        organizers: any Organizers,
        secrets: any SecretMaker,
        outside: any OutboundTransport,
        encoder: MessageEncoder,
        capabilities: [any Capability.Type],
        printing: MailPrinting = MailPrinting(),
        isTestMode: @escaping @Sendable () async -> Bool = { false }
    ) {
        hasMail = settings.hasMail
        incidents = Incidents(services)
        mailDiagnostics = MailDiagnostics(services: services, settings: settings, outside: outside)
        let templates = TemplateCatalog(capabilities)
        inbox = Inbox(services, settings, secrets: secrets, templates: templates)
        webhooks = Webhooks(services, settings, organizers: organizers, secrets: secrets, encoder: encoder)
        deliveries = Deliveries(services)
        links = AccountLinks(services, settings, secrets: secrets)
        phones = AccountPhones(services, settings, secrets: secrets)
        webPush = PushSubscriptions(services, settings, secrets: secrets, outside: outside)
        bounces = Bounces(services, settings, secrets: secrets, templates: templates)
        let notifier = Notifier(settings: settings)
        let sending = DeliveryService(
            services: services,
            settings: settings,
            outside: outside,
            secrets: secrets,
            encoder: encoder,
            templates: templates,
            printing: printing,
            testModeNote: TestModeNote(isTestMode: isTestMode),
            organizers: organizers,
            providers: ProviderMonitor(services, settings, incidents)
        )
        let providers = capabilities.compactMap { $0 as? any NotificationProvider.Type }
        handlers =
            [
                UserSignedUp.handler(notifier), PasswordWasChanged.handler(notifier), PasswordResetRequested.handler(),
                PasswordResetGranted.handler(notifier, secrets, services.database), PasswordResetCleanup.handler(),
                WebhookDispatch.handler(encoder.webhooks), WebhookDisabled.handler(),
                WebhookDisabledNotification.handler(notifier),
                RoleChanged.handler(), OwnersFanOut.handler(), MembersFanOut.handler(), IncidentRaised.handler(),
                OwnerNotification.handler(notifier, templates),
                MailAdmitter(notifier: notifier, templates: templates).handler, MailNotQueued.handler(templates),
            ] + notifier.accountSecurityHandlers
            + providers.flatMap { $0.notificationHandlers(notifier, among: capabilities) }
            + sending.handlers
    }
}
