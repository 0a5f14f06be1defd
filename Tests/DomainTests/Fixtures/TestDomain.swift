import DomainHarness
import KVStore
import ModelStore

@testable import Domain
@testable import DomainAccounts
@testable import DomainCore
@testable import DomainDonations
@testable import DomainEvents
@testable import DomainLedger
@testable import DomainNotifications
@testable import DomainPayments

/// The base of the domain's fixtures: accounts, wallets, donations and notifications on a model store, with job workers
/// and a fake outbound transport.
final class TestDomain: DomainFixture {
    let model: ModelBackend
    let services: Services
    let secrets = SeededSecrets()
    let outside = TestTransport()
    let wallets: Wallets
    let topUps: TopUps
    let events: Events
    let donations: Donations
    let causes: Causes
    let settings: NotificationSettings
    let notifications: Notifications
    let handlers: JobHandlers
    let workers: JobWorkers

    static let usd = Currency("USD") ?? { preconditionFailure("the dollar is a currency") }()
    static let jpy = Currency("JPY") ?? { preconditionFailure("the yen is a currency") }()
    static let organizer = UserID(90)
    static let donor = UserID(7)
    static let linkKey = [UInt8](repeating: 7, count: 32)
    static let allChannels = NotificationSettings(
        siteURL: "https://gala.example.org",
        hasMail: true,
        sms: .init(url: "http://127.0.0.1/sms", key: [1]),
        push: .init(url: "http://127.0.0.1/push", key: [2]),
        linkKeys: [linkKey]
    )

    /// - Parameters:
    ///   - node: The backend of a node that may crash; nil to use the model directly.
    ///   - capabilities: The capabilities whose notifications are sent.
    ///   - more: Job handlers besides those of notifications.
    ///   - cluster: The cluster name for the effects setting; nil to ignore the setting.
    init(
        _ model: ModelBackend = ModelBackend(),
        at node: CrashableNode? = nil,
        gateway: any BuiltInGateway = SandboxGateway(),
        limits: TopUpLimits = .usual,
        settings: NotificationSettings = TestDomain.allChannels,
        capabilities: [any Capability.Type] = Capabilities.all,
        more: [JobHandler] = [],
        cluster: String? = nil,
        holdsEffects: Bool = false
    ) {
        let services = Services(database: node.map { Database($0) } ?? Database(model), ids: CountingIDs())
        self.model = model
        self.services = services
        self.settings = settings
        wallets = Wallets(services)
        topUps = TopUps(services, gateway: gateway, limits: limits)
        events = Events(services, organizers: OneOrganizer())
        donations = Donations(services)
        causes = Causes(services, organizers: OneOrganizer())
        notifications = Notifications(
            services,
            settings,
            organizers: Organizations(services),
            secrets: SeededSecrets(),
            outside: outside,
            encoder: MessageEncoder(TestBodies()),
            capabilities: capabilities
        )
        handlers = JobHandlers(notifications.handlers + more)
        workers = JobWorkers(
            services,
            handlers,
            .init(sleep: { _ in if node?.isDead == true { throw CancellationError() } }),
            effects: cluster.map { Effects(services, cluster: $0) },
            holdsEffects: holdsEffects
        )
    }

    /// User 90 organizes for organization 5. There are no other organizers.
    struct OneOrganizer: Organizers {
        func mayOrganize(
            _ user: UserID,
            for organization: OrganizationID,
            in view: some RecordView
        ) async throws(TransactionError) -> Bool { user == organizer && organization == OrganizationID(5) }
    }

    static func key(
        _ key: String,
        _ caller: UserID = donor,
        body: UInt8 = 0,
        route: String = "POST /v1/x"
    ) -> RequestKey {
        RequestKey(caller: caller, route: route, key: key, fingerprint: [body])
    }

    // MARK: Accounts

    var accounts: Accounts { Accounts(services, secrets: secrets) }
    var organizations: Organizations { Organizations(services) }

    /// Signs up a user.
    func user(_ name: String, roles: Roles = .donor) async throws -> Stored<User> {
        guard let username = Username(name) else { throw RecordError("\(name) is no user name") }
        let profile = Profile(name: name, email: "\(name)@example.org")
        return try await accounts.signUp(
            .init(username: username, passwordHash: "hash of \(name)", profile: profile, roles: roles)
        )
    }

    func find(_ name: String) async throws -> Stored<User>? {
        guard let username = Username(name) else { return nil }
        return try await accounts.user(named: username)
    }

    /// Creates an organization that `actor` owns.
    func organization(_ name: String, _ actor: Actor) async throws -> Stored<Organization> {
        var made: OrganizationID?
        let answer = { (organization: Organization) in
            made = organization.id
            return RecordedResponse(status: 201, content: [])
        }
        _ = try await organizations.create(name: name, actor, once: nil, answer: answer)
        guard let made else { throw DomainError.notFound }
        return try await organizations.organization(made, actor)
    }

    /// Opens a session for an existing user.
    func session(_ name: String) async throws -> Accounts.SessionGrant {
        guard let username = Username(name), let candidate = try await accounts.loginCandidate(named: username) else {
            throw DomainError.notFound
        }
        return try await accounts.openSession(candidate)
    }

    // MARK: Money

    /// Creates an event that accepts donations.
    func cause(
        _ currency: Currency = usd,
        by owner: UserID = organizer,
        organization: OrganizationID? = nil
    ) async throws -> EventID {
        let draft = Events.Draft(
            owner: owner,
            organization: organization,
            currency: currency,
            details: EventDetails(name: "A well for the village")
        )
        let made = try await events.make(draft, once: nil) { event in
            RecordedResponse(status: 201, content: Array(event.id.description.utf8))
        }
        guard case .answered(let answer) = made.conclusion,
            let id = EventID(String(decoding: answer.content, as: UTF8.self))
        else { throw DomainError.notFound }
        return id
    }

    @discardableResult
    func take(
        _ amount: Int64,
        _ currency: Currency = usd,
        from source: String = "tok_ok",
        by user: UserID = donor,
        key: String
    ) async throws -> IdempotentResult {
        let key = Self.key(key, user, route: "POST /v1/wallet/top-ups")
        return try await topUps.take(Money(amount, currency), from: source, once: key) { topUp in
            RecordedResponse(
                status: topUp.status == .succeeded ? 201 : 202,
                content: Array(topUp.id.description.utf8)
            )
        }
    }

    @discardableResult
    func give(
        _ allocations: [(EventID, Int64)],
        _ currency: Currency = usd,
        from user: UserID = donor,
        key: String,
        body: UInt8 = 0,
        isAnonymous: Bool = false,
        message: String? = nil
    ) async throws -> IdempotentResult {
        let gift = Gift(
            donor: user,
            allocations: allocations.map { Gift.Allocation(event: $0.0, amount: $0.1) },
            currency: currency,
            isAnonymous: isAnonymous,
            message: message
        )
        let key = Self.key(key, user, body: body, route: "POST /v1/donations")
        return try await donations.give(gift, once: key) { donation in
            let ids = [donation.id.rawValue] + donation.legs.map(\.transfer.rawValue)
            return RecordedResponse(status: 201, content: Array(ids.map(String.init).joined(separator: " ").utf8))
        }
    }

    @discardableResult
    func bring(_ event: EventID, to status: Event.Status, by user: UserID = organizer) async throws -> IdempotentResult
    {
        try await events.bring(event, to: status, by: user, once: nil) {
            RecordedResponse(status: 200, content: [UInt8($0.status.rawValue)])
        }
    }

    func available(_ user: UserID = donor, _ currency: Currency = usd) async throws -> Int64 {
        try await wallets.balances(of: user).first { $0.available.currency == currency }?.available.amount ?? 0
    }

    /// Verifies the store, and returns each breach as `rule: detail`.
    func breaches() async throws -> [String] {
        try await Verification(services.database).run().breaches.map { "\($0.rule): \($0.detail)" }
    }
}

extension Stored where Value == User {
    var actor: Actor { Actor(user: record.id, roles: record.roles) }
}

extension IdempotentResult {
    /// The error code; nil on success.
    var refusal: String? { if case .refused(let error) = conclusion { error.code } else { nil } }
    /// The response status; nil for a refusal.
    var status: Int? { if case .answered(let answer) = conclusion { answer.status } else { nil } }
    /// The ids that make up a test response's body.
    var ids: [UInt64] {
        guard case .answered(let answer) = conclusion else { return [] }
        return String(decoding: answer.content, as: UTF8.self).split(separator: " ").compactMap { UInt64($0) }
    }
}
