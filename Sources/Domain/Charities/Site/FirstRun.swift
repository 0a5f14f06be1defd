package import DomainAccounts
package import DomainConfiguration
package import DomainCore
package import DomainEvents
import GalaText
import KVStore

/// Turns a new site into the site of one charity. Any user who has the set-up link from an admin can do this. The link
/// works once, within a day, and only while its author is an admin.
///
/// One transaction uses up the link, creates the organization with its profile and first cause, and sets
/// `site.organization`.
package struct FirstRun: Sendable {
    package struct Link: Sendable {
        /// The link's path and query. The token is in the query, because paths are logged.
        package let path: String
        package let expiresAt: Instant
    }

    package struct Draft: Sendable {
        let name: String
        let details: OrganizationProfileDraft
        let currency: Currency
        let cause: EventDetails

        package init(name: String, profile: OrganizationProfileDraft, currency: Currency, cause: EventDetails) {
            self.name = name
            details = profile
            self.currency = currency
            self.cause = cause
        }
    }

    private let registry: ServiceRegistry
    private let configuration: ConfigurationStore
    private let operators: any OperatorDirectory

    private var services: Services { registry.services }
    private var secrets: any SecretMaker { registry[(any SecretMaker).self] }

    package init(_ registry: ServiceRegistry, configuration: ConfigurationStore, operators: any OperatorDirectory) {
        self.registry = registry
        self.configuration = configuration
        self.operators = operators
    }

    // MARK: The link

    /// Returns a new link, which replaces any earlier one. Requires an admin.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `site-already-set-up`), or ``TransactionError``.
    package func makeLink(_ actor: Actor) async throws -> Link {
        try actor.require(.admin)
        let token = secrets.random(16).hexadecimal
        return try await services.database.transact { txn in
            guard try await txn.siteOwners().current == nil else {
                throw DomainError(.conflict, "site-already-set-up", "The site already has a charity or an operator.")
            }
            let link = SetupLink(digest: digest(of: token), by: actor.user, at: try await txn.timeOfGrant())
            txn.put(link, at: SetupLink.key)
            return Link(path: "/setup?token=" + token, expiresAt: link.expiresAt)
        }.value
    }

    /// Checks a token, and returns the first cause if this user has already used it.
    ///
    /// - Throws: `setup-link-invalid`, or ``TransactionError``.
    package func outcome(of token: String, for user: UserID?) async throws -> Event? {
        let snapshot = try await services.database.snapshot()
        return try await outcome(of: link(token, at: snapshot.timestamp.instant, in: snapshot), for: user, in: snapshot)
    }

    private func outcome(of link: SetupLink, for user: UserID?, in view: some RecordView) async throws -> Event? {
        guard let id = link.cause else { return nil }
        guard let cause = try await view.event(id), cause.owner == user else { throw DomainError.setupLinkInvalid }
        return cause
    }

    private func link(_ token: String, at now: Instant, in view: some RecordView) async throws -> SetupLink {
        guard let link = try await view.record(SetupLink.self, at: SetupLink.key)?.record,
            link.digest == digest(of: token), now < link.expiresAt, try await isAdmin(link.author, in: view),
            try await !view.hasEnded(.setupLink, of: link.author, grantedAt: link.createdAt)
        else { throw DomainError.setupLinkInvalid }
        return link
    }

    private func isAdmin(_ user: UserID, in view: some RecordView) async throws -> Bool {
        try await view.effectiveSiteRoles(of: user, for: .standingGrant, operators: operators).contains(.admin)
    }

    private func digest(of token: String) -> [UInt8] { secrets.digest(Array(token.utf8), key: Array("setup".utf8)) }

    // MARK: Claiming the site

    /// Creates a charity with the caller as its owner, and makes it the site's charity. It is refused while another
    /// organizer has an open event, money or a payment in progress. Repeating the call changes nothing.
    ///
    /// - Returns: The first cause, which is listed.
    /// - Throws: ``DomainError`` (`setup-link-invalid`, `invalid`, `other-organizers`), or ``TransactionError``.
    package func finish(_ draft: Draft, token: String, _ actor: Actor) async throws -> Event {
        var errors = ValidationErrorCollector()
        errors.check("/name", draft.name, characters: 1...200)
        draft.cause.validate(&errors)
        try errors.finish()
        var profile = try draft.details.validated()
        profile.currency = draft.currency

        // Use one snapshot for both checks. Otherwise the second request of a double click could be refused because of
        // the cause that the first has created.
        let snapshot = try await services.database.snapshot()
        let known = try await link(token, at: snapshot.timestamp.instant, in: snapshot)
        let charity: OrganizationID = try await services.ids.mint()
        let id: EventID = try await services.ids.mint()
        if known.cause == nil { try await snapshot.requireNoOrganizer(besides: charity) }

        var cause = Events.Draft(
            owner: actor.user,
            organization: charity,
            currency: draft.currency,
            details: draft.cause
        )
        cause.details.timeZone = profile.timeZone
        cause.derivesSlug = true
        let committed = try await services.database.transact { txn -> Event in
            var link = try await link(token, at: txn.now(), in: txn)
            if let earlier = try await outcome(of: link, for: actor.user, in: txn) { return earlier }
            _ = try await Organizations(services).create(charity, name: draft.name, owner: actor.user, in: txn)
            _ = try await registry[OrganizationProfiles.self].save(validated: profile, of: charity, actor, in: txn)
            let author = ConfigurationAuthor(actor.user, comment: "First-run page")
            try await configuration.set(.siteOrganization, to: charity.description, by: author, in: txn)
            link.cause = id
            txn.put(link, at: SetupLink.key)
            return try await registry[Events.self].make(cause, id: id, in: txn)
        }
        await configuration.reload()
        return committed.value
    }
}

extension DomainError {
    package static let setupLinkInvalid = DomainError(
        .forbidden,
        "setup-link-invalid",
        "This set-up link is incomplete, has expired, was replaced or has been used."
    )
}
