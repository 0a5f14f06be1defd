import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

/// A node with all services on a model store, and shortcuts that fill the tables.
struct QueryFixture: DomainFixture {
    let model: ModelBackend
    let node: PaymentNode
    let sandbox: SandboxWorld
    let outside = SimulatedOutbound(seed: 1)
    let owner: UserID
    /// The owner of another organization.
    let stranger: UserID
    let donors: [UserID]
    private let keys = NIOLockedValueBox(0)

    static let usd = TestDomain.usd
    static let yen = Currency("JPY") ?? usd

    /// The clock starts at 2027-03-27 12:00 UTC, a Saturday. Berlin changes to summer time that night.
    init() async throws {
        let model = ModelBackend(startMilliseconds: 1_806_148_800_000)
        let sandbox = SandboxWorld()
        let gateway = SandboxClient(sandbox, now: { Int64(model.estimatedNow.milliseconds) })
        let node = PaymentNode(model, CountingIDs(), gateway: gateway, outside: outside) { _ in }
        var users: [UserID] = []
        for (index, name) in ["Olga", "Sam", "Jörg Groß", "=Ada", "ada", "Zoë"].enumerated() {
            let request = Accounts.SignUp(
                username: try require(Username("user\(index)")),
                passwordHash: "none",
                profile: Profile(name: name, email: "user\(index)@example.org"),
                roles: .donor
            )
            let accounts = Accounts(node.registry.services, secrets: SimulatedOutbound(seed: 2))
            users.append(try await accounts.signUp(request).record.id)
        }
        self.model = model
        self.sandbox = sandbox
        self.node = node
        owner = users[0]
        stranger = users[1]
        donors = Array(users[2...])
    }

    var services: Services { node.registry.services }
    var workers: JobWorkers { node.workers }

    // MARK: Querying

    var queries: Queries { node.registry[Queries.self] }

    var scope: QueryScope { QueryScope(organization: .personal(owner), timeZone: "Europe/Berlin") }

    func rows(_ query: String) async throws -> [[QueryValue]] { try await queries.run(query, scope, by: owner).rows }

    /// Returns the formatted values of each row, in the order of the query's columns. A null is empty.
    func cells(_ query: String) async throws -> [[String]] {
        let result = try await queries.run(query, scope, by: owner)
        return result.rows.map { $0.map(result.formatter.text) }
    }

    /// Returns the formatted values of a query that selects one column.
    func column(_ query: String) async throws -> [String] { try await cells(query).flatMap { $0 } }

    func batches(
        _ query: String,
        in snapshot: Snapshot,
        limits: QueryLimits = .report,
        after cursor: QueryCursor? = nil
    ) async throws -> [QueryBatch] {
        var run = try queries.start(QueryPlan(query), scope, in: snapshot, limits: limits, after: cursor)
        var batches: [QueryBatch] = []
        while let batch = try await run.next() { batches.append(batch) }
        return batches
    }

    // MARK: Writing

    /// Sends an idempotent request that must succeed, and returns the id that it has responded with.
    @discardableResult
    func send(
        as user: UserID,
        _ request: (RequestKey, @escaping @Sendable (UInt64) -> RecordedResponse) async throws -> IdempotentResult
    ) async throws -> UInt64 {
        let number = keys.withLockedValue { number in
            number += 1
            return number
        }
        let result = try await request(TestDomain.key("k\(number)", user)) {
            RecordedResponse(status: 201, content: Array(String($0).utf8))
        }
        return try require(result.ids.first, "\(result.conclusion)")
    }

    func event(_ name: String, _ currency: Currency = usd, of user: UserID? = nil) async throws -> EventID {
        let draft = Events.Draft(owner: user ?? owner, currency: currency, details: EventDetails(name: name))
        return EventID(
            try await send(as: draft.owner) { key, respond in
                try await node.events.make(draft, once: key) { respond($0.id.rawValue) }
            }
        )
    }

    /// - Parameter card: Nil for the wallet, which is topped up first.
    @discardableResult
    func give(
        _ parts: [(EventID, Int64)],
        _ currency: Currency = usd,
        by donor: Int = 0,
        card: SandboxCard? = nil,
        isAnonymous: Bool = false,
        message: String? = nil,
        isYearly: Bool = false
    ) async throws -> DonationID {
        let allocations = parts.map { Gift.Allocation(event: $0.0, amount: $0.1) }
        let gift = Gift(
            donor: donors[donor],
            allocations: allocations,
            currency: currency,
            isAnonymous: isAnonymous,
            message: message
        )
        let total = card == nil ? parts.reduce(0) { $0 + $1.1 } : 0
        // The node limits the amount that awaits the gateway.
        for start in stride(from: 0, to: total, by: 400) {
            let money = Money(min(400, total - start), currency)
            try await send(as: gift.donor) { key, respond in
                try await node.topUps.take(money, from: "tok_ok", once: key) { respond($0.id.rawValue) }
            }
        }
        return DonationID(
            try await send(as: gift.donor) { key, respond in
                if isYearly {
                    let source = card.map { RecurringGiftDraft.Card(source: $0.rawValue, returnURL: nil) }
                    let draft = RecurringGiftDraft(gift, .yearly, from: source)
                    let gifts = node.registry[RecurringGifts.self]
                    return try await gifts.make(draft, once: key) { respond($0.lastDonation.rawValue) }
                }
                guard let card else {
                    return try await node.donations.give(gift, once: key) { respond($0.id.rawValue) }
                }
                return try await node.donations.give(gift, from: card.rawValue, once: key) { respond($0.id.rawValue) }
            }
        )
    }

    @discardableResult
    func recordCheque(_ amount: Int64, to event: EventID, on day: String) async throws -> OfflineGiftID {
        let entry = OfflineGiftEntry(amount: amount, date: try require(CalendarDate(day)), method: .cheque, donor: nil)
        let draft = OfflineGifts.Draft(event: event, entry: entry, contact: nil, sendsReceipt: false)
        let id = try await send(as: owner) { key, respond in
            try await node.registry[OfflineGifts.self].record(draft, for: .personal(owner), by: owner, once: key) {
                respond($0.id.rawValue)
            }
        }
        return OfflineGiftID(id)
    }

    /// - Parameter donor: Required for an anonymous donation, whose id only its donor may use.
    func refund(
        _ donation: DonationID,
        _ parts: [(EventID, Int64)],
        of donor: Int? = nil,
        reason: String? = nil
    ) async throws {
        let user = donor.map { donors[$0] } ?? owner
        let parts = parts.map { Gift.Allocation(event: $0.0, amount: $0.1) }
        try await send(as: user) { key, respond in
            try await node.refunds.refund(donation, parts, reason: reason, by: user, isPrivileged: true, once: key) {
                respond($0.id.rawValue)
            }
        }
    }

    func payOut(_ amount: Int64, of event: EventID, isPaid: Bool) async throws {
        let payouts = node.registry[Payouts.self]
        let order = PayoutOrder(from: .gifts, of: event, amount, to: "DE89370400440532013000", by: owner)
        let id = try await send(as: owner) { key, respond in
            try await payouts.request(order, once: key) { respond($0.id.rawValue) }
        }
        for step in isPaid ? [Payout.Step.approve, .pay] : [] {
            var decision = Payouts.Decision(step, by: UserID(1), isPrivileged: true)
            decision.overrides = true
            _ = try await payouts.decide(PayoutID(id), decision)
        }
    }

    func ticketType(
        _ name: String,
        price: Int64,
        of event: EventID,
        by user: UserID? = nil
    ) async throws -> TicketTypeID {
        func details(_ event: Event) -> TicketTypeDetails {
            var details = TicketTypeDetails(name: name, price: price)
            details.placesPerUser = TicketTypeDetails.greatestPlacesPerUser
            return details
        }
        return TicketTypeID(
            try await send(as: user ?? owner) { key, respond in
                try await node.tickets.types.make(of: event, by: user ?? owner, once: key, details) {
                    respond($0.id.rawValue)
                }
            }
        )
    }

    /// - Parameter card: Nil for free tickets.
    @discardableResult
    func buy(
        _ items: [(TicketTypeID, Int64)],
        at event: EventID,
        by buyer: Int = 0,
        card: SandboxCard? = .ok
    ) async throws -> VisibleReservation {
        let reservations = node.tickets.reservations
        let user = donors[buyer]
        let draft = ReservationDraft(event: event, items: items.map { .init(type: $0.0, quantity: $0.1) })
        let id = ReservationID(
            try await send(as: user) { key, respond in
                try await reservations.reserve(draft, once: key) { respond($0.reservation.id.rawValue) }
            }
        )
        model.advance(by: .seconds(2))
        if let card {
            try await send(as: user) { key, respond in
                try await reservations.pay(id, by: .token(card.rawValue, returnURL: nil), once: key) { _ in respond(1) }
            }
        }
        return try await reservations.reservation(id, for: user)
    }

    func refund(_ sale: VisibleReservation, _ draft: RefundDraft) async throws {
        try await send(as: owner) { key, respond in
            try await node.tickets.reservations.refund(sale.reservation.id, draft, once: key) { _ in respond(1) }
        }
    }

    /// Lets three seconds pass, and delivers the gateway's callbacks. A dispute begins after one call and ends after two.
    func callBack() async throws {
        model.advance(by: .seconds(3))
        let now = Int64(model.estimatedNow.milliseconds)
        for event in sandbox.with({ $0.dueEvents(at: now) }) {
            try await node.take(event)
            _ = sandbox.with { $0.perform(.delivered(event: event.id), at: now) }
        }
    }

    /// Creates a meeting, invites the donors, and has the first of them answer.
    @discardableResult
    func meet(
        _ name: String,
        at event: EventID?,
        by user: UserID? = nil,
        _ answers: [MeetingAnswer]
    ) async throws -> MeetingID {
        let meetings = node.registry[Meetings.self]
        let user = user ?? owner
        let details = MeetingDetails(
            name: name,
            start: try require(LocalDateTime("2028-01-01T10:00")),
            timeZone: "UTC"
        )
        let holder: Meetings.Owner = event.map { .event($0) } ?? .organization(.personal(user))
        let id = MeetingID(
            try await send(as: user) { key, respond in
                try await meetings.create(details, for: holder, by: user, once: key) { respond($0.meeting.id.rawValue) }
            }
        )
        try await send(as: user) { key, respond in
            let invitees = donors.indices.map { MeetingInvitee.user(username: "user\($0 + 2)") }
            return try await meetings.invite(invitees, to: id, by: user, once: key) { _, _ in respond(1) }
        }
        for (donor, answer) in zip(donors, answers) {
            try await meetings.answer(MeetingReply(answer: answer), as: .user(donor, of: id))
        }
        return id
    }

    /// Fills all tables of the owner over two weeks, in two currencies, and returns the events.
    @discardableResult
    func fill() async throws -> [EventID] {
        let well = try await event("Well")
        let tokyo = try await event("東京", Self.yen)
        let gala = try await event("Gala")
        let empty = try await event("Empty")
        let messages = [nil, "Für die Straße", "it's fine", nil, "FÜR dich"]
        for step in 0..<12 {
            let amount = Int64(100 + step % 5 * 51)
            var parts = [(step % 4 == 3 ? tokyo : well, amount)]
            if step % 4 == 0 { parts.append((gala, Int64(7))) }
            let donation = try await give(
                parts,
                step % 4 == 3 ? Self.yen : Self.usd,
                by: step % 3,
                card: step % 5 == 1 ? .ok : nil,
                isAnonymous: step % 6 == 2,
                message: messages[step % 5],
                isYearly: [0, 2, 5].contains(step)
            )
            if step % 3 == 1 { try await refund(donation, [(parts[0].0, 33)], reason: step < 6 ? "Twice" : nil) }
            model.advance(by: .seconds(step < 4 ? 11 * 3_600 : 31 * 3_600))
        }
        let seat = try await ticketType("Seat", price: 60, of: gala)
        let box = try await ticketType("Box", price: 150, of: gala)
        let sale = try await buy([(seat, 2), (box, 1)], at: gala)
        try await buy([(box, 2)], at: gala, by: 1)
        try await refund(sale, RefundDraft(tickets: [sale.reservation.tickets[1]]))
        let code = try require(sale.tickets?.first?.code)
        _ = try await node.tickets.doors.scan(Scan(code: code, gate: "North", nonce: "n"), by: owner)
        try await payOut(200, of: well, isPaid: true)
        try await meet("Board", at: nil, [.accepted, .maybe])
        try await meet("Rehearsal", at: gala, [.rejected])
        try await hire(for: gala)
        for (index, name) in ["ada", nil, "Cy"].enumerated() {
            let day = try require(CalendarDate("2027-03-\(31 - index)"))
            var entry = OfflineGiftEntry(
                amount: 900,
                date: day,
                method: .cheque,
                donor: name.map { ContactDetails(name: $0) }
            )
            entry.reference = name.map { "Cheque of \($0)" }
            if index == 2 {
                entry.refunds = [
                    OfflineRefund(date: day.adding(days: 3), amount: 40, recordedAt: node.registry.services.now)
                ]
            }
            let draft = OfflineGifts.Draft(event: well, entry: entry, contact: nil, sendsReceipt: false)
            try await send(as: owner) { key, respond in
                try await node.registry[OfflineGifts.self].record(draft, for: .personal(owner), by: owner, once: key) {
                    respond($0.id.rawValue)
                }
            }
        }
        return [well, tokyo, gala, empty]
    }

    /// Adds eight orders of an organization: paid in cash, refunded, waived and unpaid. No wallet is involved.
    func hire(for event: EventID, by manager: UserID? = nil, service name: String = "Cheer") async throws {
        let maker = try await OrderMaker(node.registry, model, manager: manager ?? owner)
        let service = try await maker.service(name)
        for step in 0..<8 {
            let order = try await maker.finished(
                service,
                for: donors[step % 3],
                minutes: 1 + step,
                event: step < 3 ? event : nil
            )
            if step == 6 { try await maker.take(.waive(reason: "Gift"), on: order.id, by: maker.manager) }
            if step < 6 { try await maker.confirmCash(order.id, tip: Int64(step % 2) * 25) }
            if step == 2 { try await maker.refund(order.id, 300) }
        }
    }
}

extension QueryLimits {
    /// Limits under which a few rows take many batches.
    static func small(entries: Int, refunds: Int = 100) -> QueryLimits {
        var limits = QueryLimits.report
        limits.scanEntries = entries
        limits.cachedRefunds = refunds
        return limits
    }
}

extension QueryTable {
    var selectAll: String { "select \(columns.map(\.name).joined(separator: ", ")) from \(rawValue)" }
}

extension QueryValue {
    /// The value of an amount or a count, or else 0.
    var minorUnits: Int64 {
        switch self {
        case .money(let money): money.amount
        case .integer(let number): number
        default: 0
        }
    }
}
