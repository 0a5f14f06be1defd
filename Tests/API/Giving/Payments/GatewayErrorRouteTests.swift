import Domain
import DomainHarness
import HTTPTypes
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Gateway errors are reported to the party that can act on them.
@Suite struct GatewayErrorRouteTests {
    @Test(arguments: [CheckoutScene.card("tok_ok"), CheckoutScene.checkout])
    func anExpiredKeyAlertsAndChargesNobodyLater(source: String) async throws {
        try await CheckoutScene.run { scene in
            let payments = scene.server.platform.payments
            let logged = NIOLockedValueBox(0)
            await payments.incidents.onRaise { _ in logged.withLockedValue { $0 += 1 } }
            let reservation = try await scene.hold()
            scene.world.expireKey()
            let token = source == CheckoutScene.checkout ? source : #""tok_ok""#
            let answers = [
                try await scene.give(500, source, key: "1"), try await scene.give(500, source, key: "2"),
                try await scene.give(500, source, interval: "monthly"),
                try await scene.post(reservation + "/payment", #"{"source": \#(source)}"#),
                try await scene.post("/v1/wallet/top-ups", #"{"amount": 500, "currency": "USD", "source": \#(token)}"#),
            ]
            for answer in answers {
                expectEqual(answer.status, 503, "\(answer.text)")
                expectEqual(answer.code, "gateway-unavailable", "\(answer.text)")
                expectNotContains(answer.text, "API Key")
            }
            expectEqual(logged.withLockedValue { $0 }, 1)
            let metrics = try await scene.client.send(.get, "/metrics").text
            expectContains(metrics, #"gala_gateway_errors_total{class="key-refused"} 5"#)
            await expectEqual(payments.checkKey()?.status, .failed)
            try await expectEqual(scene.get(reservation)["status"].string, "held")

            scene.world.renewKey()
            try await scene.runJobs(after: .seconds(120), steps: 4)
            expectEmpty(scene.charges)
            expectEmpty(scene.sessions)
            // The 503 was not stored under its key.
            expectContains([201, 202], try await scene.give(500, source, key: "1").status)
            await expectEqual(payments.checkKey()?.status, .ok)
        }
    }

    @Test func aTestCardWithALiveKeyNamesTheCause() async throws {
        try await CheckoutScene.run { scene in
            let answer = try await scene.give(500, CheckoutScene.card("tok_wrong_mode"))
            expectEqual(answer.status, 503, "\(answer.text)")
            expectEqual(answer.json["detail"].string?.contains("test card"), true, "\(answer.text)")
            await expectEqual(scene.server.platform.payments.checkKey()?.status, .failed)
        }
    }

    @Test(arguments: [CheckoutScene.card("tok_ok"), CheckoutScene.checkout])
    func thirtyCentsAreRefusedBeforeACardIsAskedFor(source: String) async throws {
        try await CheckoutScene.run { scene in
            scene.world.limits = AmountLimits(minimum: 50)
            let token = source == CheckoutScene.checkout ? source : #""tok_ok""#
            for answer in [
                try await scene.give(30, source), try await scene.give(30, source, interval: "monthly"),
                try await scene.post(scene.hold(price: 30) + "/payment", #"{"source": \#(source)}"#),
                try await scene.post("/v1/wallet/top-ups", #"{"amount": 30, "currency": "USD", "source": \#(token)}"#),
            ] {
                expectEqual(answer.status, 422, "\(answer.text)")
                expectContains(answer.text, "at least 0.50 USD")
            }
            expect(try await scene.payments().isEmpty)
        }
    }

    @Test(arguments: [(#""percentOff": 15"#, 2_120), (#""amountOff": 125"#, 2_370), (#""percentOff": 20"#, 2_000)])
    func aDiscountedPriceInDinarsCanBePaidByCard(discount: String, price: Int) async throws {
        try await CheckoutScene.run(currency: "KWD") { scene in
            let path = "/v1/events/\(scene.event)/promo-codes"
            let code = #"{"code": "LESS", \#(discount)}"#
            try await expectEqual(scene.addTicketType(price: 2_500).status, 201)
            try await expectEqual(scene.client.send(.post, path, as: scene.organizer, body: code).status, 201)
            let reservation = try await scene.hold(price: 2_500, more: #", "promoCode": "LESS""#)
            let paid = try await scene.post(reservation + "/payment", #"{"source": \#(CheckoutScene.card("tok_ok"))}"#)
            expectEqual(paid.status, 200, "\(paid.text)")
            expectEqual(scene.charges, [Int64(price)], "\(paid.text)")
        }
    }

    @Test func aPriceThatOnlyAWalletCanPayIsRefusedOnThePageAndExplainedInTheAPI() async throws {
        try await CheckoutScene.run(currency: "KWD") { scene in
            let body = #"{"source": \#(CheckoutScene.checkout)}"#
            let paid = try await scene.post(scene.hold(price: 2_125) + "/payment", body)
            expectEqual(paid.status, 422, "\(paid.text)")
            expectContains(paid.text, "because the total must end in 0")
            let browser = Browser(scene.client.client)
            let login = ["username": "organizer", "password": scene.organizer.password]
            _ = try await browser.send(browser.open("/sign-in").form(), login)
            let form = try await browser.open("/organize/\(scene.event)/tickets/new").form()
            let page = try await browser.send(form, ["name": "Seat", "price": "2.125"])
            expectEqual(page.status, 422, "\(page.text)")
            expectContains(page.text, "A card payment must be a multiple of")
        }
    }
}
