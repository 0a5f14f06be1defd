import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainEvents
@testable import DomainLedger
@testable import DomainNotifications
@testable import DomainPayments
@testable import DomainTickets

/// The ticket services and job workers on a model store, with shortcuts for common requests.
struct TicketFixture: BooksFixture {
    let model: ModelBackend
    let services: Services
    let tickets: Tickets
    let events: Events
    let wallets: Wallets
    let notifications: Notifications
    let workers: JobWorkers
    let outside: TestTransport
    let world = SandboxWorld()
    let behaviors = CardFixture.BehaviorQueue()
    let payments: Payments
    let refunds: Refunds
    let disputes: Disputes
    private let topUps: TopUps
    private let funded = NIOLockedValueBox<[RequestKey: Int64]>([:])

    static let organizer = UserID(90)
    static let buyer = UserID(7)

    init(_ model: ModelBackend = ModelBackend(), _ settings: TicketSettings = TicketSettings()) {
        let base = TestDomain(model, settings: NotificationSettings(hasMail: true, linkKeys: [TestDomain.linkKey]))
        self.model = model
        services = base.services
        wallets = base.wallets
        topUps = base.topUps
        notifications = base.notifications
        outside = base.outside
        let organizers = Organizations(services)
        payments = Payments(
            services,
            gateway: behaviors.client(of: world, model),
            purposes: [TopUpPurpose(services), ReservationPurpose(services)]
        )
        refunds = Refunds(services, payments: payments, organizers: organizers)
        disputes = Disputes(services, payments: payments)
        tickets = Tickets(
            services,
            settings,
            organizers: organizers,
            signer: PlainSigner(),
            secrets: SeededSecrets(),
            payments: payments,
            refunds: refunds,
            notifications: base.settings
        )
        let payouts = Payouts(services, organizers: organizers)
        let handlers = JobHandlers(
            notifications.handlers + payments.handlers + refunds.handlers + payouts.handlers + tickets.handlers
        )
        workers = JobWorkers(services, handlers, .init(sleep: { _ in }))
        events = Events(services, organizers: organizers)
    }

    // MARK: Organizers

    func event(capacity: Int64? = nil, organization: OrganizationID? = nil) async throws -> EventID {
        var details = EventDetails(name: "Run for the well")
        details.capacity = capacity
        let draft = Events.Draft(
            owner: Self.organizer,
            organization: organization,
            currency: TestDomain.usd,
            details: details
        )
        let made = try await events.make(draft, once: nil) { event in
            RecordedResponse(status: 201, content: Array(event.id.description.utf8))
        }
        return EventID(try require(made.ids.first))
    }

    func type(
        of event: EventID,
        price: Int64 = 0,
        quantity: Int64? = nil,
        _ change: (inout TicketTypeDetails) -> Void = { _ in }
    ) async throws -> TicketTypeID {
        var details = TicketTypeDetails(name: "Runner", price: price)
        details.quantity = quantity
        change(&details)
        let wanted = details
        func draft(_ event: Event) -> TicketTypeDetails { wanted }
        let made = try await tickets.types.make(of: event, by: Self.organizer, once: nil, draft) { type in
            RecordedResponse(status: 201, content: Array(type.id.description.utf8))
        }
        return TicketTypeID(try require(made.ids.first))
    }

    func change(
        _ type: TicketTypeID,
        of event: EventID,
        _ change: (inout TicketTypeDetails) -> Void
    ) async throws {
        let version = try await tickets.types.type(type, of: event).version
        _ = try await tickets.types.change(type, of: event, seen: version, by: Self.organizer) { type in
            var details = type.details
            change(&details)
            return details
        }
    }

    func changeCapacity(of event: EventID, to capacity: Int64?) async throws {
        let version = try await events.event(event).version
        _ = try await events.change(event, seen: version, by: Self.organizer) { event in
            var details = event.details
            details.capacity = capacity
            return details
        }
    }

    func bring(_ event: EventID, to status: Event.Status) async throws {
        _ = try await events.bring(event, to: status, by: Self.organizer, once: nil) { _ in
            RecordedResponse(status: 200, content: [])
        }
    }

    // MARK: Buyers

    func fund(_ user: UserID = buyer, _ amount: Int64 = 100_000, key: String = "fund") async throws {
        let key = TestDomain.key(key, user, route: "POST /v1/wallet/top-ups")
        _ = try await topUps.take(Money(amount, TestDomain.usd), from: "tok_ok", once: key) { _ in
            RecordedResponse(status: 201, content: [])
        }
        funded.withLockedValue { $0[key] = amount }
    }

    /// The reservation's id, its status, and the codes of its tickets.
    private static func answer(_ shown: VisibleReservation, _ status: Int) -> RecordedResponse {
        let parts = [shown.reservation.id.description, shown.status.name] + (shown.tickets ?? []).map { $0.code ?? "" }
        return RecordedResponse(status: status, content: Array(parts.joined(separator: " ").utf8))
    }

    func reserve(
        _ items: [(TicketTypeID, Int64)],
        at event: EventID,
        by user: UserID = buyer,
        key: String,
        _ change: (inout ReservationDraft) -> Void = { _ in }
    ) async throws -> IdempotentResult {
        var draft = ReservationDraft(event: event, items: items.map { .init(type: $0.0, quantity: $0.1) })
        change(&draft)
        let key = TestDomain.key(key, user, route: "POST /v1/reservations")
        return try await tickets.reservations.reserve(draft, once: key) { Self.answer($0, 201) }
    }

    func pay(_ reserved: IdempotentResult, by user: UserID = buyer, key: String) async throws -> IdempotentResult {
        let id = ReservationID(try require(reserved.ids.first))
        let key = TestDomain.key(key, user, route: "POST /v1/reservations/\(id)/payment")
        return try await tickets.reservations.pay(id, fromWallet: true, once: key) { Self.answer($0, 200) }
    }

    func pay(
        _ reserved: IdempotentResult,
        from card: String,
        by user: UserID = buyer,
        key: String
    ) async throws -> IdempotentResult {
        let id = ReservationID(try require(reserved.ids.first))
        let key = TestDomain.key(key, user, route: "POST /v1/reservations/\(id)/payment")
        let page = "https://example.org"
        return try await tickets.reservations.pay(id, fromCard: card, returnURL: page, once: key) {
            Self.answer($0, $0.status == .paid ? 200 : 202)
        }
    }

    /// Reserves and pays.
    func buy(
        _ items: [(TicketTypeID, Int64)],
        at event: EventID,
        by user: UserID = buyer,
        key: String = "buy"
    ) async throws -> IdempotentResult {
        let reserved = try await reserve(items, at: event, by: user, key: key)
        return reserved.codes.isEmpty ? try await pay(reserved, by: user, key: key) : reserved
    }

    func status(of reserved: IdempotentResult, for user: UserID = buyer) async throws -> Reservation.Status {
        let id = ReservationID(try require(reserved.ids.first))
        return try await tickets.reservations.reservation(id, for: user).status
    }

    func available(_ user: UserID = buyer) async throws -> Int64 {
        try await wallets.balances(of: user).first?.available.amount ?? 0
    }

    // MARK: Doors, jobs and checks

    func scan(
        _ code: String,
        gate: String = "North",
        nonce: String,
        by user: UserID = organizer,
        _ change: (inout Scan) -> Void = { _ in }
    ) async throws -> ScanResult {
        var scan = Scan(code: code, gate: gate, nonce: nonce)
        change(&scan)
        return try await tickets.doors.scan(scan, by: user)
    }

    /// Advances a second at a time, and delivers each gateway callback twice.
    func runJobsAndCallbacks(for seconds: Int) async throws {
        for _ in 0..<seconds {
            try await runJobsNowAndAfter(.seconds(1))
            let now = Int64(model.estimatedNow.milliseconds)
            for event in world.with({ $0.dueEvents(at: now) }) {
                for _ in 0..<2 { try await handleCallback(event) }
                _ = world.with { $0.perform(.delivered(event: event.id), at: now) }
            }
        }
    }

    private func handleCallback(_ event: SandboxEvent) async throws {
        switch event.object {
        case .intent(let intent): try await payments.heard(ofIntent: intent.id, payment: nil)
        case .refund(let refund): try await refunds.heard(ofRefund: refund.id)
        case .dispute(let dispute): try await disputes.heard(ofDispute: dispute.id)
        case .session, .payout: break
        }
    }

    /// Returns invariant violations, and differences between the ledger and the gateway.
    func breaches() async throws -> [String] {
        var breaches = try await Verification(services.database).run().breaches.map { "\($0.rule): \($0.detail)" }
        // Wallets are funded through another gateway, which takes no fee.
        let books = try await LedgerBooks(services).balances().balances.filter { $0.account == .gatewayClearing }
        let clearing = books.reduce(0) { $0 + $1.money.amount }
        if -clearing != charged() + funded.withLockedValue({ $0.values.reduce(0, +) }) {
            breaches.append("the gateway has \(charged()), the accounts say \(-clearing)")
        }
        return breaches
    }

    /// The gateway's balance in minor units, net of fees.
    func charged() -> Int64 {
        let now = Int64(model.estimatedNow.milliseconds)
        return world.with { $0.balance(at: now) }.reduce(0) { $0 + $1.amount }
    }
}

extension IdempotentResult {
    /// The ticket codes in the response.
    var codes: [String] {
        guard case .answered(let answer) = conclusion else { return [] }
        return String(decoding: answer.content, as: UTF8.self).split(separator: " ").dropFirst(2).map { String($0) }
    }
}

/// The result of a scan, without its ids and times.
enum ScanVerdict: Hashable {
    case unknown
    case wrongEvent
    case valid
    case alreadyRedeemed(gate: String)
    case cancelled(CheckIn.Reason)
}

extension ScanResult {
    var verdict: ScanVerdict {
        switch self {
        case .unknown: .unknown
        case .wrongEvent: .wrongEvent
        case .known(let checkIn):
            switch checkIn.result {
            case .valid: .valid
            case .alreadyRedeemed(let use): .alreadyRedeemed(gate: use.gate)
            case .cancelled(let reason): .cancelled(reason)
            }
        }
    }
}
