import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

/// Helping Hands on 10 March 2031. An order costs 100.00 plus 20.00 tax, of which Alan earns 85.00.
struct SellerScene {
    static let card = #"{"source": {"type": "card", "token": "tok_ok"}}"#

    let api: DispatchScene
    let treasurer: TreasurerScene
    private let service: String

    static func run(_ script: @Sendable (SellerScene) async throws -> Void) async throws {
        let sandbox = SandboxWorld()
        try await DispatchScene.run(sandbox: sandbox) { api in
            let treasurer = TreasurerScene(
                server: api.server,
                client: api.client,
                sandbox: sandbox,
                owner: api.mia,
                tess: api.mia,
                dora: api.rita,
                organization: String(api.organization.dropFirst("/v1/organizations/".count))
            )
            try await treasurer.advance(to: "2031-03-10T15:00:00Z")
            let service = try await api.service(#", "baseFee": 10000, "taxBasisPoints": 2000"#)
            try await script(SellerScene(api: api, treasurer: treasurer, service: service))
        }
    }

    /// Returns the path of a paid order.
    @discardableResult func sell(_ payment: String = Self.card, _ members: String = "") async throws -> String {
        try await api.shift(api.alan, online: true)
        let order = try await api.finishedOrder(service, minutes: 1, members)
        try await treasurer.create(order + "/payment", payment, as: api.rita)
        return order
    }

    @discardableResult func sellForCash() async throws -> String {
        try await api.shift(api.alan, online: true)
        return try await api.closedOrder(service)
    }

    func refund(_ amount: Int, of order: String) async throws {
        try await treasurer.create(order + "/refunds", #"{"amount": \#(amount)}"#)
    }

    /// Charges the latest card payment back, and returns the dispute's id.
    @discardableResult func chargeBack(_ amount: Int64) async throws -> String {
        let id = try require(treasurer.sandbox.dispute(treasurer.lastIntent, amount: amount, at: treasurer.now))
        try await treasurer.reconcile()
        return id
    }

    func topUp(_ amount: Int, of user: TestUser) async throws {
        let body = #"{"amount": \#(amount), "currency": "USD", "source": "tok_ok"}"#
        try await treasurer.create("/v1/wallet/top-ups", body, as: user)
    }

    @discardableResult func requestPayout(_ amount: Int) async throws -> String {
        let body = #"{"amount": \#(amount), "currency": "USD", "bankAccount": "Mine"}"#
        return try await treasurer.create("/v1/associates/me/payouts", body, as: api.alan)
    }

    func payOut(_ amount: Int) async throws {
        let id = try await requestPayout(amount)
        try await administer("/v1/payouts/\(id)/approve", "{}")
        try await administer("/v1/payouts/\(id)/pay", #"{"bankReference": "B1"}"#)
    }

    func administer(_ path: String, _ body: String) async throws {
        let response = try await api.client.send(.post, path, body: body)
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
    }

    /// Returns the closing balances that are not zero.
    func balances(_ query: String = TreasurerScene.march, in currency: String = "USD") async throws -> [String: Int] {
        let accounts = try await treasurer.get("/books?" + query).json["accounts"].array ?? []
        return accounts.filter { $0["currency"].string == currency && $0["closing"].int != 0 }
            .reduce(into: [:]) { $0[$1["account"].string ?? ""] = $1["closing"].int }
    }

    func tax() async throws -> [MonthlyTax] {
        try await treasurer.items("/order-tax").map { MonthlyTax(month: $0["month"].string, amount: $0["amount"].int) }
    }

    func browser() async throws -> Browser {
        try await Browser(api.client.client, as: api.mia)
    }
}

struct MonthlyTax: Equatable {
    let month: String?
    let amount: Int?
}
