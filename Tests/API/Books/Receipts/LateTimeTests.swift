import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// The cluster is off from 10 to 13 June. `ClockJumpTests` checks when the store takes its time for late.
@Suite struct LateTimeTests {
    private static let outage = Duration.seconds(3 * 86_400)

    @Test func afterThreeDaysOfOutageNoReceiptGetsAWrongDate() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            let backend = world.server.backend
            let page = try await scene.post("/v1/donations", scene.gift(1_100, CheckoutScene.checkout), as: scene.guest)
            // Its receipt is not issued before the outage.
            try await scene.post("/v1/donations", scene.gift(1_200, PaymentScene.wallet), as: scene.user)
            let url = try require(page["nextAction"]["url"].string)
            try require(scene.sandbox.pay(session: url, at: Int64(scene.now.milliseconds)))
            let receipts = try await world.get(world.uri + "/receipts").json["items"]

            backend.isTimeLate = true
            // Enough attempts for a job to be given up, if they counted.
            try await world.runJobs(after: .seconds(2 * 3_600), steps: 14)
            try await expectEqual(world.get(world.uri + "/receipts").json["items"], receipts)
            let card = scene.gift(1_300, PaymentScene.card)
            let refused = try await world.client.postOnce("/v1/donations", card, as: scene.user)
            expectEqual(refused.code, "date-unconfirmed")
            expectContains(refused.text, "galactl clock confirm")

            backend.advance(by: Self.outage)
            backend.isTimeLate = false
            try await scene.post("/v1/donations", card, as: scene.user)
            for (amount, day) in [(1_100, "2026-06-10"), (1_200, "2026-06-10"), (1_300, "2026-06-13")] {
                let receipt = try await scene.receipt(for: amount)
                expectEqual(receipt["gifts"].array?.first?["date"].string, day, "\(receipt)")
                expectEqual(receipt["issuedAt"].string?.prefix(10), "2026-06-13", "\(receipt)")
            }
        }
    }

    @Test func nothingThatDatesMoneyStartsWhileTheTimeIsLate() async throws {
        try await PaymentScene.run(in: "US") { scene in
            let world = scene.world
            let wallet = scene.gift(1_000, PaymentScene.wallet)
            func give() async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: scene.user.authorization, .idempotencyKey: "before"]
                return try await world.client.send(.post, "/v1/donations", headers, body: Array(wallet.utf8))
            }
            let given = try await give()
            let donation = try require(given.json["id"].string, "\(given.text)")
            let held = try await scene.hold(.init(claim: .person, amount: 500), as: scene.user)
            let invoice = try await scene.order(.init(claim: .person, amount: 600), #""payment": "invoice""#)
            let monthly = scene.gift(.init(claim: .person, amount: 700), PaymentScene.card, isMonthly: true)
            try await scene.post("/v1/recurring-gifts", monthly, as: scene.user)
            try await world.runJobs(after: .seconds(6))
            let cheque =
                #"{"eventId": "\#(scene.id)", "amount": 800, \#(PaymentScene.cheque), "donor": {"name": "Ada"}}"#
            let refund = #"{"allocations": [{"eventId": "\#(scene.id)", "amount": 100}]}"#
            let requests: [(uri: String, body: String, user: TestUser)] = [
                ("/v1/donations", wallet, scene.user),
                ("/v1/donations", scene.gift(1_000, PaymentScene.card), scene.user),
                ("/v1/donations", scene.gift(1_000, CheckoutScene.checkout), scene.guest),
                ("/v1/recurring-gifts", monthly, scene.user),
                ("/v1/wallet/top-ups", #"{"amount": 900, "currency": "USD", "source": "tok_ok"}"#, scene.user),
                ("/v1/reservations/\(held)/payment", #"{"source": \#(PaymentScene.card)}"#, scene.user),
                (invoice + "/offline-payment", "{\(PaymentScene.cheque)}", world.owner),
                (world.uri + "/offline-gifts", cheque, world.owner),
                (scene.event + "/commitments", #"{"paddle": 101, "amount": 900}"#, world.owner),
                ("/v1/donations/\(donation)/refunds", refund, world.owner),
                (scene.event + "/payouts", #"{"from": "gifts", "amount": 100, "bankAccount": "A"}"#, world.owner),
            ]
            func charges() -> Int { scene.sandbox.charges(at: Int64(scene.now.milliseconds)).count }
            let charged = charges()

            world.server.backend.isTimeLate = true
            for (uri, body, user) in requests {
                let response = try await world.post(uri, body, as: user)
                expectEqual(response.code, "date-unconfirmed", "\(uri): \(response.text)")
            }
            try await expectEqual(give().json["id"], given.json["id"], "a retry gets the stored response")
            let browser = try await world.browser(world.owner)
            try await expectContains(browser.open("/dashboards/\(world.organization)").text, "galactl clock confirm")
            try await world.runJobs(after: .seconds(31 * 86_400))
            expectEqual(charges(), charged, "the renewal waits")

            world.server.backend.isTimeLate = false
            try await world.runJobs(after: .seconds(3_600), steps: 2)
            expectEqual(charges(), charged + 1)
        }
    }
}

extension PaymentScene {
    fileprivate func gift(_ amount: Int, _ source: String) -> String {
        gift(PaymentPath.Payment(claim: .person, amount: amount), source)
    }
}
