import APIRequestHandling
import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// The pages about money reach every row of their lists.
@Suite struct MoneyPagingTests {
    @Test func theMoneyPageLinksToEarlierPayoutsAndRefunds() async throws {
        try await TestServer(sandbox: SandboxWorld()).test { client async throws in
            let user = try await client.user("olga")
            let event = try await client.create("/v1/events", #"{"name": "Well", "currency": "USD"}"#, as: user)
            let gift = try await client.create("/v1/donations", Self.gift(to: event), as: user)
            for number in 0..<21 {
                let payout = #"{"from": "gifts", "amount": \#(101 + number), "bankAccount": "DE89370400440532013000"}"#
                try await client.create("/v1/events/\(event)/payouts", payout, as: user)
                let refund = #"{"allocations": [{"eventId": "\#(event)", "amount": \#(201 + number)}]}"#
                try await client.create("/v1/donations/\(gift)/refunds", refund, as: user)
            }
            let browser = try await Browser(client.client, as: user)
            let path = "/organize/\(event)/money"
            try await Self.expect("$1.01", after: "Earlier payouts", on: path, browser)
            try await Self.expect("$2.01", after: "Earlier refunds", on: path, browser)
        }
    }

    @Test func theDebtsPageLinksToEarlierSettlements() async throws {
        let world = SandboxWorld()
        let server = try await TestServer(sandbox: world)
        try await server.test { client async throws in
            let user = try await client.user("olga")
            let event = try await client.create("/v1/events", #"{"name": "Well", "currency": "USD"}"#, as: user)
            let gift = try await client.create("/v1/donations", Self.gift(to: event), as: user)
            try await client.create("/v1/donations/\(gift)/refunds", "{}", as: user)
            // A chargeback of a refunded payment leaves the payer in debt.
            let id = try require(UserID(user.id))
            let payment = try require(try await server.platform.payments.history(of: id, PageRequest()).items.first)
                .record
            try await server.platform.disputes.heard(
                ofDispute: require(world.dispute(payment.intent ?? "", amount: 100_000))
            )
            for number in 0..<21 {
                let body = #"{"currency": "USD", "amount": \#(101 + number), "reason": "Gone"}"#
                let response = try await client.send(
                    .post,
                    "/v1/users/\(id)/debt/write-off",
                    [.idempotencyKey: body],
                    body: body
                )
                try requireComparison(response.status, ==, 201, "\(response.text)")
            }
            let browser = try await Browser(client.client, username: "admin", password: "secret")
            try await Self.expect("$1.01", after: "Earlier settlements", on: "/console/debts", browser)
        }
    }

    private static func gift(to event: String) -> String {
        #"{"allocations": [{"eventId": "\#(event)", "amount": 100000}], "currency": "USD", "#
            + #""source": {"type": "card", "token": "tok_ok"}}"#
    }

    /// Expects a row on the second and last page of a list.
    private static func expect(_ row: String, after label: String, on path: String, _ browser: Browser) async throws {
        let first = try await browser.open(path)
        let link = try require(first.html.matches(of: /href="([^"]*)">([^<]*)</).first { $0.2 == label })
        let second = try await browser.open(String(Browser.unescaped(String(link.1)).prefix { $0 != "#" }))
        expectNotContains(first.text, row)
        expectContains(second.text, row)
        expectNotContains(second.text, label)
    }
}

extension TestServer.Client {
    /// Returns the new resource's id.
    @discardableResult
    fileprivate func create(_ path: String, _ body: String, as user: TestUser) async throws -> String {
        let response = try await send(
            .post,
            path,
            [.authorization: user.authorization, .idempotencyKey: body],
            body: body
        )
        return try require(response.json["id"].string, "\(response.text)")
    }
}
