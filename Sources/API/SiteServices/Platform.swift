package import APIRequestHandling

/// The services of the site on one node: the way from routes and pages into the domain layer.
///
/// A node builds one platform at startup. It registers all capabilities in a `ServiceRegistry`, together with the
/// adapters that the domain layer does not contain, such as the payment gateway, the outbound transport and the PDF
/// printer. Each group of routes or pages then receives the platform: see ``PlatformRouteGroup``.
///
/// Common services are stored properties, so a request needs no lookup for them. The others are in ``registry``, and
/// their features add accessors in extensions. The routes of the key-value service and the cluster see only the part
/// that `CorePlatform` declares, so they do not depend on the site's capabilities.
///
/// It is a class because nearly every group of routes and pages holds it. As a struct it would be copied field by
/// field, with 100 KB of generated code for each holder.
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
    package let disputes: Disputes
    package let callbackSecrets: [String]
    package let causes: Causes
    package let requests: Requests
    package let notifications: Notifications
    package let tickets: Tickets
    package let jobs: Jobs
    package let effects: Effects
    package let configuration: ConfigurationStore
    /// Polls the cluster's settings. Unless it is run, this node applies only the changes that it makes itself.
    package let configurationPoller: ConfigurationPoller
    /// The cluster's name, `cluster.id`.
    package let cluster: String
    let siteCache = SiteCache()
    /// The secrets accepted for signatures on inbound emails.
    package let inboundSecrets: [String]
    /// The keys accepted for signatures on posts from social networks.
    package let socialKeys: [[UInt8]]
    /// The platform's display name, which is also the sender name of its emails.
    package let name: String
    /// The platform's base URL, for links.
    package let site: String
    package let letterheads: DocumentLetterheads
    /// The URL of the card entry page. If it is nil, the pages use the gateway's hosted checkout, if there is a
    /// gateway.
    package let cardPage: String?
    /// See ``CardSettings/otherMethods``. Nil without a gateway, or if there is a ``cardPage``.
    package let otherMethods: (@Sendable (Currency) -> [GatewayMethod])?
    /// Counts the requests that background work yields to.
    package let requestMetrics: RequestMetrics?

    /// Takes the common services from the registry.
    package init(
        _ registry: ServiceRegistry,
        name: String,
        site: String,
        cards: CardSettings?,
        inboundSecrets: [String],
        socialKeys: [[UInt8]],
        cluster: String,
        requestMetrics: RequestMetrics?
    ) {
        self.registry = registry
        self.name = name
        self.site = site
        self.inboundSecrets = inboundSecrets
        self.socialKeys = socialKeys
        self.cluster = cluster
        self.requestMetrics = requestMetrics
        cardPage = cards?.page
        otherMethods = cardPage == nil ? cards?.otherMethods : nil
        callbackSecrets = cards?.callbackSecrets ?? []
        services = registry.services
        letterheads = registry[DocumentLetterheads.self]
        policy = registry[SecurityPolicy.self]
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
        tickets = registry[Tickets.self]
        effects = registry[Effects.self]
        jobs = registry[Jobs.self]
        requests = Requests(services)
        configuration = ConfigurationStore(services, settings: registry[ClusterSettings.self], effects: effects)
        configurationPoller = ConfigurationPoller(services.database, settings: configuration.settings)
    }
}
