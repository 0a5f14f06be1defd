import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// An organizer who adds orders that are unpaid or paid in part. Cheques arrive and bounce, cards pay what is due, and
/// most orders are cancelled.
struct TicketStaff: Sendable {
    /// An order, and the offline money that this client knows to have been recorded and not voided.
    struct Order: Sendable {
        let id: ReservationID
        let holder: UserID
        var received: Int64 = 0
    }

    let client: TicketClient
    let sale: TicketSale

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }
    private var organizer: UserID { TicketWorkload.organizer }

    /// Runs until the fault phase ends, and returns the orders.
    func run() async throws -> [Order] {
        var orders: [Order] = []
        var number: Int = 0
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(50 + cluster.draw(600))))
            number += 1
            guard var order = try await add("order-\(number)") else { continue }
            for step in 0..<cluster.draw(7) { try await change(&order, "order-\(number)-\(step)") }
            // The buyers need the places too.
            if orders.count > 0 || cluster.draw(2) == 0 { try await cancel(order, "order-\(number)") }
            orders.append(order)
        }
        return orders
    }

    private func add(_ name: String) async throws -> Order? {
        let item = ReservationDraft.Item(type: sale.types[0], quantity: 1)
        let part = cluster.draw(2) == 0 ? 0 : Int64(1 + cluster.draw(Int(TicketWorkload.price) / 2))
        let settlement: StaffOrders.Draft.Settlement = part == 0 ? .invoice(payBy: nil) : .offline(Self.cheque(part))
        let draft = StaffOrders.Draft(item, name: name, email: "sponsor@example.org", settlement)
        let event = sale.event
        let added = try await send(name, "unpaid orders", by: organizer) { node, key in
            try await node.registry[StaffOrders.self].add(draft, to: event, once: key) { shown in
                RecordedResponse(
                    status: 201,
                    content: Array("\(shown.reservation.id) \(shown.reservation.holder)".utf8)
                )
            }
        }
        guard let ids = added?.split(separator: " ").compactMap({ UInt64($0) }) else { return nil }
        return Order(id: ReservationID(ids[0]), holder: UserID(ids[1]), received: part)
    }

    private func change(_ order: inout Order, _ name: String) async throws {
        let id = order.id
        let event = sale.event
        let organizer = organizer
        guard let seen = try await read(id) else { return }
        check(seen, order)
        switch cluster.draw(5) {
        case 0 where seen.reservation.acceptsCard, 4 where seen.reservation.acceptsCard:
            let cards = SandboxCard.allCases.filter { $0 != .wrongMode && $0 != .authenticationRequired }
            let card = cards[cluster.draw(cards.count)].rawValue
            let paid = try await send(name, "card payments for unpaid orders", by: order.holder) { node, key in
                try await node.tickets.reservations.pay(id, fromCard: card, returnURL: "https://example.org", once: key)
                {
                    _ in Self.done
                }
            }
            if paid != nil, order.received > 0 { cluster.count("cards after a part payment") }
            if paid != nil, seen.offlinePayments.contains(where: \.isVoid) { cluster.count("cards after a bounce") }
        case 1:
            guard let cheque = seen.offlinePayments.first(where: \.isKept) else { return }
            _ = try await client.call("\(name) bounces") { node in
                try await node.registry[OfflinePayments.self].apply(.void, to: cheque.id, at: event, by: organizer)
            }
            cluster.count("cheques bounced")
            order.received -= cheque.money.amount
        case 2:
            _ = try await client.call("\(name) is corrected") { node in
                let orders = node.registry[StaffOrders.self]
                // A chargeback may have ended the order.
                do { try await orders.setBilling(.init(company: name), of: id, by: organizer) } catch is DomainError {}
            }
        default:
            guard seen.due.amount > 0 else { return }
            let amount = Int64(1 + cluster.draw(Int(seen.due.amount)))
            let entry = Self.cheque(amount)
            let paid = try await send(name, "part payments", by: organizer) { node, key in
                try await node.registry[StaffOrders.self].recordPayment(entry, of: id, once: key) { _ in Self.done }
            }
            if paid != nil { order.received += amount }
        }
    }

    private func cancel(_ order: Order, _ name: String) async throws {
        _ = try await send(name + "-cancel", "orders cancelled", by: organizer) { node, key in
            try await node.tickets.reservations.refund(order.id, RefundDraft(), once: key) { _ in Self.done }
        }
    }

    /// The sponsors whose bank asks for a confirmation give or refuse it. An order has no hold whose expiry would end the
    /// payment, which would wait for half an hour.
    func authenticate(_ orders: [Order], _ cards: TicketCards) async throws {
        for order in orders {
            let isWilling = cluster.draw(2) == 0
            let isCounted = try await client.call("the bank of \(order.id)") { node in
                let payment = try await node.tickets.reservations.reservation(order.id, for: order.holder).payment
                guard let intent = payment?.intent, payment?.nextAction != nil else { return false }
                cards.authenticate(intent, isWilling: isWilling, at: node.database.estimatedNow.instant)
                return true
            }
            if isCounted == true { cluster.count("late confirmations") }
        }
    }

    /// Each sale, and the event's sums, must have exactly the money that was recorded.
    func audit(_ orders: [Order]) async throws {
        var due: Int64 = 0
        for order in orders {
            guard let found = try await read(order.id) else { return }
            due += found.due.amount
            check(found, order)
        }
        let id = sale.event
        let sums = try await client.call("the sums of offline sales") { node in
            let snapshot = try await node.database.snapshot()
            let event = try await snapshot.requiredEvent(id)
            return try await [
                snapshot.ticketIncome(of: [event])[0].offline.amount, snapshot.amountDue(to: event).amount,
            ]
        }
        let expected = [orders.reduce(0) { $0 + $1.received }, due]
        if let sums, sums != expected { cluster.fail("offline money and amount due are \(sums), not \(expected)") }
    }

    /// Nobody agrees on another price, so what is due must be the ticket's price less what has arrived.
    private func check(_ sale: Sale, _ order: Order) {
        let arrived = order.received + sale.reservation.total.amount
        let due = sale.reservation.status == .paid ? TicketWorkload.price - arrived : 0
        if [sale.price.amount, sale.paid.amount, sale.due.amount] == [TicketWorkload.price, arrived, due] { return }
        cluster.fail(
            "order \(order.id) of \(sale.price) has received \(arrived), shows \(sale.paid) and owes \(sale.due)"
        )
    }

    private static func cheque(_ amount: Int64) -> OfflineSale.Entry {
        OfflineSale.Entry(amount: amount, method: .cheque, date: CalendarDate(daysSince1970: 0), reference: nil)
    }

    private static let done = RecordedResponse(status: 200, content: [])

    private func read(_ id: ReservationID) async throws -> Sale? {
        let organizer = organizer
        return try await client.call("sale \(id)") { try await $0.registry[StaffOrders.self].sale(id, for: organizer) }
    }

    /// Returns the response's content, or nil if the request was refused.
    private func send(
        _ name: String,
        _ counter: String,
        by user: UserID,
        _ request: @escaping @Sendable (PaymentNode, RequestKey) async throws -> IdempotentResult
    ) async throws -> String? {
        let key = RequestKey(caller: user, route: "POST /orders", key: name, fingerprint: [5])
        let result = try await client.sendUntilKnown(name) { try await request($0, key).conclusion }
        guard case .answered(let answer) = result else { return nil }
        cluster.count(counter)
        return String(decoding: answer.content, as: UTF8.self)
    }
}
