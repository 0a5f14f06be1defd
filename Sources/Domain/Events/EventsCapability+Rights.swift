package import DomainAccounts
package import DomainCore

extension EventsCapability: RightsProvider {
    package static let grants = [
        Grant("public-events", endsWith: [.hiding]),
        Grant("exported-events", endsWith: [.removal]),
    ]

    package static let unconditionalJobs: [JobKind] = [OrganizerNews.kind]

    package static func rightsSweeps(_ registry: ServiceRegistry) -> [RightsSweep] {
        [registry[Events.self].hidingSweep]
    }
}
