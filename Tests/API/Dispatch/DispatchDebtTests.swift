import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Nobody owes an amount that they did not see or confirm, and an admin can end any debt.
@Suite struct DispatchDebtTests {
    private static let received = #"{"received": true}"#
    private static let writeOff = #"{"currency": "USD", "reason": "Hardship"}"#

    private static func debts(_ api: DispatchScene) async throws -> [String: Int] {
        let items = try await api.client.send(.get, "/v1/debts").json["items"].array ?? []
        return Dictionary(uniqueKeysWithValues: items.map { ($0["userId"].string ?? "", $0["amount"].int ?? 0) })
    }

    @Test func cashThatTheAssociateDidNotConfirmIsNobodysDebt() async throws {
        try await DispatchScene.run { api in
            let (request, order) = try await api.order(api.service(#", "baseFee": 2000, "cancelFee": 100000000"#))
            try await api.runJobs(after: .seconds(121))
            try await api.post(request + "/cancel", as: api.rita)
            try await expectEqual(api.post(order + "/cash", as: api.mia, Self.received).status, 403)
            try await expectEqual(api.status(of: order), "unpaid")
            try await expectEqual(Self.debts(api), [:])
            try await api.post(order + "/cash", as: api.alan, Self.received)
            try await expectEqual(Self.debts(api), [api.alan.id: 300])
        }
    }

    @Test func theRefundOfAStoredOrderReversesTheBookingOfItsGuarantor() async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service(#", "baseFee": 2000"#))
            try await api.closeWithGuarantor(order, api.mia)
            try await expectEqual(api.get(order, as: api.mia).json["payment"]["guarantorId"].string, api.mia.id)
            try await expectEqual(Self.debts(api), [api.mia.id: 300])
            try await api.post(order + "/refunds", as: api.mia, #"{"amount": 1000}"#)
            try await expectEqual(Self.debts(api), [api.mia.id: 150])
            try await expectEqual(api.me(api.alan)["balances"], .array([]))
        }
    }

    @Test func anAdminWritesOffAnAssociatesDebtAndARefundDoesNotPayItOut() async throws {
        try await DispatchScene.run { api in
            let order = try await api.finishedOrder(api.service())
            try await api.post(order + "/cash", as: api.alan, Self.received)
            try await expectEqual(Self.debts(api), [api.alan.id: 225])
            let settled = try await api.client.send(
                .post,
                "/v1/users/\(api.alan.id)/debt/write-off",
                body: Self.writeOff
            )
            expectEqual(settled.json["amount"].int, 225)
            try await expectEqual(Self.debts(api), [:])
            try await expectEqual(api.post(order + "/refunds", as: api.mia).status, 201)
            try await expectEqual(api.me(api.alan)["balances"].array?.first?["amount"].int, 0)
            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.alan.id)").status, <, 300)
        }
    }

    @Test func aNoShowCostsAtMostTheEstimateAndAnAdminCanWaiveIt() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service(#", "baseFee": 100, "cancelFee": 100000000, "noShowSeconds": 0"#)
            let order = try await api.order(service, #", "address": "Zebra Street""#).order
            try await api.post(order + "/arrive", as: api.alan)
            try await expectEqual(api.post(order + "/no-show", as: api.alan).json["bill"]["total"].int, 100)
            try await api.runJobs(after: .seconds(301))
            try await expectEqual(api.ask(service).code, "unpaid-order")
            let unpaid = try await api.client.send(.get, "/v1/users/\(api.rita.id)/unpaid-orders")
            expectEqual(unpaid.json["items"].array?.count, 1)
            expectNotContains(unpaid.text, "Zebra")
            let waived = try await api.client.send(.post, order + "/waive", body: #"{"reason": "Abuse"}"#)
            expectEqual(waived.json["status"].string, "closed")
            expectNotContains(waived.text, "Zebra")
            try await expectEqual(api.ask(service).status, 201)
        }
    }

    @Test func aMigrationFindsTheDebtsAndConsentOfEarlierOrders() async throws {
        try await DispatchScene.run { api in
            try FrozenRows("cash-order-of-level-3").load(into: api.server.backend, api.server.platform.services)
            try await expectEqual(Self.debts(api), [:])
            try await expectEqual(api.list("consent", api.organization + "/associates", as: api.mia), ["invited"])
            try await api.server.migrate("cash-order-of-level-3")
            try await expectEqual(Self.debts(api), [api.alan.id: 225])
            try await expectEqual(api.list("consent", api.organization + "/associates", as: api.mia), ["accepted"])
        }
    }
}
