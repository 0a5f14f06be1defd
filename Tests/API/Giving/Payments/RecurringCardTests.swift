import Domain
import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// The card of a recurring gift: entered, replaced, and refused.
@Suite struct RecurringCardTests {
    private static let week = 7 * 86_400

    private static func weekly(_ scene: CheckoutScene, card: SandboxCard = .ok) async throws -> APIResponse {
        let made = try await scene.give(500, interval: "weekly")
        try scene.pay(made, with: card)
        try await expectEqual(scene.follow(made)["status"].string, "active")
        return made
    }

    private static func renew(_ scene: CheckoutScene, after seconds: Int = week) async throws {
        try await scene.runJobs(after: .seconds(seconds))
        try await scene.runJobs(after: .seconds(30), steps: 3)
    }

    private static func changeCard(
        _ scene: CheckoutScene,
        _ made: APIResponse,
        key: String = "c"
    ) async throws -> APIResponse {
        let path = try require(made.headers[.location]) + "/card"
        return try await scene.post(path, #"{"source": \#(CheckoutScene.checkout)}"#, key: key)
    }

    @Test func theSavedCardPaysLaterDonationsOfTheNewAmount() async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene)
            let date = try await scene.follow(made)["nextAt"]
            scene.world.limits = AmountLimits(minimum: 50)
            try await expectEqual(scene.patch(made, #"{"amount": 30}"#).status, 422)
            try await expectEqual(scene.patch(made, #"{"allocations": [{"eventId": "5", "amount": 900}]}"#).status, 422)
            let changed = try await scene.patch(made, #"{"amount": 900}"#)
            expectEqual(changed.json["amount"].int, 900)
            expectEqual(changed.json["nextAt"], date)
            try await Self.renew(scene)
            expectEqual(scene.charges, [500, 900])
        }
    }

    @Test func doNotTryAgainPausesUntilThereIsANewCard() async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene, card: .doNotTryAgain)
            try await Self.renew(scene)
            try await expectEqual(scene.follow(made)["pausedBecause"].string, "card-unusable")
            expect(try await scene.notifications().contains("recurring-gift-needs-card"))
            try await expectEqual(scene.patch(made, #"{"status": "active"}"#).code, "new-card-needed")
            try await Self.renew(scene)
            try await expectEqual(scene.payments().count, 2)

            let change = try await Self.changeCard(scene, made)
            expectEqual(change.status, 202)
            expectNil(scene.sessions.last?.parameters.amount)
            try scene.pay(change)
            try await expectEqual(scene.callBack(try require(scene.sessions.last)), 200)
            let listed = try await scene.get("/v1/users/me/recurring-gifts")["items"].array?.first
            expectEqual(listed?["cardChange"].string, "succeeded")
            expectEqual(listed?["status"].string, "paused")
            try await expectEqual(scene.patch(made, #"{"status": "active"}"#).status, 200)
            try await Self.renew(scene)
            expectEqual(scene.charges, [500, 500])
        }
    }

    @Test func onlyTheLatestPageChangesTheCard() async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene)
            let first = try await Self.changeCard(scene, made)
            try await expectEqual(Self.changeCard(scene, made).bytes, first.bytes)
            let second = try await Self.changeCard(scene, made, key: "d")
            try scene.pay(first, with: .customerFails)
            try await scene.runJobs(after: .seconds(30), steps: 3)
            try await expectEqual(scene.follow(made)["nextAction"], second.json["nextAction"])
            try await Self.renew(scene)
            try await expectEqual(scene.follow(made)["cardChange"].string, "expired")
            expectEqual(scene.charges, [500, 500])
        }
    }

    @Test func aCardReplacesTheWallet() async throws {
        try await CheckoutScene.run { scene in
            _ = try await scene.post("/v1/wallet/top-ups", #"{"amount": 2000, "currency": "USD", "source": "tok_ok"}"#)
            let made = try await scene.give(500, #"{"type": "wallet"}"#, interval: "weekly")
            try scene.pay(try await Self.changeCard(scene, made))
            try await scene.runJobs(after: .seconds(20), steps: 2)
            try await Self.renew(scene)
            expectEqual(scene.charges, [2_000, 500])
            try await expectEqual(scene.get("/v1/wallet")["balances"].array?.first?["amount"].int, 1_500)
        }
    }

    @Test func aLostDisputePauses() async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene)
            let intent = try require(scene.sessions[0].intent)
            let dispute = try require(scene.world.dispute(intent, at: scene.now))
            scene.world.lose(dispute: dispute, at: scene.now)
            try await scene.server.platform.disputes.heard(ofDispute: dispute)
            try await Self.renew(scene)
            try await expectEqual(scene.follow(made)["pausedBecause"].string, "disputed")
            expect(try await scene.notifications().contains("recurring-gift-disputed"))
            expectEqual(scene.charges, [500])
        }
    }

    @Test func anExpiredKeyIsNotHeldAgainstTheDonor() async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene)
            scene.world.expireKey()
            try await Self.renew(scene)
            for _ in 0..<4 { try await Self.renew(scene, after: 86_400) }
            try await expectEqual(scene.follow(made)["status"].string, "active")
            expect(try await !scene.notifications().contains("recurring-gift-failed"))
            scene.world.renewKey()
            try await Self.renew(scene, after: 86_400)
            expectEqual(scene.charges, [500, 500])
        }
    }

    @Test func endingClosesTheFirstPage() async throws {
        try await CheckoutScene.run { scene in
            let made = try await scene.give(500, interval: "weekly")
            _ = try await scene.client.send(.delete, try require(made.headers[.location]), as: scene.payer)
            try await scene.runJobs(after: .seconds(2))
            expect(try !scene.pay(made))
        }
    }
}
