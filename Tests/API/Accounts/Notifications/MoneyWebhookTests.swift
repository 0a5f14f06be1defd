import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct MoneyWebhookTests {
    private static let card = #"{"type": "card", "token": "tok_ok"}"#
    private static let wallet = #"{"type": "wallet"}"#

    private struct GiftSums: Equatable {
        let type: String?
        let refunded: Int?
        let chargedBack: Int?
        let lost: Int?
        let net: Int?
    }

    @Test(arguments: [true, false]) func refundsAndDisputesCarryTheGiftsSums(isWon: Bool) async throws {
        try await SiteScene.runWithWebhooks { site in
            let disputes = site.server.platform.disputes
            func sums() async throws -> [GiftSums] {
                try await site.bodies().map {
                    GiftSums(
                        type: $0["type"].string,
                        refunded: $0["data"]["refunded"].int,
                        chargedBack: $0["data"]["chargedBack"].int,
                        lost: $0["data"]["lost"].int,
                        net: $0["data"]["net"].int
                    )
                }
            }
            let transaction = try require(try await site.give(source: Self.card).json["transactions"][0]["id"].string)
            _ = try await site.make("/v1/transactions/\(transaction)/refunds", #"{"amount": 100}"#, as: site.olga)
            try await expectEqual(
                sums(),
                [GiftSums(type: "donation.refunded", refunded: 100, chargedBack: 0, lost: 0, net: 400)]
            )

            let now = Int64(site.server.backend.estimatedNow.milliseconds)
            let charge = try require(site.sandbox.charges(at: now).first { $0.amount == 500 }).id
            let dispute = try require(site.sandbox.dispute(charge, amount: 300, at: now))
            try await disputes.heard(ofDispute: dispute)
            try await expectEqual(
                sums(),
                [GiftSums(type: "donation.disputed", refunded: 100, chargedBack: 300, lost: 0, net: 100)]
            )
            site.sandbox.perform(.closeDispute(dispute, isWon: isWon, returned: 0), at: now)
            try await disputes.heard(ofDispute: dispute)
            let won = GiftSums(type: "donation.disputed", refunded: 100, chargedBack: 0, lost: 0, net: 400)
            let lost = GiftSums(type: "donation.disputed", refunded: 100, chargedBack: 300, lost: 300, net: 100)
            try await expectEqual(sums(), [isWon ? won : lost])
        }
    }

    @Test func aPayoutsStatusesArriveInOrder() async throws {
        try await SiteScene.runWithWebhooks { site in
            _ = try await site.give()
            let path = "/v1/events/\(site.event)/payouts"
            let order = #"{"from": "gifts", "amount": 200, "bankAccount": "A"}"#
            let paid = try await site.make(path, order, as: site.olga)
            try await expectEqual(
                site.client.send(.post, "/v1/payouts/\(paid)/approve", body: #"{"override": true}"#).status,
                200
            )
            try await expectEqual(
                site.client.send(.post, "/v1/payouts/\(paid)/pay", body: #"{"bankReference": "B"}"#).status,
                200
            )
            let statuses = ["requested", "approved", "paid"]
            let bodies = try await site.bodies()
            expectEqual(bodies.map { $0["type"].string ?? "" }, statuses.map { "payout." + $0 })
            expectEqual(bodies.map { $0["data"]["status"].string ?? "" }, statuses)
            expectAll(bodies) { $0["data"]["id"].string == paid }
            let cancelled = try await site.make(path, order, as: site.olga)
            try await expectEqual(site.post("/v1/payouts/\(cancelled)/cancel", as: site.olga).status, 200)
            let later = try await site.received()
            expectEqual(later.map(\.type), ["payout.requested", "payout.stopped"])
            expectEqual(later.map(\.status), ["requested", "cancelled"])
        }
    }

    @Test(arguments: [card, wallet]) func eachOrganizationHearsOfItsOwnShareOfARecurringGift(
        source: String
    ) async throws {
        try await SiteScene.runWithWebhooks { site in
            let otto = try await site.client.user("otto")
            try await site.subscribe(otto, at: "otto")
            let other = try await site.make("/v1/events", #"{"name": "Roofs", "currency": "USD"}"#, as: otto)
            func shares(_ amount: Int) -> String {
                #""allocations": [{"eventId": "\#(site.event)", "amount": \#(amount)}, {"eventId": "\#(other)", "amount": 700}]"#
            }
            let body = #"{\#(shares(500)), "currency": "USD", "source": \#(source), "interval": "monthly"}"#
            let path = "/v1/recurring-gifts/" + (try await site.make("/v1/recurring-gifts", body, as: site.dora))
            try await site.patch(path, "{\(shares(600))}")
            try await site.patch(path, #"{"status": "paused"}"#)
            try await expectEqual(site.client.send(.delete, path, as: site.dora).status, 204)
            let own = [
                StatusChange(type: "recurring_gift.started", status: "active", amount: 500),
                StatusChange(type: "recurring_gift.updated", status: "active", amount: 600),
                StatusChange(type: "recurring_gift.updated", status: "paused", amount: 600),
                StatusChange(type: "recurring_gift.ended", status: "ended", amount: 600),
            ]
            try await expectEqual(site.received(), own)
            let theirs = [
                StatusChange(type: "recurring_gift.started", status: "active", amount: 700),
                StatusChange(type: "recurring_gift.updated", status: "paused", amount: 700),
                StatusChange(type: "recurring_gift.ended", status: "ended", amount: 700),
            ]
            try await expectEqual(site.received(at: "otto"), theirs)
        }
    }

    @Test func anAnonymousRecurringGiftIsNeverSent() async throws {
        try await SiteScene.runWithWebhooks { site in
            let made = try await site.give(
                to: "/v1/recurring-gifts",
                more: #", "interval": "monthly", "anonymous": true"#
            )
            let path = try require(made.headers[.location])
            try await expectEqual(site.client.send(.delete, path, as: site.dora).status, 204)
            try await expectEqual(site.received(), [])
        }
    }
}

private struct StatusChange: Equatable {
    let type: String?
    let status: String?
    let amount: Int?
}

extension SiteScene {
    /// Runs a test on a site whose organizer has a webhook that names no event types.
    fileprivate static func runWithWebhooks(_ script: @Sendable (SiteScene) async throws -> Void) async throws {
        try await run { site async throws in
            try await site.subscribe(site.olga, at: "olga")
            try await script(site)
        }
    }

    fileprivate func subscribe(_ user: TestUser, at name: String) async throws {
        _ = try await make(
            "/v1/organizations/\(user.id)/webhooks",
            #"{"url": "https://example.org/\#(name)"}"#,
            as: user
        )
    }

    /// Runs the jobs, and returns the new requests.
    fileprivate func received(at name: String = "olga") async throws -> [StatusChange] {
        try await bodies(at: name).map {
            StatusChange(
                type: $0["type"].string,
                status: $0["data"]["status"].string,
                amount: $0["data"]["amount"].int
            )
        }
    }

    /// Runs the jobs, and returns the bodies of the new requests, except those about events and new donations. Each
    /// must match its documentation.
    fileprivate func bodies(at name: String = "olga") async throws -> [ReadJSON] {
        try await runJobs()
        let bodies = outside.posts.withLockedValue { posts in
            defer { posts.removeAll { $0.url.hasSuffix(name) } }
            return posts.filter { $0.url.hasSuffix(name) }.map { ReadJSON($0.body) }
        }
        for body in bodies { Contract.of(server.service).check(webhook: body) }
        return bodies.filter { !["donation.received", "event.updated"].contains($0["type"].string ?? "") }
    }

    fileprivate func patch(_ path: String, _ body: String) async throws {
        let tag = try await client.send(.get, path, as: dora).headers[.eTag]
        try await expectEqual(client.send(.patch, path, as: dora, ifMatch: tag, body: body).status, 200)
    }
}
