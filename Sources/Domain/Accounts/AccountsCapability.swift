package import DomainCore

/// Users, sessions and organizations.
package enum AccountsCapability: Capability {
    package static func register(in registry: inout ServiceRegistry) {
        registry.add(Organizations(registry.services))
    }

    package static func verificationRules() -> [any VerificationRule] {
        [AddressRule(), UserBlockRule(), ErasureRule(), StorageUsageRule()]
    }

    package static let requestSubjects = [
        RequestSubjectRule(.user, named: "user", record: User.self) { id, _ in .user(id) },
        RequestSubjectRule(.organization, named: "organization", record: Organization.self) { id, _ in
            .organization(id)
        },
    ]
}

extension RequestSubject.Kind {
    package static let user = RequestSubject.Kind(4)
    package static let organization = RequestSubject.Kind(5)
}
