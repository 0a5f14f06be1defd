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

    private enum Step {
        case cheque, card, bounce, correction
    }

    let client: TicketClient
    let sale: TicketSale
    /// The number of orders to try even if the fault phase ends first.
    let minOrders: Int

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }
    private var organizer: UserID { TicketWorkload.organizer }

    /// Runs until the fault phase ends, and returns the orders.
    func run() async throws -> [Order] {
        var orders: [Order] = []
        var number: Int = 0
        while cluster.isFaultPhase || number < minOrders {
            try await cluster.sleep(.milliseconds(Int64(50 + cluster.draw(600))))
            number += 1
            let name = "order-\(sale.event)-\(number)"
            guard var order = try await add(name) else { continue }
            for (index, step) in steps().enumerated() { try await take(step, &order, "\(name)-\(index)") }
            // The buyers need the places too.
            if orders.count > 0 || cluster.draw(2) == 0 { try await cancel(order, name) }
            orders.append(order)
        }
        return orders
    }

    /// Half of the orders take the steps that lead to two card payments, which random steps would rarely do.
    private func steps() -> [Step] {
        guard cluster.draw(2) == 0 else { return [.cheque, .card, .bounce, .card] }
        let choices: [Step] = [.cheque, .cheque, .card, .card, .bounce, .correction]
        return (0..<cluster.draw(7)).map { _ in choices[cluster.draw(choices.count)] }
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

    private func take(_ step: Step, _ order: inout Order, _ name: String) async throws {
        let id = order.id
        let event = sale.event
        let organizer = organizer
        guard let seen = try await read(id) else { return }
        check(seen, order)
        switch step {
        case .card:
            if seen.reservation.acceptsCard { try await payByCard(order, seen, name) }
        case .bounce:
            guard let cheque = seen.offlinePayments.first(where: \.isKept) else { return }
            let change: PaymentChange = cluster.draw(3) == 0 ? .void : .bounce(on: cheque.date)
            _ = try await client.call("\(name) bounces") { node in
                try await node.registry[OfflinePayments.self].apply(change, to: cheque.id, at: event, by: organizer)
            }
            cluster.count("cheques bounced")
            order.received -= cheque.money.amount
        case .correction:
            _ = try await client.call("\(name) is corrected") { node in
                let orders = node.registry[StaffOrders.self]
                // A chargeback may have ended the order.
                do { try await orders.setBilling(.init(company: name), of: id, by: organizer) } catch is DomainError {}
            }
        case .cheque:
            guard seen.due.amount > 0 else { return }
            // After a bounce, a pending card payment may leave a rest, and a cheque above that is an invalid request.
            let mayLeaveRest = seen.reservation.hasPendingPayment && seen.offlinePayments.contains(where: \.isVoid)
            let amount = mayLeaveRest ? 1 : Int64(1 + cluster.draw(Int(seen.due.amount)))
            let entry = Self.cheque(amount)
            let paid = try await send(name, "part payments", by: organizer) { node, key in
                try await node.registry[StaffOrders.self].recordPayment(entry, of: id, once: key) { _ in Self.done }
            }
            if paid != nil { order.received += amount }
        }
    }

    /// A card must be charged the price less what has arrived.
    private func payByCard(_ order: Order, _ seen: Sale, _ name: String) async throws {
        let cards = SandboxCard.allCases.filter { $0 != .wrongMode && $0 != .authenticationRequired }
        let card = (cluster.draw(2) == 0 ? .ok : cards[cluster.draw(cards.count)]).rawValue
        let charged = try await send(name, "card payments for unpaid orders", by: order.holder) { node, key in
            let reservations = node.tickets.reservations
            return try await reservations.pay(order.id, fromCard: card, returnURL: "https://example.org", once: key) {
                RecordedResponse(status: 200, content: Array("\($0.payment?.money.amount ?? 0)".utf8))
            }
        }
        guard let charged else { return }
        if order.received > 0 { cluster.count("cards after a part payment") }
        if seen.offlinePayments.contains(where: \.isVoid) { cluster.count("cards after a bounce") }
        // A payment that was pending may have arrived since the sale was read.
        if seen.reservation.hasPendingPayment { return }
        let due = TicketWorkload.price - order.received - seen.reservation.total.amount
        if charged != "\(due)" { cluster.fail("order \(order.id) owed \(due), and its card was charged \(charged)") }
    }

    /// One refund must return the money of all the order's cards.
    private func cancel(_ order: Order, _ name: String) async throws {
        let cancelled = try await send(name + "-cancel", "orders cancelled", by: organizer) { node, key in
            try await node.tickets.reservations.refund(order.id, RefundDraft(), once: key) {
                RecordedResponse(status: 200, content: Array("\($0.further.count)".utf8))
            }
        }
        guard let cancelled, let sale = try await read(order.id) else { return }
        if cancelled != "0" { cluster.count("refunds to several cards") }
        let kept = sale.reservation.total.amount - sale.returns.total
        if kept > 0 { cluster.fail("order \(order.id) is cancelled, and has kept \(kept) of its cards' money") }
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
