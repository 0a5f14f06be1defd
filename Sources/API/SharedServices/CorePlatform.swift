import APIRequestHandling

/// The domain services that the key-value service and the cluster's administration use.
package protocol CorePlatform: AnyObject, Sendable {
    var services: Services { get }
    var registry: ServiceRegistry { get }
    var jobs: Jobs { get }
    var effects: Effects { get }
    var incidents: Incidents { get }
    var configuration: ConfigurationStore { get }
    var configurationPoller: ConfigurationPoller { get }
    /// The cluster's name, `cluster.id`.
    var cluster: String { get }
    var siteHooks: any SiteHooks { get }
}

extension CorePlatform {
    package var apiKeys: APIKeys { APIKeys(services, secrets: SystemSecrets()) }
}
