package import DomainAccounts
public import DomainCore

/// The notifications capability: the services that the API calls, and the job handlers.
public struct Notifications: Sendable {
    private struct Parts {
        let inbox: Inbox
        let webhooks: Webhooks
        let deliveries: Deliveries
        let bounces: Bounces
        let handlers: [JobHandler]
        let links: AccountLinks
        let phones: AccountPhones
        let webPush: PushSubscriptions
        let hasMail: Bool
        let mailDiagnostics: MailDiagnostics
        let incidents: Incidents
    }

    /// Users' notifications and preferences.
    public var inbox: Inbox { parts.inbox }
    /// The webhooks of organizations.
    public var webhooks: Webhooks { parts.webhooks }
    /// The delivery log, for administrators.
    public var deliveries: Deliveries { parts.deliveries }
    /// Bounce processing.
    public var bounces: Bounces { parts.bounces }
    /// The job handlers of this capability.
    public var handlers: [JobHandler] { parts.handlers }
    package var links: AccountLinks { parts.links }
    package var phones: AccountPhones { parts.phones }
    package var webPush: PushSubscriptions { parts.webPush }
    /// Whether a mail server is configured.
    package var hasMail: Bool { parts.hasMail }
    package var mailDiagnostics: MailDiagnostics { parts.mailDiagnostics }
    package var incidents: Incidents { parts.incidents }
    @Boxed private var parts: Parts

    package init(
        _ services: Services,
        _ settings: NotificationSettings,
        organizers: any Organizers,
        secrets: any SecretMaker,
        outside: any OutboundTransport,
        encoder: MessageEncoder,
        capabilities: [any Capability.Type],
        printing: MailPrinting = MailPrinting(),
        policy: SecurityPolicy = SecurityPolicy(),
        isTestMode: @escaping @Sendable () async -> Bool = { false }
    ) {
        let incidents = Incidents(services)
        let mailDiagnostics = MailDiagnostics(services: services, settings: settings, outside: outside)
        let templates = TemplateCatalog(capabilities)
        let inbox = Inbox(services, settings, secrets: secrets, templates: templates)
        let webhooks = Webhooks(services, settings, organizers: organizers, secrets: secrets, encoder: encoder)
        let deliveries = Deliveries(services)
        let links = AccountLinks(services, settings, secrets: secrets)
        let phones = AccountPhones(services, settings, secrets: secrets)
        let webPush = PushSubscriptions(services, settings, secrets: secrets, outside: outside)
        let bounces = Bounces(services, settings, secrets: secrets, templates: templates)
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
            policy: policy,
            providers: ProviderMonitor(services, settings, incidents)
        )
        let providers = capabilities.compactMap { $0 as? any NotificationProvider.Type }
        let handlers =
            [
                UserSignedUp.handler(notifier), PasswordWasChanged.handler(notifier), PasswordResetRequested.handler(),
                PasswordResetGranted.handler(notifier, secrets), PasswordResetCleanup.handler(),
                WebhookDispatch.handler(encoder.webhooks), WebhookDisabled.handler(),
                WebhookDisabledNotification.handler(notifier),
                SecurityChange.handler(),
                RoleChanged.handler(), OwnersFanOut.handler(), MembersFanOut.handler(), IncidentRaised.handler(),
                OwnerNotification.handler(notifier, templates),
                MailAdmitter(notifier: notifier, templates: templates).handler, MailNotQueued.handler(templates),
            ] + notifier.accountSecurityHandlers
            + providers.flatMap { $0.notificationHandlers(notifier, among: capabilities) }
            + sending.handlers
        let parts = Parts(
            inbox: inbox,
            webhooks: webhooks,
            deliveries: deliveries,
            bounces: bounces,
            handlers: handlers,
            links: links,
            phones: phones,
            webPush: webPush,
            hasMail: settings.hasMail,
            mailDiagnostics: mailDiagnostics,
            incidents: incidents
        )
        _parts = Boxed(wrappedValue: parts)
    }
}
