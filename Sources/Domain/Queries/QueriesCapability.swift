internal import DomainAccounts
package import DomainCore

/// The query language over an organization's data. It stores nothing.
package enum QueriesCapability: Capability {
    package static let tables: [any DeclaredTables] = []

    package static func register(in registry: inout ServiceRegistry) {
        registry.add(Queries(registry.services, organizers: registry[(any Organizers).self]))
    }
}

extension QueriesCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = []
}
