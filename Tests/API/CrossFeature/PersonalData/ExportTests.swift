import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct ExportTests {
    @Test func theExportHasEverythingOfTheUserAndNoSecret() async throws {
        try await PersonalDataScene.run { scene in
            let history = try await scene.useEveryFeature()
            let answer = try await scene.client.send(.get, "/v1/users/me/export", as: scene.zelda)
            try requireComparison(answer.status, ==, 200)
            expectEqual(answer.headers[.cacheControl], "no-store")
            let export = answer.json

            expectEqual(PersonalDataScene.marks(in: answer.text), PersonalDataScene.marks)
            expectEqual(export["profile"]["email"].string, PersonalDataScene.email)
            expectEqual(export["notificationPreferences"]["phone"].string, PersonalDataScene.phone)
            for section in [
                "sessions", "passwordResets", "memberships", "devices", "notifications", "webhooks", "wallet",
                "walletEntries", "events", "topUps", "payments", "refunds", "payouts", "donations", "receipts",
                "recurringDonations", "reservations", "tickets", "waitlistEntries", "storedResponses",
            ] {
                expectEqual(export[section].array?.isEmpty, false, "\(section)")
            }
            expectEqual(export["donations"].array?.contains { $0["id"].string == history.anonymous }, true)
            for secret in ["$scrypt$", "#token=", "amelie@", "berta@", "shortCode"] {
                expectNotContains(answer.text, secret)
            }
        }
    }

    @Test func anAdminsExportDoesNotRevealAnonymousDonations() async throws {
        try await PersonalDataScene.run { scene in
            try await scene.topUp(1_500)
            let named = try await scene.give(500)
            let secret = #", "anonymous": true, "message": "Secretly""#
            _ = try await scene.give(777, secret)
            let monthly = scene.gift(888, card: "tok_ok", secret + #", "interval": "monthly""#)
            try await scene.create("/v1/recurring-gifts", monthly, as: scene.zelda)
            let latest = try await scene.ids(in: "/v1/events/\(scene.event)/donations", as: scene.organizer)
            for transaction in latest.prefix(2) {
                try await scene.create("/v1/transactions/\(transaction)/refunds", "{}", as: scene.organizer)
            }
            try await scene.runJobs()

            let own = try await scene.client.send(.get, "/v1/users/me/export", as: scene.zelda)
            let foreign = try await scene.client.send(.get, "/v1/users/\(scene.zelda.id)/export")
            for trace in ["Secretly", ":777", ":-777", "7.77", ":888", "8.88"] {
                expectContains(own.text, trace, "\(trace)")
                expectNotContains(foreign.text, trace, "\(trace)")
            }
            expectEqual(foreign.json["donations"].array?.map { $0["id"].string }, [named])
            expectEqual(foreign.json["includesAnonymousDonations"], .bool(false))
            let routes = foreign.json["storedResponses"].array?.compactMap { $0["route"].string } ?? []
            expectEqual(routes.count { $0 == "POST /v1/donations" }, 1)
            expectNotContains(routes, "POST /v1/recurring-gifts")
        }
    }

    @Test func storedResponsesHaveADonorsResultsButNotThoseOfStaff() async throws {
        try await PersonalDataScene.run { scene in
            func response(to suffix: String, of user: TestUser) async throws -> ReadJSON {
                let export = try await scene.client.send(.get, "/v1/users/me/export", as: user).json
                let row = export["storedResponses"].array?.first { $0["route"].string?.hasSuffix(suffix) == true }
                return try require(row)["response"]
            }
            try await scene.topUp(500)
            let gift = try await scene.give(500)
            try await scene.create("/v1/donations/\(gift)/refunds", "{}", as: scene.organizer)
            let donated = try await response(to: "/donations", of: scene.zelda)
            let refunded = try await response(to: "/refunds", of: scene.organizer)
            expectEqual(donated.string?.contains(gift), true)
            expectNil(refunded.string)
        }
    }

    @Test func theBalanceInAnAdminsExportDoesNotRevealAnAnonymousDonation() async throws {
        try await PersonalDataScene.run { scene in
            try await scene.topUp(10_000)
            _ = try await scene.give(4_321, #", "anonymous": true"#)
            _ = try await scene.give(1_000)
            try await scene.runJobs()
            let own = try await scene.client.send(.get, "/v1/users/me/export", as: scene.zelda).json
            let foreign = try await scene.client.send(.get, "/v1/users/\(scene.zelda.id)/export").json
            for (export, balance) in [(own, 4_679), (foreign, 9_000)] {
                let entries = export["walletEntries"].array?.compactMap { $0["money"]["amount"].int }
                expectEqual(export["wallet"].array?.first?["available"]["amount"].int, balance)
                expectEqual(entries?.reduce(0, +), balance)
            }
        }
    }

    @Test func aLongListIsExportedWhole() async throws {
        try await PersonalDataScene.run { scene in
            try await scene.topUp(230)
            for _ in 0..<230 { _ = try await scene.give(1) }
            let export = try await scene.client.send(.get, "/v1/users/me/export", as: scene.zelda).json
            expectEqual(Set(export["donations"].array?.compactMap { $0["id"].string } ?? []).count, 230)
            expectEqual(export["walletEntries"].array?.count, 231)
        }
    }
}
