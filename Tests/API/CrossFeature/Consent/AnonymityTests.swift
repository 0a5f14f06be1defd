import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite(.timeLimit(.minutes(5))) struct AnonymityTests {
    private static let sources = [#"{"type": "wallet"}"#, #"{"type": "card", "token": "tok_ok"}"#]

    @Test(arguments: sources) func theIDsNextToAPublicTransactionAre404ForAllButTheDonor(source: String) async throws {
        try await SiteScene.run { site async throws in
            let given = try await site.give(source: source, more: #", "anonymous": true"#).json
            let transaction = try require(given["transactions"][0]["id"].string.flatMap { UInt64($0) })
            let donation = try require(given["id"].string)
            let secret = [donation] + [given["paymentId"].string].compactMap(\.self)
            for id in (0..<UInt64(64)).map({ "\(transaction & ~63 | $0)" }) + secret {
                for path in ["/v1/donations/\(id)", "/v1/donations/\(id)/receipt", "/v1/payments/\(id)"] {
                    try await expectEqual(site.client.send(.get, path).status, 404, "\(path)")
                    try await expectEqual(site.client.send(.get, path, as: site.olga).status, 404, "\(path)")
                }
                for caller in [site.olga, nil] {
                    try await expectEqual(site.post("/v1/donations/\(id)/refunds", as: caller).status, 404)
                }
            }
            try await expectEqual(site.client.send(.get, "/v1/donations/\(donation)", as: site.dora).status, 200)
            try await expectEqual(site.post("/v1/transactions/\(transaction)/refunds", as: site.olga).status, 201)
        }
    }

    @Test(arguments: sources) func noListOrWebhookNamesTheDonorOrTheirIDs(source: String) async throws {
        let outside = RecordingTransport()
        try await SiteScene.run(outside: outside) { site async throws in
            _ = try await site.make(
                "/v1/organizations/\(site.olga.id)/webhooks",
                #"{"url": "https://example.org/a", "events": ["donation.received", "donation.refunded"]}"#,
                as: site.olga
            )
            let given = try await site.give(source: source, more: #", "anonymous": true"#).json
            let transaction = try require(given["transactions"][0]["id"].string)
            var texts = [try await site.post("/v1/transactions/\(transaction)/refunds", as: site.olga).text]
            try await site.runJobs()
            texts += outside.posts.withLockedValue { $0.map { String(decoding: $0.body, as: UTF8.self) } }
            expectEqual(texts.count, 3)
            let shared = [
                "/v1/events/\(site.event)/donations", "/v1/events/\(site.event)/refunds",
                "/v1/transactions/\(transaction)",
            ]
            for path in shared { texts.append(try await site.client.send(.get, path, as: site.olga).text) }
            for path in shared + ["/v1/deliveries"] { texts.append(try await site.client.send(.get, path).text) }
            for secret in [site.dora.id, given["id"].string, given["paymentId"].string].compactMap(\.self) {
                expectEqual(texts.filter { $0.contains("\"\(secret)\"") }, [])
            }
            let browser = try await site.browser(site.olga)
            for page in ["", "/gifts", "/gifts/\(transaction)", "/money"] {
                let window = try await browser.open("/organize/\(site.event)" + page)
                expectEqual(window.status, 200)
                expectNotContains(window.text, "dora")
            }
        }
    }

    @Test(arguments: [true, false]) func deliveriesOmitAnAnonymousRecurringGift(isAnonymous: Bool) async throws {
        try await SiteScene.run { site async throws in
            let body = """
                {"allocations": [{"eventId": "\(site.event)", "amount": 100}], "currency": "USD",
                 "source": {"type": "wallet"}, "interval": "monthly", "anonymous": \(isAnonymous)}
                """
            try await expectEqual(site.post("/v1/recurring-gifts", body, as: site.dora).status, 201)
            try await expectEqual(site.post("/v1/events/\(site.event)/close", as: site.olga).status, 200)
            expect(try await site.notifications(of: site.dora).contains { $0.hasPrefix("recurring-gift-") })
            let items = try await site.client.send(.get, "/v1/deliveries?userId=\(site.dora.id)").json["items"].array
            expectEqual(items?.contains { $0["kind"].string?.hasPrefix("recurring-gift-") == true }, !isAnonymous)
        }
    }

    @Test func aUsersDeliveriesOmitAnonymousDonations() async throws {
        try await SiteScene.run { site async throws in
            let hidden = try await site.give(more: #", "anonymous": true"#).json["transactions"][0]["id"].string ?? ""
            try await expectEqual(site.post("/v1/transactions/\(hidden)/refunds", as: site.olga).status, 201)
            let named = try await site.give().json["id"].string ?? ""
            try await expectEqual(site.client.send(.get, "/v1/donations/\(named)").status, 200)
            try await expectEqual(
                site.notifications(of: site.dora).count { $0 == "donation-receipt" || $0 == "refund" },
                3
            )
            let items =
                try await site.client.send(.get, "/v1/deliveries?userId=\(site.dora.id)").json["items"].array ?? []
            let kinds = items.compactMap { $0["kind"].string }
            expectEqual(kinds.filter { $0 == "donation-receipt" || $0 == "refund" }, ["donation-receipt"])
        }
    }
}
