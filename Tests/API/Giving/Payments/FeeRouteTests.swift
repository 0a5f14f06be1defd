import Domain
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

@Suite struct FeeRouteTests {
    @Test(arguments: ["platform", "recipient"])
    func theBalanceAndTheMoneyPageShowGrossFeeAndNet(bearer: String) async throws {
        try await CheckoutScene.run { scene in
            scene.server.platform.registry[ClusterSettings.self].set(.feesBorneBy, to: bearer)
            let held = try await scene.hold(price: 25_500)
            let gift = #"{"amount": 5000, "samePayment": true}"#
            try await expectEqual(scene.client.send(.put, held + "/gift", as: scene.payer, body: gift).status, 204)
            let paid = try await scene.post(held + "/payment", #"{"source": \#(CheckoutScene.card("tok_ok"))}"#)
            expect(paid.json["giftDonationId"].string != nil, "\(paid.text)")
            try await scene.runJobs(after: .seconds(120), steps: 2)
            try await expectEqual(scene.raised(), 5_000)
            expectEqual(scene.charges, [30_500])

            let balance = try await scene.client.send(.get, "/v1/events/\(scene.event)/balance", as: scene.organizer)
                .json
            let figures =
                ["received", "fees", "payable"].map { balance["gifts"][$0].int } + [balance["sales"]["fees"].int]
            expectEqual(figures, bearer == "recipient" ? [5_000, 50, 4_950, 255] : [5_000, 0, 5_000, 0])

            let browser = try await Browser(scene.client.client, as: scene.organizer)
            let page = try await browser.open("/organize/\(scene.event)/money").text
            let parts =
                bearer == "recipient"
                ? ["0.50 Net $49.50", "2.55 Net $252.45", "are deducted"] : ["operator pays the card fees"]
            for part in parts { expectContains(page, part) }
        }
    }

    @Test func theButtonAndTheFeeHintFollowTheTypedAmount() async throws {
        try await CheckoutScene.run { scene in
            let path = "/causes/\(scene.event)/total?own=12,50&interval=monthly&source=card&fee=on"
            let lines = try await Browser(scene.client.client).open(path).html.split(separator: "\n")
            expectEqual(lines, ["Give $13.19 every month", "Adds $0.69 to a gift of $12.50, if you pay by card"])
        }
    }
}
