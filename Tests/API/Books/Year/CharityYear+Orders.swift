import Domain
import DomainHarness
import PaymentSandbox
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// Orders of a helper's work. On a platform, their money is in neither the charity's ledger nor its books.
extension CharityYear {
    /// Takes an order through four months: it is paid by card, a part is refunded, the rest is charged back, and the
    /// dispute is won, except for that of the year's last order.
    func advanceOrder(inMonth number: Int) async throws {
        guard !number.isMultiple(of: 4), let order = model.orders.last else { return try await placeOrder() }
        let disputes = scene.server.platform.registry[Disputes.self]
        let rest = YearModel.Order.parts - order.refundedParts
        switch number % 4 {
        case 1:
            let amount = order.total(ofParts: order.refundedParts)
            try await scene.create("/v1/orders/\(order.id)/refunds", #"{"amount": \#(amount)}"#)
            model.move(-order.refundedParts, as: "refund", on: today)
        case 2:
            let amount = Int64(order.total(ofParts: rest))
            orderDispute = try require(scene.sandbox.dispute(order.intent, amount: amount, at: scene.now))
            try await disputes.heard(ofDispute: orderDispute)
            model.move(-rest, as: "chargeback", on: today)
        default:
            guard number < 11 else { return }
            scene.sandbox.win(dispute: orderDispute, at: scene.now)
            try await disputes.heard(ofDispute: orderDispute)
            model.move(rest, as: "chargeback-won", on: today)
        }
    }

    private func placeOrder() async throws {
        let price = 1_000 * Int.random(in: 1..<20, using: &orderRandom)
        try dispatch.move(dispatch.alan, to: 100)
        try await dispatch.shift(dispatch.alan, online: true)
        let service = try await dispatch.service(#", "baseFee": \#(price), "taxBasisPoints": 2000"#)
        let path = try await dispatch.finishedOrder(service, minutes: 1)
        try await scene.create(path + "/payment", #"{"source": \#(GuestScene.card)}"#, as: dispatch.rita)
        let order = YearModel.Order(
            id: String(path.dropFirst("/v1/orders/".count)),
            intent: scene.lastIntent,
            price: price,
            refundedParts: .random(in: 1..<YearModel.Order.parts, using: &orderRandom)
        )
        model.orders.append(order)
        model.move(YearModel.Order.parts, as: "order", on: today)
    }
}

extension YearModel {
    /// An order with 20 % of tax, of whose price the platform keeps 15 %. It is returned in whole parts.
    struct Order {
        static let parts = 10

        let id: String
        let intent: String
        let price: Int
        let refundedParts: Int
        var movements: [(date: String, kind: String, parts: Int)] = []

        func total(ofParts count: Int) -> Int { percent(120, ofParts: count) }

        func percent(_ percent: Int, ofParts count: Int) -> Int { price * percent * count / (100 * Self.parts) }
    }

    /// Records that some parts of the newest order were paid or, if `parts` is negative, returned.
    fileprivate mutating func move(_ parts: Int, as kind: String, on date: String) {
        orders[orders.count - 1].movements.append((date, kind, parts))
    }
}
