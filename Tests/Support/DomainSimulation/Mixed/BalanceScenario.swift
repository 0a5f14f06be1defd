import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Simulation

/// Guests promise with their own and shared paddles, and pay in parts. Meanwhile they pass their tickets on and are
/// erased, cheques bounce, and staff void, refund, attach, write off, merge donors and close the event.
///
/// In every snapshot, what was promised is what is applied, due and written off, and all money is accounted for. Only a
/// person's decision, a refund or a chargeback writes anything off.
struct BalanceScenario: Scenario {
    private static let host = UserID(94)
    private static let organization = OrganizationID(host.rawValue)
    /// They pay only by cheque, so that their erasure leaves the audit of card money alone.
    private static let others = (60...64).map { UserID($0) }

    private struct Journal {
        var event: EventID?
        var tickets: [TicketID] = []
        /// The only paddles that staff give out.
        var paddles: [Int64] = []
        var owners: [CommitmentID: PromiserID] = [:]
        var erased: Set<UserID> = []
        /// The promisers of whose promises staff may have written something off.
        var forgiven: Set<PromiserID> = []
    }

    private let journal = NIOLockedValueBox(Journal())

    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        let client = world.client
        let host = Self.host
        try await client.signUp(host, .donor, secrets: world.outside)
        for user in Self.others {
            try await client.signUp(user, .donor, secrets: world.outside, mayBeDuplicated: false)
        }
        let made = try await client.create("gala", as: host) { node, key, respond in
            let draft = Events.Draft(owner: host, currency: PaymentNode.currency, details: EventDetails(name: "Gala"))
            return try await node.events.make(draft, once: key) { respond($0.id.rawValue) }
        }
        guard let event = made.map({ EventID($0) }) else { return [] }
        journal.withLockedValue { $0.event = event }
        try await invite(world.payers + Self.others, to: event, client)
        let dinner = Dinner(event: event, world: world, journal: journal)
        return [
            (500, dinner.enter), (500, dinner.enter), (900, dinner.payByCard), (900, dinner.recordCheque),
            (900, dinner.recordCheque), (1_500, dinner.attach), (1_500, dinner.takeBack), (2_500, dinner.writeOff),
            (1_200, dinner.transfer), (1_200, dinner.setPaddle), (1_500, dinner.merge), (4_000, dinner.erase),
            (10_000, dinner.close), (400, dinner.check), (1_500, dinner.bounceAndPayByCard),
        ]
    }

    private func invite(_ users: [UserID], to event: EventID, _ client: CardMoneyClient) async throws {
        let host = Self.host
        let type = try await client.create("places", as: host) { node, key, respond in
            func details(_ event: Event) -> TicketTypeDetails { TicketTypeDetails(name: "Place", price: 0) }
            return try await node.tickets.types.make(of: event, by: host, once: key, details) {
                respond($0.id.rawValue)
            }
        }
        guard let type else { return }
        for user in users {
            let made = try await client.create("place of \(user)", as: host) { node, key, respond in
                let draft = ReservationDraft(event: event, items: [.init(type: TicketTypeID(type), quantity: 1)])
                return try await node.tickets.reservations.giveAway(draft, to: user, once: key) {
                    respond($0.reservation.tickets[0].rawValue)
                }
            }
            journal.withLockedValue { $0.tickets += [made].compactMap(\.self).map { TicketID($0) } }
        }
        journal.withLockedValue { $0.paddles = (0..<users.count + 3).map { Int64(1 + $0) } }
        try await client.attempt("giving out paddles") {
            try await $0.registry[Seating.self].assignGuestPaddles(from: 1, at: event, by: host)
        }
    }

    // MARK: Clients

    private struct Dinner: Sendable {
        let event: EventID
        let world: ScenarioWorld
        let journal: NIOLockedValueBox<Journal>

        private var client: CardMoneyClient { world.client }
        private var host: UserID { BalanceScenario.host }
        private var organization: OrganizationID { BalanceScenario.organization }

        /// Runs a change and counts it. Its subject may have gone since it was chosen, which is a refusal like any other.
        @discardableResult
        private func act(
            _ kind: String,
            _ name: String,
            as user: UserID = BalanceScenario.host,
            _ body: @escaping @Sendable (PaymentNode, RequestKey) async throws -> IdempotentResult?
        ) async throws -> Bool {
            let key = RequestKey(caller: user, route: "POST \(kind)", key: name, fingerprint: [])
            let isDone = try await client.attempt(kind) { node in
                do {
                    guard let result = try await body(node, key) else { return true }
                    if case .answered = result.conclusion { return true } else { return false }
                } catch is DomainError { return false }
            }
            if isDone == true { world.cluster.count(kind) }
            return isDone == true
        }

        @Sendable private static func ok<Value>(_ value: Value) -> RecordedResponse {
            RecordedResponse(status: 200, content: [])
        }

        private func somebody(
            where isWanted: (CommitmentStatement) -> Bool = { _ in true }
        ) async throws -> CommitmentStatement? {
            let all = try await client.attempt("reading balances") {
                try await $0.database.snapshot().commitmentStatements(of: event)
            }
            return client.pick((all ?? []).filter(isWanted))
        }

        private func amount() -> Int64 { Int64(60 + 20 * world.cluster.draw(12)) }

        private func forgive(_ promiser: PromiserID) { journal.withLockedValue { _ = $0.forgiven.insert(promiser) } }

        /// Closes the event in some runs. Promises stay payable.
        @Sendable func close(_ name: String) async throws {
            guard world.cluster.draw(3) == 0 else { return }
            try await act("closed dinners", name) { node, key in
                try await node.events.bring(event, to: .closed, by: host, once: key, answer: Self.ok)
            }
        }

        @Sendable func enter(_ name: String) async throws {
            guard let paddle = client.pick(journal.withLockedValue { $0.paddles }) else { return }
            let level = amount()
            try await act("promises", name) { node, key in
                try await node.commitments.enter(paddle: paddle, amount: level, at: event, by: host, once: key) {
                    entry,
                    _ in Self.ok(entry)
                }
            }
        }

        private func hasCard(_ found: CommitmentStatement) -> Bool {
            found.person.promiser.user.map(world.payers.contains) == true
        }

        @Sendable func payByCard(_ name: String) async throws {
            guard let found = try await somebody(where: { !$0.own.open.isEmpty && hasCard($0) }) else { return }
            try await payPart(of: found, "parts paid by card", name)
        }

        /// Independent steps would rarely let the same person's card follow a bounce.
        @Sendable func bounceAndPayByCard(_ name: String) async throws {
            let before = try await somebody { hasCard($0) && $0.gifts.contains(where: \.reference.isOffline) }
            guard let before, let cheque = client.pick(before.gifts.map(\.reference).filter(\.isOffline)),
                try await bounce(OfflineGiftID(cheque.id), name),
                let after = try await somebody(where: { $0.own.id == before.own.id && !$0.own.open.isEmpty })
            else { return }
            try await payPart(of: after, "cards after a bounce", name)
        }

        private func bounce(_ cheque: OfflineGiftID, _ name: String) async throws -> Bool {
            try await act("bounced cheques", name) { node, key in
                try await node.registry[OfflinePayments.self].apply(
                    .bounce(on: CalendarDate(daysSince1970: 0)),
                    to: .init(cheque, of: organization),
                    by: host,
                    once: key,
                    answer: Self.ok
                )
            }
        }

        private func payPart(of found: CommitmentStatement, _ kind: String, _ name: String) async throws {
            guard let user = found.person.promiser.user,
                let card = client.pick([SandboxCard.ok, .ok, .late, .declined])
            else { return }
            let own = found.own
            let part = min(own.due.amount, amount())
            try await act(kind, name, as: user) { node, key in
                let source = CardSource.token(card.rawValue, returnURL: nil)
                return try await node.commitments.pay(
                    own.due.amount,
                    part: part,
                    of: own.id,
                    by: source,
                    as: nil,
                    once: key,
                    answer: Self.ok
                )
            }
        }

        @Sendable func recordCheque(_ name: String) async throws {
            guard let found = try await somebody(), let day = CalendarDate("1970-01-01") else { return }
            let chosen = found.lines.map(\.commitment.id).filter { _ in world.cluster.draw(3) == 0 }
            var payment = Commitments.OfflinePayment(for: chosen, method: .cheque, date: day)
            payment.promiser = found.own.id
            payment.amount = amount() / 2
            if world.cluster.draw(8) == 0 {
                forgive(found.own.id)
                payment.settles = true
            }
            payment.name = found.person.name ?? "A guest"
            try await act("parts paid by cheque", name) { [payment] node, key in
                try await node.commitments.record(payment, at: event, once: key, answer: Self.ok)
            }
        }

        /// Records an ordinary gift, and attaches it to two people at once.
        @Sendable func attach(_ name: String) async throws {
            guard let day = CalendarDate("1970-01-01") else { return }
            let entry = OfflineGiftEntry(
                amount: amount(),
                date: day,
                method: .cash,
                donor: ContactDetails(name: "A friend")
            )
            let gift = try await client.send("ordinary gifts", name, as: host) { node, key, respond in
                let draft = OfflineGifts.Draft(event: event, entry: entry, contact: nil, sendsReceipt: false)
                return try await node.registry[OfflineGifts.self].record(draft, for: organization, by: host, once: key)
                {
                    respond($0.id.rawValue)
                }
            }
            for _ in 0..<2 {
                guard let gift, let id = try await somebody()?.own.id else { return }
                try await act("attached gifts", name) { node, _ in
                    try await node.commitments.attach(gift, to: [], of: id, at: event, by: host)
                    return nil
                }
            }
        }

        @Sendable func takeBack(_ name: String) async throws {
            guard let gift = client.pick(try await somebody { !$0.gifts.isEmpty }?.gifts ?? [])?.reference else {
                return
            }
            try await act(gift.isOffline ? "voided parts" : "refunded parts", name) { node, key in
                if gift.isOffline {
                    return try await node.registry[OfflinePayments.self].apply(
                        .void,
                        to: .init(OfflineGiftID(gift.id), of: organization),
                        by: host,
                        once: key,
                        answer: Self.ok
                    )
                }
                let part = [Gift.Allocation(event: event, amount: 20)]
                return try await node.refunds.refund(
                    DonationID(gift.id),
                    part,
                    reason: nil,
                    by: host,
                    isPrivileged: false,
                    once: key,
                    answer: Self.ok
                )
            }
        }

        @Sendable func writeOff(_ name: String) async throws {
            guard let own = try await somebody()?.own, let id = client.pick(own.open)?.id else { return }
            forgive(own.id)
            let isMistake = world.cluster.draw(2) == 0
            try await act(isMistake ? "undone promises" : "written-off promises", name) { node, key in
                if isMistake {
                    return try await node.commitments.undo(id, at: event, by: host, once: key, answer: Self.ok)
                }
                return try await node.commitments.writeOff(id, at: event, by: host, once: key, answer: Self.ok)
            }
        }

        @Sendable func transfer(_ name: String) async throws {
            guard let id = client.pick(journal.withLockedValue { $0.tickets }),
                let receiver = client.pick(world.payers + BalanceScenario.others).flatMap({ Username("user\($0)") }),
                let holder = try await client.attempt(
                    "reading a ticket",
                    { try await $0.tickets.holders.ticket(id, for: host).ticket.holder }
                )
            else { return }
            try await act("transferred places", name, as: holder) { node, key in
                try await node.tickets.holders.give(id, to: receiver, once: key, answer: Self.ok)
            }
        }

        @Sendable func setPaddle(_ name: String) async throws {
            let known = journal.withLockedValue { $0 }
            guard let ticket = client.pick(known.tickets), let number = client.pick(known.paddles) else { return }
            try await act("changed paddles", name) { node, _ in
                try await node.registry[Seating.self].setPaddles([(ticket, number)], at: event, by: host)
                return nil
            }
        }

        @Sendable func merge(_ name: String) async throws {
            let users = world.payers + BalanceScenario.others
            guard let first = client.pick(users), let second = client.pick(users) else { return }
            try await act("merged donors", name) { node, _ in
                let duplicate = DonorID(first.rawValue)
                let donor = DonorID(second.rawValue)
                try await node.registry[DonorDirectory.self].merge(duplicate, into: donor, of: organization, by: host)
                return nil
            }
        }

        @Sendable func erase(_ name: String) async throws {
            let found = try await somebody { $0.person.promiser.user.map(BalanceScenario.others.contains) == true }
            guard let user = found?.person.promiser.user else { return }
            try await act("erased promisers", name) { node, _ in
                _ = try await node.registry[PersonalData.self].beginErasure(of: user, by: user)
                journal.withLockedValue { _ = $0.erased.insert(user) }
                return nil
            }
        }

        @Sendable func check(_ name: String) async throws {
            let found = try await client.attempt("checking balances") { [try await imbalance($0)].compactMap(\.self) }
            if let violation = found?.first { world.cluster.fail(violation) }
            if found != nil { world.cluster.count("balanced snapshots") }
        }

        private func unexplainedWriteOff(of found: CommitmentStatement, _ snapshot: Snapshot) async throws -> String? {
            let writtenOff = found.sum(\.writtenOff).amount
            guard writtenOff > 0, !journal.withLockedValue({ $0.forgiven.contains(found.own.id) }) else { return nil }
            var returned: Int64 = 0
            for gift in found.gifts where !gift.reference.isOffline {
                guard let payer = found.person.promiser.user,
                    let donation = try await snapshot.donation(DonationID(gift.reference.id), of: payer)?.record
                else { continue }
                returned += donation.total.amount - gift.net
            }
            return writtenOff <= returned ? nil : "nobody has written off \(writtenOff) of promiser \(found.own.id)"
        }

        /// Compares the balances of one snapshot with the event's own counters.
        func imbalance(_ node: PaymentNode) async throws -> String? {
            let snapshot = try await node.database.snapshot()
            let all = try await snapshot.commitmentStatements(of: event)
            for found in all {
                for (commitment, parts) in found.lines {
                    guard commitment.amount == parts.paid + parts.due + parts.writtenOff,
                        min(parts.paid, parts.due, parts.writtenOff) >= 0
                    else { return "commitment \(commitment.id) of \(commitment.amount) has \(parts)" }
                    let owner = journal.withLockedValue { $0.owners.updateValue(found.own.id, forKey: commitment.id) }
                    if owner ?? found.own.id != found.own.id { return "commitment \(commitment.id) has changed hands" }
                }
                if let violation = try await unexplainedWriteOff(of: found, snapshot) { return violation }
                let applied = found.gifts.reduce(0) { $0 + $1.applied }
                if applied != found.sum(\.paid).amount {
                    return "promiser \(found.own.id) has \(applied) applied, and another sum paid"
                }
            }
            let due = all.reduce(0) { $0 + $1.sum(\.due).amount }
            let promised = try await PaddleRaise(of: event, in: snapshot).promised
            if due != promised { return "the screen shows \(promised) promised, and \(due) are due" }
            let gifts = all.flatMap(\.gifts)
            if Set(gifts.map(\.reference)).count < gifts.count { return "a gift pays for two people" }
            let reader = try await GiftReader(of: organization, event: event, in: snapshot, details: [])
            let received = try await reader.all().collect { !$0.isVoid }
            let kept = received.filter { gift in
                gift.source == .online || gift.offline?.method == .cheque
                    || gifts.contains { $0.reference.id == gift.id }
            }
            let money = kept.reduce(0) { $0 + $1.net.amount }
            let listed = gifts.reduce(0) { $0 + $1.net }
            return money == listed ? nil : "\(money) was given for promises, which list \(listed)"
        }
    }

    // MARK: Audit

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let known = journal.withLockedValue { $0 }
        guard let event = known.event else { return nil }
        for found in try await node.database.snapshot().commitmentStatements(of: event) {
            guard let user = found.person.promiser.user, known.erased.contains(user) else { continue }
            if found.person.ownName != nil { return "promiser \(found.own.id) is erased, and has a name" }
        }
        return try await Dinner(event: event, world: world, journal: journal).imbalance(node)
    }
}
