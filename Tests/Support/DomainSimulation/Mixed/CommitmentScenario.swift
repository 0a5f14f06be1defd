import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Simulation

/// A paddle raise in which everybody acts on the latest entries at once: clerks enter and undo them, guests pay by card
/// on two devices, and treasurers record and void cheques. All money that arrives must belong to a commitment, once.
struct CommitmentScenario: Scenario {
    /// Has an event of their own, which no other client closes.
    private static let host = UserID(95)

    private struct Journal {
        var event: EventID?

        var cheques: [(gift: OfflineGiftID, commitment: CommitmentID)] = []
        /// Includes those whose outcome is unknown.
        var voided: Set<OfflineGiftID> = []
    }

    private let journal = NIOLockedValueBox(Journal())

    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        let client = world.client
        let host = Self.host
        try await client.signUp(host, .donor, secrets: world.outside)
        let made = try await client.create("dinner", as: host) { node, key, respond in
            let draft = Events.Draft(owner: host, currency: PaymentNode.currency, details: EventDetails(name: "Dinner"))
            return try await node.events.make(draft, once: key) { respond($0.id.rawValue) }
        }
        guard let event = made.map({ EventID($0) }) else { return [] }
        journal.withLockedValue { $0.event = event }
        let guests = try await invite(world.payers, to: event, client)
        let actors: [ScenarioActor] = [
            (1_200, { try await enter(at: event, $0, world) }),
            (1_500, { try await pay(for: guests, at: event, $0, client) }),
            (2_500, { try await recordCheque(at: event, $0, client) }),
        ]
        let corrections: [ScenarioActor] = [
            (1_500, { try await undo(at: event, $0, client) }), (4_000, { try await voidCheque($0, client) }),
        ]
        return actors + actors + corrections
    }

    /// Gives each user a table for two, with their id as its paddle.
    private func invite(
        _ users: [UserID],
        to event: EventID,
        _ client: CardMoneyClient
    ) async throws -> [ReservationID: UserID] {
        let host = Self.host
        let type = try await client.create("tables", as: host) { node, key, respond in
            func details(_ event: Event) -> TicketTypeDetails {
                var details = TicketTypeDetails(name: "Table", price: 0)
                details.admits = 2
                return details
            }
            return try await node.tickets.types.make(of: event, by: host, once: key, details) {
                respond($0.id.rawValue)
            }
        }
        guard let type else { return [:] }
        var guests: [ReservationID: UserID] = [:]
        for user in users {
            let made = try await client.create("table of \(user)", as: host) { node, key, respond in
                let draft = ReservationDraft(event: event, items: [.init(type: TicketTypeID(type), quantity: 1)])
                return try await node.tickets.reservations.giveAway(draft, to: user, once: key) {
                    respond($0.reservation.id.rawValue)
                }
            }
            guard let party = made.map({ ReservationID($0) }) else { continue }
            guests[party] = user
            var isSet = false
            while !isSet {
                isSet =
                    try await client.attempt("setting a paddle") { node in
                        try await node.registry[Seating.self].setPaddle(
                            Int64(user.rawValue),
                            of: party,
                            at: event,
                            by: host
                        )
                        return true
                    } ?? false
            }
        }
        return guests
    }

    // MARK: Clients

    private func latest(at event: EventID, _ client: CardMoneyClient) async throws -> ListedCommitment? {
        let page = try await client.attempt("listing commitments") {
            try await $0.commitments.list(of: event, for: Self.host, PageRequest(limit: 2)).items
        }
        return client.pick(page ?? [])
    }

    private func enter(at event: EventID, _ name: String, _ world: ScenarioWorld) async throws {
        guard let user = world.client.pick(world.payers) else { return }
        let level = 60 + world.cluster.elapsed.components.seconds / 2 % 40
        try await world.client.send("commitments", name, as: Self.host) { node, key, respond in
            try await node.commitments.enter(
                paddle: Int64(user.rawValue),
                amount: level,
                at: event,
                by: Self.host,
                once: key
            ) { entry, _ in respond(entry.commitment.id.rawValue) }
        }

    }

    private func undo(at event: EventID, _ name: String, _ client: CardMoneyClient) async throws {
        guard let id = try await latest(at: event, client)?.commitment.id else { return }
        try await client.send("undone commitments", name, as: Self.host) { node, key, respond in
            try await node.commitments.undo(id, at: event, by: Self.host, once: key) { _ in respond(id.rawValue) }
        }
    }

    private func pay(
        for guests: [ReservationID: UserID],
        at event: EventID,
        _ name: String,
        _ client: CardMoneyClient
    ) async throws {
        guard let own = try await latest(at: event, client)?.own, own.due.amount > 0, let user = guests[own.party],
            let card = client.pick([SandboxCard.ok, .late, .late, .declined])
        else { return }
        try await client.send("commitments paid by card", name, as: user) { node, key, respond in
            try await node.commitments.pay(
                own.due.amount,
                of: own.party,
                by: .token(card.rawValue, returnURL: nil),
                as: nil,
                once: key
            ) { respond($0.id.rawValue) }
        }
    }

    private func recordCheque(at event: EventID, _ name: String, _ client: CardMoneyClient) async throws {
        guard let id = try await latest(at: event, client)?.commitment.id, let day = CalendarDate("1970-01-01") else {
            return
        }
        let gift = try await client.send("commitments paid by cheque", name, as: Self.host) { node, key, respond in
            var payment = Commitments.OfflinePayment(for: [id], method: .cheque, date: day)
            payment.name = "A guest"
            return try await node.commitments.record(payment, at: event, once: key) { respond($0.id.rawValue) }
        }
        if let gift { journal.withLockedValue { $0.cheques.append((OfflineGiftID(gift), id)) } }
    }

    private func voidCheque(_ name: String, _ client: CardMoneyClient) async throws {
        guard let gift = journal.withLockedValue({ $0.cheques.last?.gift }) else { return }
        journal.withLockedValue { _ = $0.voided.insert(gift) }
        try await client.send("bounced cheques", name, as: Self.host) { node, key, respond in
            try await node.registry[OfflinePayments.self].apply(
                .void,
                to: .init(gift, of: OrganizationID(Self.host.rawValue)),
                by: Self.host,
                once: key
            ) { respond($0.id) }
        }
    }

    // MARK: Audit

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let journal = journal.withLockedValue { $0 }
        guard let event = journal.event else { return nil }
        let all = try await node.commitments.statements(of: event, for: Self.host).flatMap(\.own.commitments)
        var byCard = Int64(0)
        var byCheque = Int64(0)
        for found in all {
            let cheques = found.gifts.count { $0.isOffline }
            guard cheques <= 1, found.gifts.count - cheques <= 1 else {
                return "commitment \(found.id) was paid twice in one way"
            }
            byCheque += cheques == 1 ? found.amount : 0
            byCard += found.gifts.count > cheques ? found.amount : 0
        }
        for (gift, id) in journal.cheques where !journal.voided.contains(gift) {
            guard all.contains(where: { $0.id == id && $0.gifts.contains { $0.id == gift.rawValue } }) else {
                return "commitment \(id) has lost its cheque \(gift)"
            }
        }
        let causes = node.registry[Causes.self]
        let postings = try await MoneyNode.everything { try await causes.history(of: event, $0).page }
        let donated = try await causes.donations(of: postings).values.reduce(0) { $0 + $1.total.amount }
        guard donated == byCard else { return "cards have paid \(donated) for commitments of \(byCard)" }
        let recorded = try await causes.totals(of: event).offline.amount
        guard recorded == byCheque else { return "cheques have paid \(recorded) for commitments of \(byCheque)" }
        let promised = try await PaddleRaise(of: event, in: node.database.snapshot()).promised
        let open = all.filter { $0.status == .open }.reduce(0) { $0 + $1.amount }
        return promised == open ? nil : "the screen shows \(promised) promised, and \(open) are open"
    }
}

extension PaymentNode {
    var commitments: Commitments { registry[Commitments.self] }
}
