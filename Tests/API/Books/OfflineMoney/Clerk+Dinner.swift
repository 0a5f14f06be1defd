import Domain
import HTTPTypes

@testable import APITestSupport

/// The ids of the model's dinner.
struct DinnerRecords {
    var id = ""
    var seat = ""
    var orders: [(id: String, tickets: [String], invoice: String)] = []
    var promises: [(id: String, promiser: String)] = []
    var wrongWriteOffs: [Int] = []
    /// Whether the dinner is cancelled, but the job that cancels its orders has not run yet.
    var isCancelling = false

    var path: String { "/v1/events/\(id)" }
}

/// Orders, promises and cancellations. They happen in Gala, so they are never late.
extension Clerk {
    func openDinner() async throws {
        dinner.id = try await createEvent("Dinner")
        let seat: [String: Any] = [
            "name": "Seat", "price": ModelCharity.seatPrice, "valueReceived": ModelCharity.seatValue,
        ]
        dinner.seat = try await send(.post, dinner.path + "/ticket-types", seat)["id"].plain
        for guest in ModelCharity.guests { _ = try await donorID(guest) }
        try await takeOrder()
        try await takePromise()
    }

    /// An order is on invoice, or comes with a cheque for an agreed price.
    func takeOrder() async throws {
        if charity.isDinnerCancelled { return }
        let buyer = dice.number(in: ModelCharity.guests)
        let seats = dice.number(in: 1...2)
        let hasInvoice = charity.orders.isEmpty || dice.oneIn(3)
        let price = seats * (ModelCharity.seatPrice - (hasInvoice ? 0 : ModelCharity.discount))
        var body: [String: Any] = ["ticketTypeId": dinner.seat, "quantity": seats, "name": ModelCharity.names[buyer]]
        body["email"] = Self.email(buyer)
        if hasInvoice {
            body["payment"] = "invoice"
            body["address"] = Self.address(buyer)
        } else {
            body["payment"] = "cheque"
            body["amount"] = price
            body["final"] = true
            body["date"] = today.description
        }
        let order = try await send(.post, dinner.path + "/staff-orders", body)
        let invoice = hasInvoice ? try await items("/ticket-invoices").first?["number"].string : nil
        dinner.orders.append((order["id"].plain, order["tickets"].elements.map { $0["id"].plain }, invoice ?? ""))
        charity.orders.append(.init(buyer: buyer, seats: seats, price: price, hasInvoice: hasInvoice))
        if hasInvoice { return }
        let index = charity.payments.count
        charity.receive(price, from: buyer, for: .order(charity.orders.count - 1), by: .cheque)
        entries[index] = Entry(id: order["id"].plain, payment: charity.payments[index])
    }

    /// Each party makes one.
    func takePromise() async throws {
        let index = charity.promises.count
        guard index < charity.orders.count, charity.orders[index].price > 0 else { return }
        let amount = dice.number(in: 100_000...200_000)
        try await send(.put, dinner.path + "/parties/\(dinner.orders[index].id)/paddle", ["paddle": 101 + index])
        let promise = try await send(.post, dinner.path + "/commitments", ["paddle": 101 + index, "amount": amount])
        dinner.promises.append((promise["id"].plain, promise["promiserId"].plain))
        charity.promises.append(.init(guest: charity.orders[index].buyer, amount: amount))
    }

    func writeOff() async throws {
        guard let index = dice.pick(charity.promises.indices), charity.due(ofPromise: index) > 0 else { return }
        try await settle(charity.payments(for: .promise(index)))
        try await send(.post, dinner.path + "/commitments/\(dinner.promises[index].id)/write-off")
        if dice.oneIn(3) { charity.promises[index].isWrittenOff = true } else { dinner.wrongWriteOffs.append(index) }
    }

    func reopenPromises() async throws {
        while let index = dinner.wrongWriteOffs.popLast() {
            try await send(.post, dinner.path + "/commitments/\(dinner.promises[index].id)/reopen")
        }
    }

    /// Returns whether the payments for an order exceed its price, for example since a seat was cancelled.
    func isOverpaid(_ purpose: ModelCharity.Purpose) -> Bool {
        guard case .order(let index) = purpose else { return false }
        let order = charity.orders[index]
        let paid = charity.payments.filter { $0.purpose == purpose }.map(\.amount)
        return order.isOverpaid || order.seats < dinner.orders[index].tickets.count && paid.total > order.price
    }

    /// Cancels the dinner, an order or one of its seats. Money for them may have arrived without being entered.
    func cancelSomething() async throws {
        guard let index = dice.pick(charity.orders.indices) else { return }
        let order = charity.orders[index]
        let path = "/v1/reservations/\(dinner.orders[index].id)/refunds"
        switch dice.number(in: 1...5) {
        case 1:
            try await send(.post, dinner.path + "/cancel")
            charity.isDinnerCancelled = true
            dinner.isCancelling = true
            for index in charity.orders.indices { charity.orders[index].price = 0 }
        case 2:
            try await send(.post, path)
            charity.orders[index].price = 0
        case _ where order.seats == 2:
            try await settle(charity.payments(for: .order(index)))
            try await send(.post, path, ["ticketIds": [dinner.orders[index].tickets[1]]])
            let share = ModelCharity.seatPrice - (order.hasInvoice ? 0 : ModelCharity.discount)
            // An earlier refund counts towards the cancelled seat.
            charity.orders[index].price = min(order.price, share)
            charity.orders[index].seats = 1
        default: break
        }
    }
}

extension ReadJSON {
    var elements: [ReadJSON] { array ?? [] }
}
