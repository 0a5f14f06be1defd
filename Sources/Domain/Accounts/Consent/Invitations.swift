package import DomainCore
package import KVStore

/// A record that names a user who has not yet agreed to it. Until they do, the organization does not see their personal
/// details: see ``NamedUser``.
package struct Invitation: Hashable, Sendable {
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case membership
        /// An organization has engaged the user as an associate.
        case engagement
        case meeting
        case ticket
    }

    /// The id of the meeting or the ticket, or else of the organization.
    package let subject: UInt64
    package let organization: OrganizationID
    /// The name of the meeting or the event, or else of the organization.
    package let title: String

    package init(to subject: some Identifier, of organization: OrganizationID, title: String) {
        self.subject = subject.rawValue
        self.organization = organization
        self.title = title
    }
}

/// The invitations of one kind. Each is stored in the record that names the user.
package protocol InvitationSource: Sendable {
    /// Returns a user's open invitations. A page may be empty although more follow.
    func invitations(of user: UserID, _ page: PageRequest, in snapshot: Snapshot) async throws -> Page<Invitation>

    /// Accepts the caller's invitation. Accepting again changes nothing.
    ///
    /// - Throws: `not-found` unless the subject names the caller, or a store error.
    func accept(_ subject: UInt64, _ actor: Actor) async throws

    /// Does nothing unless the caller has an open invitation to the subject, so it is safe to repeat.
    func decline(_ subject: UInt64, _ actor: Actor) async throws
}

/// A capability in which an organization can name a user without asking them.
package protocol InvitationProvider: Capability {
    static var invitationKind: Invitation.Kind { get }

    static func invitationSource(_ registry: ServiceRegistry) -> any InvitationSource
}

/// Lists, accepts and declines the invitations of all capabilities.
package struct Invitations: Sendable {
    private let services: Services
    private let sources: [Invitation.Kind: any InvitationSource]

    package init(_ registry: ServiceRegistry) {
        services = registry.services
        let providers = registry.capabilities.compactMap { $0 as? any InvitationProvider.Type }
        sources = Dictionary(uniqueKeysWithValues: providers.map { ($0.invitationKind, $0.invitationSource(registry)) })
    }

    package typealias Entry = (kind: Invitation.Kind, invitation: Invitation)

    /// Lists a user's open invitations, by kind.
    package func list(of user: UserID, _ page: PageRequest) async throws -> Page<Entry> {
        let snapshot = try await services.database.snapshot()
        return try await ListCursor(pageSize: PageRequest.usualLimit) {
            try await entries(of: user, $0, snapshot)
        }.page(page)
    }

    /// Returns whether a user may have an open invitation. It examines one page of each kind, so it also returns true
    /// for a user with more records than that.
    package func mayExist(for user: UserID) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        for source in Invitation.Kind.allCases.compactMap({ sources[$0] }) {
            let page = try await source.invitations(of: user, PageRequest(limit: 50), in: snapshot)
            if !page.items.isEmpty || page.next != nil { return true }
        }
        return false
    }

    /// A cursor is the index of a kind, followed by the cursor of its source.
    private func entries(of user: UserID, _ page: PageRequest, _ snapshot: Snapshot) async throws -> Page<Entry> {
        let index = page.after?.first ?? 0
        let inner = Array(page.after?.dropFirst() ?? [])
        guard let kind = Invitation.Kind.allCases.filter(sources.keys.contains).dropFirst(Int(index)).first else {
            return Page(items: [], places: [], next: nil)
        }
        let request = PageRequest(limit: page.limit, after: inner.isEmpty ? nil : inner)
        let found = try await source(of: kind).invitations(of: user, request, in: snapshot)
        return Page(
            items: found.items.map { (kind, $0) },
            places: found.places.map { [index] + $0 },
            next: found.next.map { [index] + $0 } ?? [index + 1]
        )
    }

    package func source(of kind: Invitation.Kind) throws(DomainError) -> any InvitationSource {
        guard let source = sources[kind] else { throw .notFound }
        return source
    }
}

extension Page {
    /// Returns the invitations among a page's items.
    package func invitations(_ invitation: (Item) async throws -> Invitation?) async rethrows -> Page<Invitation> {
        var found: [(item: Invitation, place: [UInt8])] = []
        for (item, place) in zip(items, places) {
            if let open = try await invitation(item) { found.append((open, place)) }
        }
        return Page<Invitation>(items: found.map(\.item), places: found.map(\.place), next: next)
    }
}
