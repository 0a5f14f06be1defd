import Domain
import HTTPTypes
import HummingbirdTesting
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite(.timeLimit(.minutes(10))) struct AnalyticsRouteTests {
    @Test func theDashboardAndTheDaysAgreeWithTheTotalsAtTheirSnapshot() async throws {
        try await SiteScene.run { site async throws in
            let client = site.client
            let olga = site.olga
            let donation = try require(try await site.give().json["id"].string)
            _ = try await site.give(source: #"{"type": "card", "token": "tok_ok"}"#)
            let code = try require(try await site.reserve(as: site.dora).json["tickets"].array?.first?["code"].string)
            _ = try await site.reserve(as: olga)
            _ = try await site.post("/v1/check-ins", #"{"code": "\#(code)", "gate": "A", "nonce": "1"}"#, as: olga)

            let dashboard = try await client.send(.get, "/v1/organizations/\(olga.id)/dashboard", as: olga).json
            let row = try require(dashboard["events"].array?.first)
            expectEqual(row["id"].string, site.event)
            expectEqual(row["name"].string, SiteScene.eventName)
            let counts = ["gifts", "sold", "used", "available", "openRefunds"].map { row[$0].int }
            expectEqual(counts, [2, 2, 1, nil, 0])
            expectEqual(row["raised"]["amount"].int, 1_000)

            _ = try await site.make("/v1/donations/\(donation)/refunds", "{}", as: olga)
            let at = try require(dashboard["at"].string)
            let totals = try await client.send(.get, "/v1/events/\(site.event)/totals?at=\(at)", as: olga).json
            expectEqual(totals["raised"]["amount"].int, 1_000)
            let analytics = try await client.send(.get, "/v1/events/\(site.event)/analytics", as: olga).json
            let day = try require(analytics["days"].array?.first)
            expectEqual(
                [day["gifts"], day["raised"]["amount"], day["tickets"], day["sales"]["amount"]].map(\.int),
                [
                    2, 500, 2, 0,
                ]
            )
            expectEqual(analytics["attendance"]["used"].int, 1)
            expectEqual(analytics["ages"].array?.isEmpty, true)

            try await expectEqual(
                client.send(.get, "/v1/organizations/\(olga.id)/dashboard", as: site.dora).status,
                404
            )
            try await expectEqual(client.send(.get, "/v1/events/77/analytics", as: olga).status, 404)
        }
    }

    @Test func agesCountEachNamedPersonOnce() async throws {
        try await SiteScene.run { site async throws in
            site.server.platform.registry[ClusterSettings.self].set(.analyticsMinimumGroup, to: 5)
            func ages() async throws -> [ReadJSON] {
                let found = try await site.client.send(.get, "/v1/events/\(site.event)/analytics", as: site.olga)
                return found.json["ages"].array ?? []
            }
            for number in 0..<4 {
                let user = try await site.client.user("guest\(number)")
                for _ in 0..<2 { try await expectEqual(site.reserve(as: user).status, 201) }
            }
            try await expectEqual(site.give(more: #", "anonymous": true"#).status, 201)
            try await expectEqual(ages(), [])
            _ = try await site.give()
            let groups = try await ages()
            expectEqual(groups.map { $0["group"].string }, ["unknown"])
            expectEqual(groups.map { $0["people"].int }, [5])
            let page = try await site.browser(site.olga).open("/organize/\(site.event)/analytics")
            expectContains(page.text, "Not given 5")
        }
    }

    @Test func thePagesAreReachedByLinksAndShowTheFigures() async throws {
        try await SiteScene.run { site async throws in
            _ = try await site.give()
            _ = try await site.reserve(as: site.dora)
            _ = try await site.make("/v1/events", #"{"name": "<b>Yen</b>", "currency": "JPY"}"#, as: site.olga)
            let browser = try await site.browser(site.olga)
            let dashboard = "/dashboards/\(site.olga.id)"
            let analytics = "/organize/\(site.event)/analytics"
            try await browser.expectLinks(
                along: ["/organize", "/organizations/\(site.olga.id)", dashboard, "/organize/\(site.event)", analytics]
            )
            let all = try await browser.open(dashboard)
            expectContains(all.html, "&lt;b&gt;Yen")
            expectContains(all.text, "Raised ¥0 $5 Gifts 1")
            expectContains(all.text, "1 sold, 0 checked in")

            // The charts of an event that is long over end with its last activity.
            for later in [0, 100] {
                site.server.backend.advance(by: .seconds(later * 86_400))
                let reader = try await site.browser(site.olga)
                let one = try await reader.open(analytics + "?days=90")
                expectContains(one.text, "$5 in 90 days")
                expectContains(one.text, "All days 1 $5 1 $0")
                expectContains(one.html, #"role="img" aria-label="Tickets per day: 1 from "#)
                expectEqual(one.text.contains("Today"), later == 0)
                expect(try await reader.open("/organize/\(site.event)").text.contains("$5 in 14 days"))
            }
            let stranger = try await site.browser(site.dora)
            for path in [dashboard, dashboard + "/live", analytics, analytics + "/live"] {
                expectContains([403, 404], try await stranger.open(path).status, "\(path)")
            }
        }
    }
}
