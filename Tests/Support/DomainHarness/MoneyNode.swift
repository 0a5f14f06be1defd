package import Domain
package import KVStore

/// The money services of one node.
package struct MoneyNode: Sendable {
    /// Low enough for users to reach.
    package static let limits = TopUpLimits(unsettledCount: 4, unsettledAmount: 400, total: 1_000_000)
    package static let currency = Currency("USD") ?? { preconditionFailure("the dollar is a currency") }()

    package var donations: Donations
    package let topUps: TopUps
    package let events: Events
    package let causes: Causes
    package let wallets: Wallets
    package let database: Database
    package let notifications: Notifications
    package let tickets: Tickets
    package let workers: JobWorkers
    package let jobs: Jobs

    /// - Parameters:
    ///   - tickets: The durations of holds.
    ///   - outside: The transport for mails.
    ///   - sleep: Sleeps on the node's clock.
    package init(
        _ backend: any TransactionBackend,
        _ ids: any IdentifierSource,
        gateway: any BuiltInGateway = SandboxGateway(),
        tickets: TicketSettings = TicketSettings(),
        outside: any OutboundTransport = AcceptingTransport(),
        pacer: BackgroundPacer? = nil,
        sleep: @escaping @Sendable (Duration) async throws -> Void = { _ in }
    ) {
        database = Database(backend)
        var services = Services(database: database, ids: ids)
        services.pacer = pacer
        donations = Donations(services)
        topUps = TopUps(services, gateway: gateway, limits: Self.limits)
        events = Events(services, organizers: NoOrganizers())
        causes = Causes(services, organizers: NoOrganizers())
        wallets = Wallets(services)
        let settings = NotificationSettings(hasMail: true, linkKeys: [[1]], firstRetrySeconds: 1)
        notifications = Notifications(
            services,
            settings,
            organizers: NoOrganizers(),
            secrets: NoSecrets(),
            outside: outside,
            bodies: NoBodies()
        )
        // Card payments need a ``PaymentNode``.
        let payments = Payments(services, gateway: nil, purposes: [ReservationPurpose(services)])
        self.tickets = Tickets(
            services,
            tickets,
            organizers: NoOrganizers(),
            signer: PlainSigner(),
            secrets: NoSecrets(),
            payments: payments,
            refunds: Refunds(services, payments: payments, organizers: NoOrganizers()),
            notifications: settings
        )
        // A settled gift schedules jobs of other capabilities, such as the one that enrols its donor.
        let registry = ServiceRegistry(
            services,
            organizers: NoOrganizers(),
            secrets: NoSecrets(),
            outside: outside,
            bodies: NoBodies(),
            signer: PlainSigner(),
            notifications: settings,
            payments: PaymentSettings(gateway: nil, builtInGateway: gateway),
            tickets: tickets
        )
        registry.configureOpenPlatform()
        let own = notifications.handlers + self.tickets.handlers
        let ownKinds = Set(own.map(\.kind))
        let handlers = JobHandlers(own + registry.jobHandlers.filter { !ownKinds.contains($0.kind) })
        let effects = Effects(services, cluster: "harness")
        workers = JobWorkers(services, handlers, .init(sleep: sleep), effects: effects)
        jobs = Jobs(services, handlers, effects: effects)
    }

    package func createUser(_ user: UserID) async throws { try await Self.createUser(user, in: database) }

    /// Creates a user whose mail address begins with their id. Idempotent.
    package static func createUser(_ user: UserID, in database: Database) async throws {
        let record = try User(encoded: PlainUser(id: user).encoded)
        _ = try await database.transact { txn in
            if try await !txn.userExists(user) { try await txn.insert(record) }
        }
    }

    /// Creates a cause, idempotently by `number`. Throws if the outcome is unknown.
    package func open(_ number: Int, by organizer: UserID) async throws -> EventID {
        let key = RequestKey(caller: organizer, route: "POST /v1/events", key: "\(number)", fingerprint: [])
        let draft = Events.Draft(
            owner: organizer,
            currency: Self.currency,
            details: EventDetails(name: "Cause \(number)")
        )
        let made = try await events.make(draft, once: key) { event in
            RecordedResponse(status: 201, content: Array(event.id.description.utf8))
        }
        guard case .answered(let answer) = made.conclusion,
            let id = EventID(String(decoding: answer.content, as: UTF8.self))
        else { throw CampaignFailure("cannot create an event") }
        return id
    }

    /// Donates with the fast path's single commit, and falls back to the full path if that fails.
    func giveDirectly(
        _ gift: Gift,
        once key: RequestKey,
        answer: (Donation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        guard let begun = donations.begin(gift, once: key, answer: answer) else {
            return try await donations.give(gift, once: key, answer: answer)
        }
        do throws(TransactionError) {
            return begun.concluded(at: try await database.commit(begun.transaction))
        } catch {
            return try await donations.conclude(begun, after: error)
        }
    }

    /// Checks in one snapshot that the wallet equals the sum of its history, is not negative, and that every
    /// acknowledged donation is listed.
    ///
    /// - Returns: The violation, if any.
    package func checkWallet(of user: UserID, acknowledged gifts: [String] = []) async throws -> String? {
        let timestamp = try await database.snapshot().timestamp
        let balances = try await wallets.balances(of: user, at: timestamp)
        for balance in balances where balance.available.amount < 0 {
            return "wallet of \(user) is at \(balance.available)"
        }
        let entries = try await Self.everything { try await wallets.entries(of: user, $0, at: timestamp) }
        let sum = entries.reduce(0) { $0 + $1.entry.money.amount }
        if sum != balances.reduce(0, { $0 + $1.available.amount }) {
            return "the history of \(user) adds up to \(sum), not to \(balances)"
        }
        if gifts.isEmpty { return nil }
        let history = try await Self.everything { try await donations.history(of: user, $0, at: timestamp) }
        let listed = Set(history.map(\.record.id.description))
        return gifts.first { !listed.contains($0) }.map {
            "user \(user) has acknowledged donation \($0), which is not listed"
        }
    }

    /// Checks that the user's unsettled top-ups are within the limit.
    ///
    /// - Returns: The violation, if any.
    func checkLimits(of user: UserID) async throws -> String? {
        let incoming = try await wallets.balances(of: user).reduce(0) { $0 + $1.incoming }
        return incoming > Self.limits.unsettledAmount ? "\(incoming) are unsettled for \(user), beyond the limit" : nil
    }

    /// Reads all pages of a list.
    package static func everything<Item>(_ page: (PageRequest) async throws -> Page<Item>) async throws -> [Item] {
        var items: [Item] = []
        var after: [UInt8]?
        repeat {
            let found = try await page(PageRequest(after: after))
            items += found.items
            after = found.next
        } while after != nil
        return items
    }
}

/// A user record with only the required fields.
private struct PlainUser: Record {
    let id: UserID
    var unknownFields = UnknownFields()

    init(id: UserID) { self.id = id }

    init(from reader: inout RecordReader) throws(RecordError) { id = try reader.id(1) }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, "user\(id)")
        writer.text(3, "User \(id)")
        writer.text(4, "\(id)@example.org")
        writer.number(7, 1)
        writer.instant(8, Instant(milliseconds: 1))
        writer.instant(9, Instant(milliseconds: 1))
    }
}

package struct AcceptingTransport: OutboundTransport {
    package init() {}
    package func send(_ mail: OutgoingMail) async -> CallResult { .done }
    package func post(_ request: OutgoingPost) async -> CallResult { .done }
}

/// Constant secrets and a trivial digest.
struct NoSecrets: SecretMaker {
    func random(_ count: Int) -> [UInt8] { Array(repeating: 1, count: count) }
    func digest(_ message: [UInt8], key: [UInt8]) -> [UInt8] { Array((message + key).suffix(32)) }
}

/// Empty bodies, for workloads without webhooks.
struct NoBodies: MessageBodies {
    func textMessage(to phone: String, text: String) -> [UInt8] { [] }
    func pushMessage(to device: String, title: String, text: String, about: NoticeSubject) -> [UInt8] { [] }
    func donation(_ posting: Posting, of event: EventID) -> [UInt8] { [] }
    func event(_ type: WebhookEvent, _ event: Event, at timestamp: Instant) -> [UInt8] { [] }
    func reservation(_ type: WebhookEvent, _ reservation: Reservation, at timestamp: Instant) -> [UInt8] { [] }
    func donation(_ type: String, _ balance: DonationBalancePayload, at timestamp: Instant) -> [UInt8] { [] }
    func payout(_ type: String, _ payout: PayoutPayload, at timestamp: Instant) -> [UInt8] { [] }
    func recurringGift(_ type: String, _ gift: RecurringGiftPayload, at timestamp: Instant) -> [UInt8] { [] }
    func checkIn(_ checkIn: CheckIn) -> [UInt8] { [] }
    func test(at timestamp: Instant) -> [UInt8] { [] }
}

struct NoOrganizers: Organizers {
    func mayOrganize(
        _ user: UserID,
        for organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool { false }
}
