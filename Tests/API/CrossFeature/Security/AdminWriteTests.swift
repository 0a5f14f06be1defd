import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport
@testable import KVStore

@Suite struct AdminWriteTests {
    private static let hold = #"PUT /config/effects {"value": "hold"}"#

    @Test func aSettingNeedsARecentLogin() async throws {
        try await StaffScene.run { scene in
            let old = try await scene.oldAdmin().user
            try await expectEqual(scene.send(Self.hold, as: old).status, 403)
            try await scene.must(Self.hold, as: scene.signIn(old).user)
            try await expectEqual(scene.adminWrites(), ["sent PUT /v1/config/effects"])
        }
    }

    @Test func aSessionCannotDropAnAnnouncement() async throws {
        try await StaffScene.run { scene in
            let witness = try await scene.oldAdmin().user
            let thief = try await scene.signIn(witness).user
            _ = try await scene.site.mails(to: "theadmin@example.org")
            try await scene.promote(scene.client.user("accomplice"), by: thief)
            let jobs = try require(try await scene.send("GET /jobs").json["items"].array)
            expect(jobs.contains { $0["kind"].string == "security-change" }, "\(jobs)")
            for job in jobs {
                try await expectEqual(scene.send("DELETE /jobs/\(job["id"].string ?? "")", as: thief).code, "forbidden")
            }
            try await expectEqual(scene.site.mails(to: "theadmin@example.org", "site-security-change").count, 1)
        }
    }

    @Test func theEntryOfADeletionFitsOnAFullDisk() async throws {
        try await StaffScene.run { scene in
            _ = try await scene.client.user("ada")
            let job = try await scene.send("GET /jobs?kind=user-signed-up").json["items"][0]["id"].string ?? ""
            scene.site.server.backend.fillDisk { $0.mayUseReserve }
            try await scene.must("DELETE /jobs/\(job)")
            try await expectEqual(scene.send(Self.hold).code, "disk-full")
            try await expectEqual(scene.adminWrites(), ["sent DELETE /v1/jobs/\(job)"])
        }
    }

    @Test func repairsNeedNoStoreAndAreLoggedLater() async throws {
        try await StaffScene.run { scene in
            let paths = ["/cluster/nodes/1/drain", "/cluster/nodes/1/undrain"]
            scene.site.server.backend.failures.noLeader = 1_000
            for path in paths { try await scene.must("POST " + path) }
            await scene.site.server.users.securityLog.flush()
            scene.site.server.backend.failures = .none
            try await expectEqual(scene.adminWrites().sorted(), paths.map { "sent POST /v1" + $0 })
        }
    }

    @Test func anAdminsWorkInTheirOwnTeamNeedsNoRecentLogin() async throws {
        try await StaffScene.run { scene in
            let old = try await scene.oldAdmin().user
            let olga = try await scene.client.user("olga")
            for (owner, status) in [(old, 200), (olga, 403)] {
                let id = try await scene.must(#"POST /organizations {"name": "Water"}"#, as: owner)
                try await expectEqual(
                    scene.send(#"PATCH /organizations/\#(id) {"name": "Air"}"#, as: old).status,
                    status
                )
                let event = try await scene.client.event(as: owner)
                try await expectEqual(scene.send("POST /events/\(event)/cancel", as: old).status, status)
            }
            expect(try await scene.adminWrites().isEmpty)
        }
    }

    @Test func anAdminRefundsAndCancelsOnlyTheirOwnWithAnOldLogin() async throws {
        try await StaffScene.run { scene in
            let admin = try await scene.signIn(scene.oldAdmin().user).user
            let olga = try await scene.client.user("olga")
            var requests: [(text: String, isOwn: Bool)] = []
            for owner in [admin, olga] {
                let event = try await scene.client.event(as: owner)
                try await scene.fund(event, as: olga)
                let gift = try await scene.send("GET /events/\(event)/donations", as: owner).json["items"][0]["id"]
                let payout = try await scene.payout(from: event, as: owner)
                let draft = #"{"name": "Board", "start": "2037-04-06T10:00", "timeZone": "UTC"}"#
                let meeting = try await scene.must("POST /meetings \(draft)", as: owner)
                requests += [
                    "POST /payouts/\(payout)/cancel", "POST /meetings/\(meeting)/cancel",
                    #"POST /transactions/\#(gift.string ?? "")/refunds {"amount": 100}"#,
                ].map { ($0, owner.id == admin.id) }
            }
            scene.wait(minutes: 15)
            for request in requests {
                let response = try await scene.send(request.text, as: admin)
                expect(request.isOwn ? response.status < 300 : response.code == "recent-login-needed", "\(request)")
            }
        }
    }

    @Test func onlyASessionNeedsARecentLoginToWriteANamespacesKeys() async throws {
        try await StaffScene.run { scene in
            try await scene.client.createNamespace("shop")
            let old = try await scene.oldAdmin().user
            let put = "PUT /namespaces/shop/kv/price 5"
            try await expectEqual(scene.send(put, as: old).code, "recent-login-needed")
            for (caller, entries) in [(nil, 0), (try await scene.signIn(old).user, 1)] as [(TestUser?, Int)] {
                try await expectComparison(scene.send(put, as: caller).status, <, 300)
                await scene.site.server.users.securityLog.flush()
                try await expectEqual(scene.adminWrites().count { $0.contains("/shop/kv/") }, entries)
            }
        }
    }
}

extension StaffScene {
    fileprivate func adminWrites() async throws -> [String] {
        try await log().filter { $0["action"].string == "admin-write" }.compactMap { $0["description"].string }
    }
}
