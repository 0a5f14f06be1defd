import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// An organization's recurring gifts, on its pages, through the API and in queries.
@Suite struct RecurringGiftListTests {
    private static let weekly = #", "interval": "weekly""#
    private static let anonymous = weekly + #", "anonymous": true"#

    @Test func anAnonymousGiftIsFoundAndStoppedWithoutItsDonor() async throws {
        try await GuestScene.run { scene in
            let visit = try await scene.visit()
            let id = try await scene.make("/v1/recurring-gifts", scene.gift(3_000, more: Self.anonymous), visit)
            let intent = try require(scene.world.charges(at: scene.now).last).id
            let first = try require(try await scene.listed().first?["transactionId"].string)
            let firstDay = scene.server.platform.services.now.utcDay
            try await scene.runJobs(after: .days(1))
            _ = try await scene.make("/v1/recurring-gifts", scene.gift(more: Self.weekly), scene.visit())
            try await scene.passWeek()

            let olga = try await scene.staffBrowser()
            for query in ["q=\(intent)", "q=\(first)", "amount=30", "paid=\(firstDay)"] {
                let page = try await olga.open(scene.listPage + "?" + query)
                expectContains(page.text, "Anonymous Active", "\(query)")
                expectContains(page.text, "$1,560 a year from one recurring gift", "\(query)")
                for secret in ["Vera", "vera@", id] { expectNotContains(page.html, secret, "\(query)") }
            }
            for query in ["q=vera", "q=vera%40example.org"] {
                try await expectEqual(scene.listed(query).map { $0["amount"].int }, [4_000])
            }
            for query in ["q=\(id)", "q=pi_unknown"] { try await expectEqual(scene.listed(query).count, 0) }
            let one = try await scene.send(.get, "/v1" + scene.listPage + "?limit=1", scene.organizer.accessToken)
            let rest = try await scene.listed("limit=1&cursor=" + require(one.json["nextCursor"].string))
            expectEqual(rest.map { $0["donor"] }, [.null])
            let query = #"{"query": "select amount, yearly, status, donor, donorId from recurring_gifts"}"#
            let rows = try await scene.send(.post, "/v1/queries", scene.organizer.accessToken, query).json["rows"]
            expectEqual(rows[0].array?.map(\.int), [3_000, 156_000, nil, nil, nil])
            expectEqual(rows[0].array?.map(\.string), [nil, nil, "active", nil, nil])
            expectEqual(rows[1][3].string, "Vera Verity")

            let gifts = try await olga.open("/organizations/\(scene.organizer.id)/gifts?q=\(first)")
            expectContains(gifts.html, "\(scene.listPage)/\(first)")
            let page = try await olga.open("\(scene.listPage)/\(first)")
            let stopped = try await olga.send(page.form(), ["step": "stop"])
            expectContains(stopped.text, "This recurring gift has ended")
            try await scene.passWeek()
            expectEqual(scene.world.charges(at: scene.now).count { $0.amount == 3_000 }, 2)
            try await expectEqual(scene.mails().count { $0.contains("recurring-gift-ended") }, 1)
            let root = "/v1/organizations/\(scene.organizer.id)"
            let activity = try await scene.send(.get, root + "/activity", scene.organizer.accessToken)
            expectContains(activity.text, "recurring-gift-ended")
            expectNotContains(activity.text, id)
        }
    }

    @Test func staffLowerPauseAndResumeOnlyTheirOwnShare() async throws {
        try await GuestScene.run { scene in
            let bert = try await scene.client.user("bert")
            let other = try await scene.make("/v1/events", #"{"name": "B", "currency": "USD"}"#, bert.accessToken)
            let both = scene.gift(more: Self.anonymous)
                .replacing("}]", with: #"}, {"eventId": "\#(other)", "amount": 700}]"#)
            _ = try await scene.make("/v1/recurring-gifts", both, scene.visit())
            let transaction = try require(try await scene.listed().first?["transactionId"].string)
            let path = "/v1\(scene.listPage)/\(transaction)"
            func change(_ body: String) async throws -> APIResponse {
                try await scene.send(.patch, path, scene.organizer.accessToken, body)
            }
            let foreign = "/v1/organizations/\(bert.id)/recurring-gifts/\(transaction)"
            try await expectEqual(scene.send(.delete, foreign, bert.accessToken).status, 404)
            try await expectEqual(change(#"{"amount": 4001}"#).status, 422)
            try await expectEqual(change(#"{"allocations": [{"eventId": "\#(other)", "amount": 1}]}"#).status, 422)
            for body in [#"{"amount": 1000}"#, #"{"status": "paused"}"#, #"{"status": "active"}"#] {
                for _ in 0..<2 { try await expectEqual(change(body).status, 200) }
                try await scene.passWeek()
            }
            expectEqual(scene.world.charges(at: scene.now).map(\.amount), [4_700, 1_700, 700, 1_700])
            try await expectEqual(scene.mails().count { $0.contains("recurring-gift-changed") }, 3)

            // The donor can resume the share too, as their email says.
            try await expectEqual(change(#"{"status": "paused"}"#).status, 200)
            let vera = Browser(scene.client.client)
            let link = try require(try await scene.links("/guest/open", inMailsWith: "recurring-gift-changed").first)
            let page = try await vera.open("/guest/open?token=\(link)")
            let action = try require(page.html.firstMatch(of: #/action="(/me/recurring/[0-9]+)/#)?.1)
            _ = try await vera.send(page.form(String(action)))
            try await expectEqual(scene.listed().map { $0["status"].string }, ["active"])
        }
    }

    @Test(arguments: [false, true]) func staffResumeOnlyTheirOwnPause(hasDonorPaused: Bool) async throws {
        try await GuestScene.run { scene in
            let donor = try await scene.client.user("dora").accessToken
            let own =
                "/v1/recurring-gifts/"
                + (try await scene.make("/v1/recurring-gifts", scene.gift(more: Self.weekly), donor))
            let olga = try await scene.staffBrowser()
            let path = scene.listPage + "/" + (try require(try await scene.listed().first?["transactionId"].string))
            let paused = try await olga.send(olga.open(path).form())
            expectContains(paused.text, "Your organization paused it.")
            try await expectEqual(scene.send(.get, own, donor).json["pausedBecause"].string, "organizer")
            if hasDonorPaused { try await scene.patch(own, #"{"status": "paused"}"#, donor) }
            try await expectEqual(olga.send(paused.form()).status, hasDonorPaused ? 409 : 200)
            try await scene.passWeek()
            expectEqual(scene.world.charges(at: scene.now).count, hasDonorPaused ? 1 : 2)
        }
    }

    @Test func aLapsedGiftAsksForANewCardUntilAnUpgradeIsFinished() async throws {
        try await GuestScene.run { scene in
            let card = #"{"type": "card", "token": "tok_authentication_required"}"#
            let gift = scene.gift(2_500, card, more: Self.weekly)
            let id = try await scene.make("/v1/recurring-gifts", gift, scene.visit())
            try await scene.passWeek()
            let vera = Browser(scene.client.client)
            let link = try require(try await scene.links("/guest/open", inMailsWith: "recurring-gift-needs-card").first)
            _ = try await vera.open("/guest/open?token=\(link)")
            scene.server.backend.level = 8
            for path in ["/me/recurring/\(id)", "/me/recurring/\(id)/change"] {
                try await vera.open(path).text.expect(has: "Enter a new card", lacks: "Pay the missed")
            }
            scene.server.backend.level = .newest
        }
    }

    @Test func aLapsedGiftWaitsForStaffUntilItsDonorPaysFromTheEmail() async throws {
        try await GuestScene.run { scene in
            let card = #"{"type": "card", "token": "tok_authentication_required"}"#
            _ = try await scene.make("/v1/recurring-gifts", scene.gift(2_500, card, more: Self.weekly), scene.visit())
            try await scene.passWeek()
            let olga = try await scene.staffBrowser()
            let overview = "/dashboards/\(scene.organizer.id)"
            try await expectContains(olga.open(overview).text, "Follow up lapsed gifts one recurring gift")
            try await expectEqual(scene.listed("status=lapsed").map { $0["reason"].string }, ["card-unusable"])

            let vera = Browser(scene.client.client)
            let link = try require(try await scene.links("/guest/open", inMailsWith: "recurring-gift-needs-card").first)
            let page = try await vera.open("/guest/open?token=\(link)")
            expectContains(page.text, "Pay the missed $25 now")
            let action = try require(page.html.firstMatch(of: #/action="(/me/recurring/[0-9]+)/#)?.1)
            _ = try await vera.send(page.form(String(action)))
            let thanks = try await scene.payByCard(vera)
            expectContains(thanks.text, "Your $25 has arrived")
            expectContains(thanks.text, "You give every week, next on")
            try await expectNotContains(olga.open(overview).text, "Follow up lapsed gifts")
        }
    }
}

extension GuestScene {
    fileprivate var listPage: String { "/organizations/\(organizer.id)/recurring-gifts" }

    fileprivate func listed(_ query: String = "") async throws -> [ReadJSON] {
        let response = try await send(.get, "/v1\(listPage)?\(query)", organizer.accessToken)
        return try require(response.json["items"].array, "\(response.text)")
    }

    fileprivate func staffBrowser() async throws -> Browser {
        try await Browser(client.client, username: organizer.username, password: organizer.password)
    }

    fileprivate func passWeek() async throws {
        try await runJobs(after: .days(7))
        try await runJobs(after: .seconds(30), steps: 3)
    }
}
