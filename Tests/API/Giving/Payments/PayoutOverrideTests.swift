import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport

@Suite struct PayoutOverrideTests {
    @Test func noOverrideLiftsTheHoldAfterARecovery() async throws {
        try await CharityScene.run { scene in
            let client = scene.client
            let database = scene.server.platform.services.database
            try await scene.give(500, as: scene.owner)
            _ = try await client.send(.put, scene.uri + "/bank-account", body: #"{"bankAccount": "A"}"#)
            let order = #"{"from": "gifts", "amount": 300, "bankAccount": "A"}"#
            let uri = "/v1/payouts/" + (try await scene.create("/v1/events/\(scene.event)/payouts", order))
            let earlier = try await database.snapshot().timestamp
            try await scene.give(500, as: client.user("berta"))
            let recovery = try await database.snapshot().timestamp
            _ = try await database.transact { try await RecoveryHold.begin(at: recovery, in: $0) }
            try await expectEqual(client.send(.post, "/v1/verify?at=\(earlier)").status, 200)
            expect(try await client.send(.get, "/v1/backup").json["unverifiedSince"].string != nil)
            try await expectEqual(client.send(.get, uri).json["warnings"].array?.count, 1)
            let refusal = try await client.send(.post, uri + "/approve", body: #"{"override": true}"#)
            expectEqual(refusal.code, "payout-uncovered")

            try await expectEqual(client.send(.post, "/v1/verify").status, 200)
            _ = try await database.transact { try await RecoveryHold.begin(at: recovery, in: $0) }
            try await expectEqual(client.send(.post, uri + "/approve").status, 200)
        }
    }

    @Test func theHoldIsStoredEvenIfNoRequestSeesTheRecoveryEnd() async throws {
        try await CharityScene.run { scene in
            let backend = scene.server.backend
            let platform = scene.server.platform
            backend.recoveredAt = try await platform.services.database.snapshot().timestamp
            try await platform.backupMonitor.refresh()
            // A node that joins later has taken no part in the recovery.
            backend.recoveredAt = .zero
            expect(try await scene.client.send(.get, "/v1/backup").json["unverifiedSince"].string != nil)
        }
    }

    /// Grant `open-payouts` ends with: block, removal, hiding.
    @Test(arguments: ["requester-blocked", "requester-removed", "event-hidden", "organization-hidden"])
    func adminsSeeWhyAPayoutNeedsAnOverride(reason: String) async throws {
        try await CharityScene.run { scene in
            let client = scene.client
            let manager = try await scene.client.user("berta")
            try await scene.put("/members/\(manager.id)", #"{"role": "manager"}"#)
            try await scene.give(500, as: scene.owner)
            _ = try await client.send(.put, scene.uri + "/bank-account", body: #"{"bankAccount": "A"}"#)
            let order = #"{"from": "gifts", "amount": 300, "bankAccount": "A"}"#
            let id = try await scene.create("/v1/events/\(scene.event)/payouts", order, as: manager)
            let uri = "/v1/payouts/\(id)"
            try await expectEqual(client.send(.get, uri).json["needsOverride"], .bool(false))
            switch reason {
            case "requester-blocked": _ = try await client.send(.post, "/v1/users/\(manager.id)/block")
            case "event-hidden": _ = try await client.send(.post, "/v1/events/\(scene.event)/hide")
            case "organization-hidden": _ = try await client.send(.post, "/v1/organizations/\(scene.organization)/hide")
            default: try await scene.put("/members/\(manager.id)", #"{"role": "member"}"#)
            }
            let warnings = try await client.send(.get, uri).json["warnings"].array ?? []
            let warning = try require(warnings.first { $0["code"].string == "override-needed" })
            let detail = try require(warning["detail"].string)
            expectEqual(warning["reason"].string, reason)
            expectEqual(warnings.count, 1)
            try await expectEqual(scene.get(uri).json["warnings"].array, [])
            let refusal = try await client.send(.post, uri + "/approve")
            expectEqual(refusal.code, "override-needed")
            expectEqual(refusal.json["detail"].string, detail)

            let admin = try await client.user("carl")
            try await scene.client.setRoles("admin", of: admin.id)
            // A new admin cannot approve a payout for a day.
            try await scene.runJobs(after: .seconds(86_401))
            let browser = try await scene.browser(admin)
            let page = try await browser.open("/console/payouts/\(id)")
            expectContains(page.text, detail)
            try await expectEqual(browser.send(page.form(), ["step": "approve", "override": "on"]).status, 200)
            let paid = try await client.send(.post, uri + "/pay", body: #"{"bankReference": "B-1"}"#)
            expectEqual(paid.json["status"].string, "paid")
            expectEqual(paid.json["overriddenBy"].string, admin.id)
        }
    }
}
