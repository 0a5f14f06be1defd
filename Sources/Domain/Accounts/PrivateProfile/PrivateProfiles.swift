package import DomainCore
import KVStore

/// Reads and replaces the caller's own ``PrivateProfile``.
package struct PrivateProfiles: Sendable {
    private let database: Database

    package init(_ services: Services) { database = services.database }

    package func profile(of actor: Actor) async throws -> PrivateProfile {
        try await database.snapshot().record(PrivateProfile.self, at: Self.key(actor.user))?.record ?? PrivateProfile()
    }

    /// Stores a profile with its life events in the order of their dates, and returns it.
    ///
    /// - Throws: ``DomainError`` (`invalid`, `not-found`), or a store error.
    package func replace(with draft: PrivateProfile, by actor: Actor) async throws -> PrivateProfile {
        try draft.validate()
        let events = draft.lifeEvents.sorted { $0.date < $1.date }
        let profile = PrivateProfile(postalAddress: draft.postalAddress, lifeEvents: events)
        let key = Self.key(actor.user)
        _ = try await database.transact { txn in
            // This read conflicts with a concurrent erasure.
            guard try await txn.userExists(actor.user) else { throw DomainError.notFound }
            if profile == PrivateProfile() { txn.delete(key) } else { txn.put(profile, at: key) }
        }
        return profile
    }

    @Sendable private static func key(_ user: UserID) -> DomainKey { Table.privateProfiles.rows(of: user) }

    static let table = TableDeclaration(
        .privateProfiles,
        "private-profiles",
        key: "user",
        value: .record(PrivateProfile.self),
        personalData: .deleted
    )

    static let personalData: [PersonalDataPart] = [.export("privateProfile", at: key, row), .delete(under: key)]

    @Sendable private static func row(_ profile: PrivateProfile) -> ExportValue {
        let address = profile.postalAddress?.parts.map { (name: $0.name, value: ExportValue($0.text)) }
        let events = profile.lifeEvents.map { event -> ExportValue in
            ["title": .text(event.title), "date": .text(event.date.description)]
        }
        return ["postalAddress": address.map(ExportValue.object) ?? .null, "lifeEvents": .list(events)]
    }
}

extension Table {
    fileprivate static let privateProfiles = Table.extended(100)
}
