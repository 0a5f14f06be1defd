import DomainHarness
import HTTPTypes

@testable import APITestSupport

extension ModelRun {
    var reversalSteps: [Step] {
        let paid = site.orders.filter { $0.refundable > 0 }
        // The simulator covers reversals that overlap at the gateway.
        let charges = paid.filter { $0.source == .card && !$0.refundsFail }
        return [
            step(6, paid, refund),
            step(2, charges.filter { $0.chargeback.total == 0 }, refundInDashboard),
            step(4, charges.filter { $0.dispute == nil }, chargeBack),
            step(3, site.orders.filter { $0.dispute?.isOpen == true }, decideDispute),
        ]
    }

    private func refund(_ order: ModelOrder) async throws {
        let amount = share(of: order.refundable)
        let manager = pick(order.seller.managers)
        let refusal = site.refusal(ofRefund: amount, of: order)
        if refusal == nil { site.refund(amount, of: order, by: manager) }
        let body = #"{"amount": \#(amount)}"#
        try await send(.post, order.path + "/refunds", body, as: manager, refusedWith: refusal.map { [$0] } ?? [])
        try await settleWithGateway()
    }

    private func refundInDashboard(_ order: ModelOrder) async throws {
        let amount = share(of: order.refundable)
        note("the dashboard refunds \(amount) of order \(order.id)")
        site.refund(amount, of: order, by: nil)
        sandbox.refundInDashboard(order.charge, amount: Int64(amount), at: gatewayTime)
        try await settleWithGateway()
    }

    private func chargeBack(_ order: ModelOrder) async throws {
        let amount = share(of: order.refundable)
        note("the bank charges back \(amount) of order \(order.id)")
        let dispute = sandbox.dispute(order.charge, amount: Int64(amount), at: gatewayTime)
        site.chargeBack(amount, of: order, dispute: dispute ?? "")
        try await settleWithGateway()
    }

    private func decideDispute(of order: ModelOrder) async throws {
        guard let dispute = order.dispute else { return }
        let isWon = dice.oneIn(2)
        note("the dispute of order \(order.id) is \(isWon ? "won" : "lost")")
        site.decideDispute(of: order, isWon: isWon)
        if isWon {
            sandbox.win(dispute: dispute.id, at: gatewayTime)
        } else {
            sandbox.lose(dispute: dispute.id, at: gatewayTime)
        }
        try await settleWithGateway()
    }
}
