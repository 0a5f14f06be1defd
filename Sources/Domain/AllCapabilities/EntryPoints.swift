public import DomainAccounts
public import DomainCore
import DomainDonations
import DomainEvents
public import DomainNotifications
public import KVStore

// The public entry points of services that call into higher capabilities. Only this target knows all of them.

extension Accounts {
    public init(_ services: Services, secrets: any SecretMaker) {
        self.init(services, secrets: secrets, capabilities: Capabilities.all)
    }
}

extension Events {
    public init(_ services: Services, organizers: any Organizers) {
        self.init(services, organizers: organizers, capabilities: Capabilities.all)
    }
}

extension DonationPurpose {
    public init(_ services: Services) { self.init(services, capabilities: Capabilities.all) }
}

extension Verification {
    public init(_ database: Database) { self.init(database, capabilities: Capabilities.all) }
}

extension RequestGarbageCollector {
    public init(_ database: Database) { self.init(database, migrateOutbox: OutboxEntry.migrateToJobs) }
}

extension Notifications {
    /// - Parameters:
    ///   - organizers: Decides which users may manage an organization's webhooks.
    ///   - outside: Sends email and HTTP requests.
    ///   - bodies: Encodes the bodies of those requests.
    package init(
        _ services: Services,
        _ settings: NotificationSettings,
        organizers: any Organizers,
        secrets: any SecretMaker,
        outside: any OutboundTransport,
        bodies: any MessageBodies
    ) {
        self.init(
            services,
            settings,
            organizers: organizers,
            secrets: secrets,
            outside: outside,
            encoder: MessageEncoder(bodies),
            capabilities: Capabilities.all
        )
    }
}

extension Inbox {
    public init(_ services: Services, _ settings: NotificationSettings, secrets: any SecretMaker) {
        self.init(services, settings, secrets: secrets, templates: Self.allTemplates)
    }

    /// Renders a notification as unread. Returns nil if it is not shown in the inbox.
    public static func item(_ notification: Notification, _ language: Language) -> Item? {
        item(notification, language, templates: allTemplates)
    }

    private static let allTemplates = TemplateCatalog(Capabilities.all)
}

extension Webhooks {
    package init(
        _ services: Services,
        _ settings: NotificationSettings,
        organizers: any Organizers,
        secrets: any SecretMaker,
        bodies: any MessageBodies
    ) {
        self.init(services, settings, organizers: organizers, secrets: secrets, encoder: MessageEncoder(bodies))
    }
}
