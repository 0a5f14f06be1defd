import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// What happens to tickets after their sale. Banks dispute a part or all of a charge, staff refund in the gateway's
/// dashboard, and refunds fail. The organizer ends tickets, refunds money and moves the event.
///
/// The small event sells few tickets by card, so a patron also buys some for the dinner.
struct TicketChanges: Sendable {
    static let patron = UserID(60)
    /// Faults can stall a whole fault phase, so the remaining steps follow it.
    private static let minSteps = 40
    /// The reason of each refund whose amount the organizer has stated.
    static let decision = "The organizer's decision"

    let client: TicketClient
    let dinner: TicketSale
    let cards: TicketCards

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }
    private var organizer: UserID { TicketWorkload.organizer }

    func run() async throws {
        let patron = TicketBuyer(user: Self.patron, client: client, sale: dinner)
        var number = 0
        while cluster.isFaultPhase || number < Self.minSteps {
            try await cluster.sleep(.milliseconds(Int64(20 + cluster.draw(200))))
            number += 1
            if let id = pick(client.journal.purchases.suffix(3)), cluster.draw(7) != 0 {
                try await change(id, "change-\(number)")
            } else {
                try await patron.buyByCard("patron-\(number)")
            }
            if cluster.draw(3) == 0 { try await cards.deliver(cluster) }
        }
    }

    private func change(_ id: ReservationID, _ name: String) async throws {
        let organizer = organizer
        let read = try await client.call("reservation \(id)") { node in
            try await node.tickets.reservations.reservation(id, for: organizer)
        }
        guard let shown = read else { return }
        switch cluster.draw(16) {
        case 0: try await move(shown.reservation.event)
        case 1..<7: try await refund(shown, name)
        case 7..<11: if let dispute = pick(cards.sandbox.openDisputes) { decide(dispute) }
        default: if let payment = shown.payment { actAtGateway(on: payment) }
        }
    }

    /// A dispute may stay open for months, so the closing phase decides the remaining ones.
    func decideDisputes() { for dispute in cards.sandbox.openDisputes { decide(dispute) } }

    private func pick<Item>(_ items: [Item]) -> Item? { items.isEmpty ? nil : items[cluster.draw(items.count)] }

    // MARK: At the gateway

    private func actAtGateway(on payment: Payment) {
        guard let intent = payment.intent else { return }
        let charged = payment.money.amount
        let gift = payment.giftPart?.amount ?? 0
        let amounts = [TicketWorkload.price, charged - gift, gift, Int64(1 + cluster.draw(Int(charged))), charged]
        let amount = pick(amounts.filter { $0 > 0 })
        switch cluster.draw(5) {
        case 0, 1:
            if cards.sandbox.refundInDashboard(intent, amount: amount) != nil { cluster.count("dashboard refunds") }
        case 2, 3:
            guard cards.sandbox.dispute(intent, amount: amount) != nil else { return }
            cluster.count(amount == charged ? "full disputes" : "partial disputes")
        default:
            guard let refund = pick(cards.sandbox.with { $0.refunds(of: intent, at: 0) }) else { return }
            cards.sandbox.perform(.failRefund(refund.id))
            cluster.count("failed refunds")
        }
    }

    private func decide(_ dispute: SandboxDispute) {
        switch cluster.draw(4) {
        case 0: cards.sandbox.win(dispute: dispute.id)
        case 1: cards.sandbox.lose(dispute: dispute.id, returning: Int64(cluster.draw(Int(dispute.amount))))
        default: cards.sandbox.lose(dispute: dispute.id)
        }
    }

    // MARK: In Gala

    /// Ends a ticket with its default refund or with a stated one, or refunds only money.
    private func refund(_ shown: VisibleReservation, _ name: String) async throws {
        guard let ticket = pick(shown.reservation.tickets) else { return }
        let price = TicketWorkload.price
        let isByBuyer = cluster.draw(4) == 0
        let (draft, counter) =
            switch cluster.draw(4) {
            case _ where isByBuyer: (RefundDraft(tickets: [ticket]), "single tickets returned")
            case 0: (RefundDraft(amount: price, reason: Self.decision), "refunds of money only")
            case 1:
                (
                    RefundDraft(tickets: [ticket], amount: pick([0, 3, price]), reason: Self.decision),
                    "tickets ended with a stated amount"
                )
            default: (RefundDraft(tickets: [ticket]), "tickets ended by the organizer")
            }
        let id = shown.reservation.id
        let caller = isByBuyer ? shown.reservation.holder : organizer
        let key = RequestKey(caller: caller, route: "POST /refunds/\(id)", key: name, fingerprint: [6])
        let result = try await client.sendUntilKnown(name) { node in
            try await node.tickets.reservations.refund(id, draft, once: key) { _ in
                RecordedResponse(status: 201, content: [])
            }.conclusion
        }
        if case .answered = result { cluster.count(counter) }
    }

    /// Moves the event to a day that no jump of the calendar reaches.
    private func move(_ id: EventID) async throws {
        let organizer = organizer
        let days = 4_000 + cluster.draw(100)
        let isMoved = try await client.call("the move of the event") { node in
            let starts = node.database.estimatedNow.instant.advanced(by: .seconds(days * 86_400))
            do {
                _ = try await node.events.change(id, seen: node.events.event(id).version, by: organizer) { event in
                    var details = event.details
                    details.starts = starts
                    return details
                }
                return true
            } catch let error as DomainError where error.kind == .stale {
                // An earlier attempt has committed in the meantime.
                return false
            }
        }
        if isMoved == true { cluster.count("moves of the event") }
    }
}
