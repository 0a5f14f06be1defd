import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct ExportTests {
    @Test func theExportHasEverythingOfTheUserAndNoSecret() async throws {
        try await PersonalDataWorld.run { world in
            let history = try await world.useEveryFeature()
            let answer = try await world.client.send(.get, "/v1/users/me/export", as: world.zelda)
            try requireComparison(answer.status, ==, 200)
            expectEqual(answer.headers[.cacheControl], "no-store")
            let export = answer.json

            expectEqual(PersonalDataWorld.marks(in: answer.text), PersonalDataWorld.marks)
            expectEqual(export["profile"]["email"].string, PersonalDataWorld.email)
            expectEqual(export["notificationPreferences"]["phone"].string, PersonalDataWorld.phone)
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
        try await PersonalDataWorld.run { world in
            try await world.topUp(1_500)
            let named = try await world.give(500)
            let secret = #", "anonymous": true, "message": "Secretly""#
            _ = try await world.give(777, secret)
            let monthly = world.gift(888, card: "tok_ok", secret + #", "interval": "monthly""#)
            try await world.create("/v1/recurring-gifts", monthly, as: world.zelda)
            let latest = try await world.ids(in: "/v1/events/\(world.event)/donations", as: world.organizer)
            for transaction in latest.prefix(2) {
                try await world.create("/v1/transactions/\(transaction)/refunds", "{}", as: world.organizer)
            }
            try await world.runJobs()

            let own = try await world.client.send(.get, "/v1/users/me/export", as: world.zelda)
            let foreign = try await world.client.send(.get, "/v1/users/\(world.zelda.id)/export")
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
        try await PersonalDataWorld.run { world in
            func response(to suffix: String, of user: TestUser) async throws -> ReadJSON {
                let export = try await world.client.send(.get, "/v1/users/me/export", as: user).json
                let row = export["storedResponses"].array?.first { $0["route"].string?.hasSuffix(suffix) == true }
                return try require(row)["response"]
            }
            try await world.topUp(500)
            let gift = try await world.give(500)
            try await world.create("/v1/donations/\(gift)/refunds", "{}", as: world.organizer)
            let donated = try await response(to: "/donations", of: world.zelda)
            let refunded = try await response(to: "/refunds", of: world.organizer)
            expectEqual(donated.string?.contains(gift), true)
            expectNil(refunded.string)
        }
    }

    @Test func theBalanceInAnAdminsExportDoesNotRevealAnAnonymousDonation() async throws {
        try await PersonalDataWorld.run { world in
            try await world.topUp(10_000)
            _ = try await world.give(4_321, #", "anonymous": true"#)
            _ = try await world.give(1_000)
            try await world.runJobs()
            let own = try await world.client.send(.get, "/v1/users/me/export", as: world.zelda).json
            let foreign = try await world.client.send(.get, "/v1/users/\(world.zelda.id)/export").json
            for (export, balance) in [(own, 4_679), (foreign, 9_000)] {
                let entries = export["walletEntries"].array?.compactMap { $0["money"]["amount"].int }
                expectEqual(export["wallet"].array?.first?["available"]["amount"].int, balance)
                expectEqual(entries?.reduce(0, +), balance)
            }
        }
    }

    @Test func aLongListIsExportedWhole() async throws {
        try await PersonalDataWorld.run { world in
            try await world.topUp(230)
            for _ in 0..<230 { _ = try await world.give(1) }
            let export = try await world.client.send(.get, "/v1/users/me/export", as: world.zelda).json
            expectEqual(Set(export["donations"].array?.compactMap { $0["id"].string } ?? []).count, 230)
            expectEqual(export["walletEntries"].array?.count, 231)
        }
    }
}
