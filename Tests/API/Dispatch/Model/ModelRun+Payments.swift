import DomainHarness
import HTTPTypes
import PaymentSandbox

@testable import APITestSupport

extension ModelRun {
    var paymentSteps: [Step] {
        let unpaid = site.orders.filter { $0.status == .unpaid }
        return [step(6, unpaid, pay), step(2, unpaid, correct), step(1, unpaid, waive)]
    }

    func pay(_ order: ModelOrder) async throws {
        let tip = dice.oneIn(2) ? 0 : dice.number(in: 1...500)
        guard let requester = order.requester else { return try await payCash(order, tip: tip) }
        switch dice.number(in: 1...6) {
        case 1: try await payFromWallet(order, tip: tip, by: requester)
        case 2, 3: try await payCash(order, tip: tip)
        default: try await payByCard(order, tip: tip, by: requester)
        }
    }

    /// Tops a wallet up until it holds at least this amount.
    func fillWallet(of person: ModelPerson, to amount: Int) async throws {
        guard person.wallet < amount else { return }
        let missing = amount - person.wallet + pick([0, 0, 250])
        site.topUp(missing, of: person)
        try await post(
            "/v1/wallet/top-ups",
            #"{"amount": \#(missing), "currency": "USD", "source": "tok_ok"}"#,
            as: person
        )
    }

    private func payFromWallet(_ order: ModelOrder, tip: Int, by requester: ModelPerson) async throws {
        try await fillWallet(of: requester, to: (order.bill?.total ?? 0) + tip)
        site.events.insert(.walletPayment)
        site.pay(order, from: .wallet, tip: tip)
        try await post(order.path + "/payment", #"{"source": {"type": "wallet"}, "tip": \#(tip)}"#, as: requester)
    }

    private func payByCard(_ order: ModelOrder, tip: Int, by requester: ModelPerson) async throws {
        let card: SandboxCard = pick([.ok, .ok, .late, .twice, .refundLate, .refundFails, .lateDeclined])
        if card == .lateDeclined {
            site.announce(.cardDeclined, order.request)
        } else {
            site.events.insert(order.isOverdue ? .lateCardPayment : .cardPayment)
            site.pay(order, from: .card, tip: tip)
        }
        let body = #"{"source": \#(CheckoutScene.card(card.rawValue)), "tip": \#(tip)}"#
        try await send(.post, order.path + "/payment", body, as: requester)
        try await settleWithGateway()
        order.charge = sandbox.charges(at: gatewayTime).last?.id ?? ""
        order.refundsFail = card == .refundFails
    }

    // MARK: Cash

    private func payCash(_ order: ModelOrder, tip: Int) async throws {
        let isEngaged = order.seller.engages(order.associate)
        if let requester = order.requester, !dice.oneIn(4) {
            site.announce(.cashOffered, order.request, amount: (order.bill?.total ?? 0) + tip)
            try await post(order.path + "/payment", #"{"source": {"type": "cash"}, "tip": \#(tip)}"#, as: requester)
            if isEngaged, !dice.oneIn(3) { return try await denyCash(order, tip: tip) }
        }
        let person = isEngaged && !dice.oneIn(4) ? order.associate : pick(order.seller.managers)
        try await confirmCash(order, tip: tip, by: person)
    }

    private func denyCash(_ order: ModelOrder, tip: Int) async throws {
        let path = order.path + "/cash"
        let manager = pick(order.seller.managers)
        site.announce(.cashDenied, order.request)
        try await post(path, #"{"received": false}"#, as: order.associate)
        if site.isTrusted(order.seller), dice.oneIn(2) {
            site.events.insert(.denialWithdrawn)
            return try await confirmCash(order, tip: tip, by: order.associate)
        }
        guard dice.oneIn(3) else { return try await confirmCash(order, tip: tip, by: manager) }
        site.announce(.cashRejected, order.request)
        try await post(path, #"{"received": false}"#, as: manager)
    }

    private func confirmCash(_ order: ModelOrder, tip: Int, by person: ModelPerson) async throws {
        let body = #"{"received": true, "tip": \#(tip)}"#
        guard person === order.associate || site.isTrusted(order.seller) else {
            site.events.insert(.cashRefusedToManager)
            try await send(.post, order.path + "/cash", body, as: person, refusedWith: ["forbidden"])
            return try await confirmCash(order, tip: tip, by: order.associate)
        }
        site.confirmCash(order, tip: tip, by: person)
        try await post(order.path + "/cash", body, as: person)
    }

    // MARK: Lower bills

    private func correct(_ order: ModelOrder) async throws {
        let price = dice.oneIn(3) ? 0 : dice.number(in: 0...(order.bill?.gross ?? 1) - 1)
        site.events.insert(.corrected)
        site.bill(order, gross: price)
        let body = #"{"price": \#(price), "reason": "Too long"}"#
        try await post(order.path + "/correct", body, as: pick(order.seller.managers))
    }

    private func waive(_ order: ModelOrder) async throws {
        site.waive(order)
        try await post(order.path + "/waive", #"{"reason": "Hardship"}"#, as: pick(order.seller.managers))
    }
}
