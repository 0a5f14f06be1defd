import Domain
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIConsole
@testable import APISiteServices
@testable import APITestSupport

@Suite struct ConsoleOverviewTests {
    @Test func theConsoleBeginsWithWhatWaits() async throws {
        try await SiteScene.run(listing: "approved") { site async throws in
            let admin = try await site.browser("admin", "secret")
            expect(try await admin.open("/console").text.contains("Waiting for you Causes and events to approve 1"))
            _ = try await admin.send(admin.open("/console/moderation/events/\(site.event)").form(), ["step": "approve"])
            try await site.runJobs()
            expect(try await admin.open("/console").text.contains("Nothing is waiting for you."))

            try await expectEqual(site.give().status, 201)
            let body = #"{"from": "gifts", "amount": 100, "bankAccount": "DE89370400440532013000"}"#
            try await expectComparison(
                site.post("/v1/events/\(site.event)/payouts", body, as: site.olga).status,
                <,
                300
            )
            expect(try await admin.open("/console").text.contains("Waiting for you Payouts to approve 1 Checks"))
        }
    }

    @Test func findingsAreKeptButIncidentsAppearAtOnce() async throws {
        try await SiteScene.run { site async throws in
            let admin = try await site.browser("admin", "secret")
            let checks = try await admin.open("/console/checks")
            expectContains(checks.text, "Backup There is no backup")
            expectContains(checks.text, "Feature level")
            let kind = Incident.Kind("flood", .failure, title: "The cellar is flooded", remedy: "Call a plumber.")
            await site.server.platform.notifications.incidents.raise(kind, "A pipe has burst")
            let overview = try await admin.open("/console").text
            expectContains(overview, "Waiting for you The cellar is flooded A pipe has burst. Call a plumber.")
            expectContains(overview, "Backup There is no backup")
            expectNotContains(overview, "Feature level")

            expect(try await !admin.open("/console/checks").text.contains("plumber"))
            expect(try await admin.send(checks.form()).text.contains("plumber"))
            try await expectEqual(admin.open("/console").text.ranges(of: "plumber").count, 1)
        }
    }

    @Test func anOutageIsNotReportedAsNothingToDo() async throws {
        try await SiteScene.run { site async throws in
            let admin = try await site.browser("admin", "secret")
            site.server.cluster.state.withLockedValue { $0.leaders = [1, nil] }
            let page = try await admin.open("/console")
            expectEqual(page.status, 200)
            expectContains(page.text, "One partition cannot be reached")
            expectContains(page.text, "have not been checked yet")
            expectNotContains(page.text, "Nothing is waiting")
            expect(try await admin.open("/console/checks").text.contains("Most checks cannot run"))
        }
    }

    @Test func withoutALeaderTheFrameKeepsItsLinksAndReadsNothing() async throws {
        try await SiteScene.run { site async throws in
            let olga = try await site.browser(site.olga)
            expect(try await olga.open("/forgot-password").text.contains("Manage"))
            site.server.cluster.state.withLockedValue { $0.leaders = [1, nil] }
            expect(try await olga.open("/forgot-password").text.contains("Manage"))
            let reads = site.server.backend.reads
            // Nothing is cached in this language.
            try await expectEqual(Browser(site.client.client).open("/sign-in?lang=de").status, 200)
            expectEqual(site.server.backend.reads, reads)
        }
    }

    @Test func theScanForPayoutsEndsBehindTheOldestOpenOne() async throws {
        try await SiteScene.run { site async throws in
            try await expectEqual(site.give().status, 201)
            let body = #"{"from": "gifts", "amount": 100, "bankAccount": "DE89370400440532013000"}"#
            var ids: [String] = []
            for isCancelled in [true, false, true] {
                let made = try await site.post("/v1/events/\(site.event)/payouts", body, as: site.olga)
                let id = try require(made.json["id"].string)
                ids.append(id)
                guard isCancelled else { continue }
                try await expectEqual(site.client.send(.post, "/v1/payouts/\(id)/cancel", as: site.olga).status, 200)
            }
            let open = OpenPayouts()
            let platform = site.server.platform
            for hours in [0, 2, 3] {
                let now = platform.services.now.advanced(by: .seconds(hours * 3_600))
                let found = try await open.list(.requested, of: platform.payouts, at: now)
                expectEqual(found.items.map(\.id.description), [ids[1]])
                await expectEqual(open.closedThrough?.description, hours == 0 ? nil : ids[0])
            }
        }
    }

    @Test func aQueueIsCountedAcrossPagesUpToALimit() async {
        let rows = await AdminQueue.rows(of: [
            AdminQueue("Empty", "/") { _ in Page<Int>(items: [], places: [], next: nil) },
            AdminQueue("Endless", "/") { _ in Page(items: [1], places: [[1]], next: [1]) },
            AdminQueue("Unreadable", "/") { _ -> Page<Int> in throw TransactionError.noLeader },
        ])
        expectEqual(rows.map(\.text), ["Endless", "Unreadable"])
        expectEqual(rows.map(\.size), ["More than 20", "Unknown"])
    }

    @Test func slowChecksContinueAndRunOnceInFiveMinutes() async throws {
        let now = NIOLockedValueBox(try require(Instant(rfc3339: "2031-09-20T16:00:00Z")))
        let runs = NIOLockedValueBox(0)
        let gate = AsyncStream.makeStream(of: Int.self)
        let cache = SetupCheckCache(
            now: { now.withLockedValue { $0 } },
            run: {
                runs.withLockedValue { $0 += 1 }
                for await _ in gate.stream {}
                return []
            }
        )
        await expectNil(cache.current(timeout: .zero))
        gate.continuation.finish()
        for (seconds, expected) in [(0, 1), (299, 1), (1, 2)] {
            now.withLockedValue { $0 = $0.advanced(by: .seconds(seconds)) }
            await cache.current()
            expectEqual(runs.withLockedValue { $0 }, expected)
        }
    }

    @Test func findingsShowFailuresFirstWithLocalTimesAndWithoutIDs() throws {
        let time = try require(Instant(rfc3339: "2031-09-20T16:00:00Z"))
        let rows = FindingRow.rows([
            SetupCheck("a", .ok, "site.url is set"), SetupCheck("b", .warning, "complete /organizations/17/profile"),
            SetupCheck("c", .failed, "made \(time), too long ago"),
        ])
        let expected = [
            "Made \(time.consoleText), too long ago", "Complete the organization's profile", "site.url is set",
        ]
        expectEqual(rows.map(\.detail), expected)
    }
}
