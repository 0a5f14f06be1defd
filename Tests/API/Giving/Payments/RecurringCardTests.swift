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

    private static func repair(_ scene: CheckoutScene, _ made: APIResponse, key: String) async throws -> APIResponse {
        let path = try require(made.headers[.location]) + "/payment"
        return try await scene.post(path, #"{"source": \#(CheckoutScene.checkout)}"#, key: key)
    }

    /// The gift is being retried, has failed four times, or needs its donor.
    @Test(arguments: [(SandboxCard.customerFails, 0), (.customerFails, 7), (.authenticationRequired, 0)])
    func oneCheckoutPaysTheDueDateSavesTheCardAndResumes(card: SandboxCard, days: Int) async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene, card: card)
            try await expectEqual(Self.repair(scene, made, key: "early").code, "nothing-due")
            try await Self.renew(scene)
            for _ in 0..<days { try await Self.renew(scene, after: 86_400) }
            // A checkout that the donor leaves changes nothing.
            try await expectEqual(Self.repair(scene, made, key: "left").status, 202)
            scene.world.abandon(session: try require(scene.sessions.last).id, at: scene.now)
            try await Self.renew(scene, after: 600)

            let repair = try await Self.repair(scene, made, key: "r")
            try await expectEqual(Self.repair(scene, made, key: "second").code, "payment-in-progress")
            try scene.pay(repair)
            try await Self.renew(scene, after: 600)
            try await expectEqual(scene.follow(made)["status"].string, "active")
            try await expectEqual(Self.repair(scene, made, key: "r").bytes, repair.bytes)
            try await expectEqual(Self.repair(scene, made, key: "late").code, "nothing-due")
            try await Self.renew(scene, after: 2 * 86_400)
            expectEqual(scene.charges, [500, 500])
            try await Self.renew(scene, after: 5 * 86_400)
            expectEqual(scene.charges, [500, 500, 500])
        }
    }

    @Test(arguments: [false, true]) func aDeletedCustomerIsReplacedWithoutAnIncident(hasFailed: Bool) async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene)
            scene.world.perform(.deleteCustomer(try require(scene.sessions[0].customer)), at: scene.now)
            if hasFailed { try await Self.renew(scene) }
            try await scene.pay(hasFailed ? Self.repair(scene, made, key: "r") : Self.changeCard(scene, made))
            try await Self.renew(scene, after: 600)
            try await Self.renew(scene)
            expectEqual(scene.charges.count, hasFailed ? 3 : 2)
            await expectEqual(scene.server.platform.payments.incidents.open().map(\.name), [])
        }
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
            _ = try await scene.client.send(.delete, try require(made.headers[.location]), as: scene.payer)
            try await scene.runJobs()
            let confirmations = try await scene.notifications().filter { $0.hasPrefix("recurring-gift") }
            expectEqual(confirmations, ["recurring-gift-ended", "recurring-gift-changed"])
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
            expectEqual(listed?["status"].string, "active")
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

    @Test(arguments: [false, true]) func nothingIsChargedWhileADisputeIsOpen(isWon: Bool) async throws {
        try await CheckoutScene.run { scene in
            let made = try await Self.weekly(scene)
            let intent = try require(scene.sessions[0].intent)
            let dispute = try require(scene.world.dispute(intent, at: scene.now))
            try await scene.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(scene.follow(made)["pausedBecause"].string, "disputed")
            try await expectEqual(scene.patch(made, #"{"status": "active"}"#).code, "dispute-open")
            try await expectEqual(Self.repair(scene, made, key: "r").code, "dispute-open")
            scene.world.perform(.closeDispute(dispute, isWon: isWon, returned: 0), at: scene.now)
            try await scene.server.platform.disputes.heard(ofDispute: dispute)
            try await Self.renew(scene)
            try await expectEqual(scene.notifications().count { $0 == "recurring-gift-disputed" }, 1)
            expectEqual(scene.charges, [500])
            try await expectEqual(scene.patch(made, #"{"status": "active"}"#).status, 200)
            try await Self.renew(scene)
            expectEqual(scene.charges, [500, 500])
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
