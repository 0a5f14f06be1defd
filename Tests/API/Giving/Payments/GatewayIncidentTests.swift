import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Whoever must act on the gateway's trouble is told.
@Suite struct GatewayIncidentTests {
    private static func check(_ name: String, _ scene: GuestScene) async throws -> ReadJSON? {
        let checks = try await scene.client.send(.get, "/v1/cluster/checks").json["checks"].array
        return try require(checks).first { $0["name"].string == name }
    }

    private static func count(_ kind: String, for user: TestUser, _ scene: GuestScene) async throws -> Int {
        try await scene.runJobs()
        let inbox = scene.server.platform.notifications.inbox
        return try await inbox.list(of: try require(UserID(user.id)), PageRequest()).items.count { $0.kind == kind }
    }

    private static func mails(to user: TestUser, _ scene: GuestScene) async throws -> [String] {
        let id = try require(UserID(user.id))
        let stored = try await scene.server.platform.services.database.snapshot().user(id)
        return try await scene.mails(to: try require(stored).profile.email)
    }

    private static func pass(days: Int, _ scene: GuestScene) async throws {
        for seconds in [days * 86_400, 10, 10, 10] {
            scene.server.backend.advance(by: .seconds(seconds))
            try await scene.runJobs()
        }
    }

    private static func giveWeekly(_ card: SandboxCard, as donor: TestUser, _ scene: GuestScene) async throws -> String
    {
        let body = scene.gift(500, CheckoutScene.card(card.rawValue), more: #", "interval": "weekly""#)
        return try await scene.make("/v1/recurring-gifts", body, donor.accessToken)
    }

    @Test func doctorNamesMissingPermissionsAndAdminsAreToldOnceADay() async throws {
        try await GuestScene.run { scene in
            let admin = try await scene.admin()
            for (days, told) in [(0, 1), (0, 1), (1, 2)] {
                try await Self.pass(days: days, scene)
                scene.world.perform(.set(.denied(["checkout", "refunds"])))
                let check = try await Self.check("gateway-key", scene)
                expectEqual(check?["status"].string, "failed")
                expectEqual(check?["detail"].string?.contains("Checkout Sessions (write), Refunds (write)"), true)
                try await expectEqual(Self.count("incident", for: admin, scene), told)
                scene.world.perform(.set(.denied([])))
                try await expectEqual(Self.check("gateway-key", scene)?["status"].string, "ok")
            }
            try await expectEqual(Self.mails(to: admin, scene).count { $0.contains("Refunds (write)") }, 2)
            try await expectEqual(Self.count("incident", for: scene.organizer, scene), 0)
        }
    }

    @Test func aPausedAccountIsHeldAgainstNoDonor() async throws {
        try await GuestScene.run { scene in
            let admin = try await scene.admin()
            let donor = try await scene.client.user("dora")
            _ = try await Self.giveWeekly(.ok, as: donor, scene)
            scene.world.perform(.set(.paused(true)))
            for source in [GuestScene.card, CheckoutScene.checkout] {
                try await expectEqual(
                    scene.send(.post, "/v1/donations", donor.accessToken, scene.gift(500, source)).status,
                    503
                )
            }
            try await expectEqual(Self.count("incident", for: admin, scene), 1)
            for days in [7, 1, 1, 1, 1] { try await Self.pass(days: days, scene) }
            try await expectEqual(Self.count("recurring-gift-failed", for: donor, scene), 0)
            try await expectEqual(Self.check("gateway-key", scene)?["detail"].string?.contains("paused"), true)
            scene.world.perform(.set(.paused(false)))
            try await Self.pass(days: 1, scene)
            expectEqual(scene.world.charges(at: scene.now).map(\.amount), [500, 500])
            expect(await scene.server.platform.payments.incidents.open().isEmpty)
        }
    }

    @Test func aRenewalThatNeedsTheDonorIsNotRetriedAndLinksToItsPayment() async throws {
        try await GuestScene.run { scene in
            let donor = try await scene.client.user("dora")
            let id = try await Self.giveWeekly(.authenticationRequired, as: donor, scene)
            for days in [7, 1] { try await Self.pass(days: days, scene) }
            expectEqual(scene.world.with { $0.allIntents(at: 0) }.count, 2)
            try await expectEqual(Self.mails(to: donor, scene).count { $0.contains("/me/recurring/\(id)") }, 1)
        }
    }

    @Test func aDisputeReachesTheOrganizerAndTheAdminWithItsDeadline() async throws {
        try await GuestScene.run { scene in
            let admin = try await scene.admin()
            _ = try await scene.make("/v1/donations", scene.gift(), scene.visit())
            let intent = try require(scene.world.charges().first).id
            let dispute = try require(scene.world.dispute(intent, at: scene.now))
            for _ in 0..<2 { try await scene.server.platform.disputes.heard(ofDispute: dispute) }
            let due = try require(scene.world.with { $0.dispute(dispute, at: 0) }).dueBy
            let deadline = Instant(milliseconds: UInt64(due)).description
            try await expectEqual(Self.check("dispute", scene)?["detail"].string?.contains(deadline), true)
            try await expectEqual(Self.count("incident", for: admin, scene), 1)
            let mails = try await Self.mails(to: scene.organizer, scene).filter { $0.contains("has disputed") }
            expectEqual(mails.count, 1)
            expectAll(mails) { $0.contains("A well") && !$0.contains("Vera") }
            scene.world.win(dispute: dispute)
            try await scene.server.platform.disputes.heard(ofDispute: dispute)
            try await expectNil(Self.check("dispute", scene))
        }
    }

    @Test func aWrongSigningSecretIsReportedButAStrangersCallbackIsNot() async throws {
        try await GuestScene.run { scene in
            func warning(after ledger: String, signedWith secret: String) async throws -> String? {
                let body = #"{"type": "x", "data": {"object": {"metadata": {"gala_ledger": "\#(ledger)"}}}}"#
                let name = try require(HTTPField.Name("Stripe-Signature"))
                let signature = BodySignature.value(
                    for: Array(body.utf8),
                    secret: secret,
                    at: WallClock.now() / 1_000 + 290
                )
                let headers: HTTPFields = [name: signature, .contentType: "application/json"]
                _ = try await scene.client.send(.post, "/v1/gateway/callbacks", headers, body: body)
                return try await Self.check("gateway-signature", scene)?["status"].string
            }
            let ledger = try await scene.server.platform.payments.ledger.id()
            try await expectNil(warning(after: "another", signedWith: "whsec_other"))
            try await expectEqual(warning(after: ledger, signedWith: "whsec_other"), "warning")
            try await expectNil(warning(after: ledger, signedWith: CardSettings.secret))
        }
    }
}
