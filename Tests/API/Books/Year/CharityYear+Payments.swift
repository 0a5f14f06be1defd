import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// Online money. The sandbox charges 1 % of a payment, and a fee for each dispute that is not won.
extension CharityYear {
    private static let disputeFee = 1_500

    func give(
        as payer: Int,
        by method: String = "card",
        to chosen: [Int]? = nil,
        isAnonymous: Bool = false
    ) async throws {
        let items = (chosen ?? [number(in: causes.indices)]).map {
            YearModel.Item(
                gross: newAmount(),
                cause: $0,
                method: method,
                date: today,
                donor: isAnonymous ? nil : payer,
                payer: payer
            )
        }
        let user = try await session(of: payer)
        if method == "wallet" { try await topUp(items.sum(\.gross), as: user) }
        try await scene.create("/v1/donations", body(items, #""anonymous": \#(isAnonymous)"#), as: user)
        var parts: [Int] = []
        for item in items { parts.append(try await record(item)) }
        if method == "card" { try recordCharge(parts) }
    }

    func topUp(_ amount: Int, as user: TestUser) async throws {
        try await scene.create(
            "/v1/wallet/top-ups",
            #"{"amount": \#(amount), "currency": "USD", "source": "tok_ok"}"#,
            as: user
        )
    }

    func beginSeries(of donor: Int) async throws {
        let item = recurringGift(newAmount(), from: donor)
        try await scene.create("/v1/recurring-gifts", body([item], #""interval": "monthly""#), as: session(of: donor))
        series.append((item.gross, donor))
        try await recordCharge([record(item)])
    }

    func recordRecurringGifts() async throws {
        try await scene.runJobs()
        for (amount, donor) in series { try await recordCharge([record(recurringGift(amount, from: donor))]) }
    }

    func buyTicket(adding gift: Int?) async throws {
        let payer = number(in: Self.accounts)
        let cause = number(in: causes.indices)
        let price = newAmount()
        let user = people[payer].account
        let event = causes[cause].id
        let type = try await scene.create(
            "/v1/events/\(event)/ticket-types",
            #"{"name": "Seat \#(price)", "price": \#(price), "valueReceived": \#(Self.ticketValue)}"#
        )
        let order = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
        let id = try await scene.create("/v1/reservations", order, as: user)
        if let gift {
            try await send(.put, "/v1/reservations/\(id)/gift", #"{"amount": \#(gift), "samePayment": true}"#, as: user)
        }
        let sale = try await scene.post("/v1/reservations/\(id)/payment", #"{"source": \#(GuestScene.card)}"#, as: user)
        let code = try require(sale.json["tickets"][0]["code"].string, "\(sale.text)")
        try await scene.runDelayedJobs()
        var ticket = YearModel.Item(gross: price, cause: cause, method: "card", date: today, isTicket: true)
        ticket.buyer = payer
        ticket.isAdmitted = model.items.count(where: \.isTicket).isMultiple(of: 2)
        if ticket.isAdmitted {
            try await send(.post, "/v1/check-ins", #"{"code": "\#(code)", "gate": "North", "nonce": "\#(id)"}"#)
        }
        var parts = [try await record(ticket, id: id)]
        if let gift {
            parts.append(
                try await record(
                    .init(gross: gift, cause: cause, method: "card", date: today, donor: payer, payer: payer)
                )
            )
        }
        try recordCharge(parts)
    }

    // MARK: Returns

    func refund() async throws -> Bool {
        guard let index = pickItem(where: { $0.isOnline && $0.net > 1 }) else { return false }
        let item = model.items[index]
        let amount = number(in: 0..<3) == 0 ? item.net : number(in: 1..<item.net)
        let path = item.isTicket ? "reservations" : "transactions"
        // A request without an amount also ends the ticket.
        let body = item.isTicket && amount == item.net ? "{}" : #"{"amount": \#(amount)}"#
        try await scene.create("/v1/\(path)/\(ids[index])/refunds", body)
        model.deduct(amount, as: "refunds", from: [index], by: \.net, on: today)
        return true
    }

    func refundInDashboard() async throws -> Bool {
        guard let (intent, parts) = pickCharge() else { return false }
        let amount = number(in: 1..<sum(\.net, of: parts))
        try require(scene.sandbox.refundInDashboard(intent, amount: Int64(amount), at: scene.now) != nil)
        try await scene.reconcile()
        model.deduct(amount, as: "refunds", from: parts, by: \.net, on: today)
        return true
    }

    func dispute() async throws -> Bool {
        guard let (intent, parts) = pickCharge() else { return false }
        charges.removeAll { $0.intent == intent }
        disputes.append((try require(scene.sandbox.dispute(intent, at: scene.now)), parts))
        // A dispute pauses its recurring gift.
        series.removeAll { $0.amount == model.items[parts[0]].gross }
        try await scene.reconcile()
        model.deduct(sum(\.net, of: parts), as: "chargebacks", from: parts, by: \.net, on: today)
        model.deduct(Self.disputeFee, as: "fees", from: parts, by: \.gross, on: today)
        return true
    }

    func closeDispute(isWon: Bool) async throws -> Bool {
        guard let index = pick(disputes.indices) else { return false }
        let (id, parts) = disputes.remove(at: index)
        scene.sandbox.perform(.closeDispute(id, isWon: isWon, returned: 0), at: scene.now)
        try await scene.server.platform.registry[Disputes.self].heard(ofDispute: id)
        try await scene.reconcile()
        guard isWon else { return true }
        model.deduct(-sum(\.chargedBack, of: parts), as: "chargebacks", from: parts, by: \.chargedBack, on: today)
        model.deduct(-Self.disputeFee, as: "fees", from: parts, by: \.gross, on: today)
        return true
    }

    // MARK: Charges

    private func recordCharge(_ parts: [Int]) throws {
        let total = sum(\.gross, of: parts)
        let charge = try require(scene.sandbox.charges(at: scene.now).last { $0.amount == total })
        charges.append((charge.id, parts))
        model.deduct(total / 100, as: "fees", from: parts, by: \.gross, on: today)
    }

    /// Half of the picks have two parts.
    private func pickCharge() -> (intent: String, parts: [Int])? {
        let count = number(in: 1..<3)
        return pick(charges.filter { $0.parts.count == count && sum(\.net, of: $0.parts) > 1 })
    }

    private func sum(_ amount: (YearModel.Item) -> Int, of parts: [Int]) -> Int {
        parts.map { model.items[$0] }.sum(amount)
    }

    private func recurringGift(_ amount: Int, from donor: Int) -> YearModel.Item {
        YearModel.Item(gross: amount, cause: 0, method: "card", date: today, donor: donor, payer: donor)
    }

    private func body(_ items: [YearModel.Item], _ more: String) -> String {
        let shares = items.map { #"{"eventId": "\#(causes[$0.cause].id)", "amount": \#($0.gross)}"# }
        let source = items[0].method == "card" ? GuestScene.card : #"{"type": "wallet"}"#
        return
            #"{"allocations": [\#(shares.joined(separator: ","))], "currency": "USD", "source": \#(source), \#(more)}"#
    }

    /// A guest makes a new visit each time.
    private func session(of person: Int) async throws -> TestUser {
        if let account = people[person].account { return account }
        let body = #"{"name": "\#(people[person].ownName)", "email": "lee@example.org"}"#
        let visit = try await scene.client.send(.post, "/v1/guests", [.authorization: ""], body: body)
        let token = try require(visit.json["accessToken"].string, "\(visit.text)")
        return TestUser(id: "", username: "", password: "", accessToken: token, refreshToken: "")
    }
}
