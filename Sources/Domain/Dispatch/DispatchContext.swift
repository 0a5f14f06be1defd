package import DomainAccounts
package import DomainConfiguration
package import DomainCore

/// The dependencies that matching, orders and billing share. It can be built before any capability is registered.
package final class DispatchContext: Sendable {
    package let services: Services
    package let settings: ClusterSettings
    package let organizers: any Organizers
    package let secrets: any SecretMaker

    package init(_ registry: ServiceRegistry) {
        services = registry.services
        settings = registry[ClusterSettings.self]
        organizers = registry[(any Organizers).self]
        secrets = registry[(any SecretMaker).self]
    }
}
