import Domain
import DomainHarness
import Foundation
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct GiftFigureTests {
    /// $150 by card of which $10 were refunded, a cheque of $500, and a void one.
    private static func run(_ script: @Sendable (CheckoutScene) async throws -> Void) async throws {
        try await CheckoutScene.run { scene in
            let id = try require(
                try await scene.donate(15_000, key: "a").json["transactions"].array?.first?["id"].string
            )
            try await scene.asOrganizer("/v1/transactions/\(id)/refunds", #"{"amount": 1000}"#, key: "r")
            try await scene.runJobs(after: .seconds(4), steps: 2)
            try await scene.recordCheque(50_000, #", "donor": {"name": "Quiet Quentin"}"#)
            let void = try await scene.recordCheque(7_700)
            try await scene.asOrganizer(scene.organizationPath + "/offline-gifts/\(void)/void", "{}")
            try await script(scene)
        }
    }

    @Test func everyTotalHasTheOfflineGifts() async throws {
        try await Self.run { scene in
            let figures = [
                try await scene.get("/v1/events/\(scene.event)/totals"),
                try await scene.asOrganizer(scene.organizationPath + "/dashboard").json["events"].array?.first,
                try await scene.asOrganizer("/v1/events/\(scene.event)/analytics").json["days"].array?.first,
            ]
            for found in figures {
                expectEqual(["raised", "offline", "total"].map { found?[$0]["amount"].int }, [14_000, 50_000, 64_000])
                expectEqual(found?["totalGifts"].int, 2)
            }
            let browser = try await scene.browser(scene.organizer)
            let event = "/organize/\(scene.event)"
            for (path, part) in [
                (event, "Raised $640"), (event, "Quiet Quentin"), (event + "/analytics", "Raised $640"),
                (event + "/gifts", "Quiet Quentin"), ("/organizations/\(scene.organizer.id)/gifts", "Sum: $640"),
            ] {
                let text = try await browser.open(path).text
                expectContains(text, part, "\(path): \(text)")
            }
        }
    }

    @Test func theReportAndAllGiftsHaveTheOfflineGifts() async throws {
        try await Self.run { scene in
            let sums = "select count(*), sum(amount - returned) from"
            try await expectEqual(scene.rows("\(sums) gifts where currency = 'USD'"), [[.int(1), .int(14_000)]])
            try await expectEqual(scene.rows("\(sums) all_gifts where currency = 'USD'"), [[.int(2), .int(64_000)]])
            for zone in ["America/Los_Angeles", "Asia/Tokyo"] {
                let days = try await scene.rows("select day(at) from all_gifts where source = 'cheque'", in: zone)
                expectEqual(days, [[.string("\(scene.currentDay)")]])
            }
            let file = try await scene.report("donations", "csv").text
            expectContains(file, "USD,150.00,0.00")
            expectContains(file, "USD,0.00,10.00")
            expectContains(file, "USD,500.00,0.00,Quiet Quentin,cheque")
            expectNotContains(file, "77.00")
        }
    }

    @Test func theReportDatesALateSettlementAsTheListDoes() async throws {
        try await CheckoutScene.run { scene in
            let day = scene.currentDay
            try scene.pay(try await scene.give(700))
            try await scene.runJobs(after: .seconds(3 * 86_400))
            try await expectEqual(scene.giftAmounts("from=\(day)&to=\(day)"), [700])
            try await expectEqual(scene.rows("select day(at) from all_gifts"), [[.string("\(day)")]])
            try await expectEqual(scene.rows("select day(at) from gifts"), [[.string("\(scene.currentDay)")]])
            let file = try await scene.report("donations", "csv", #", "to": "\#(day.adding(days: 1))T00:00:00Z""#)
            expectContains(file.text, "USD,7.00")
        }
    }

    @Test func namesakesHaveDifferentDonorIDs() async throws {
        try await Self.run { scene in
            try await scene.recordCheque(100, #", "donor": {"name": "Quiet Quentin", "email": "q@example.org"}"#)
            try await scene.donate(900, #", "anonymous": true"#, key: "b")
            let query = "select count(*), count(distinct donor), count(distinct donorId), count(donorId) from all_gifts"
            try await expectEqual(scene.rows(query), [[.int(4), .int(2), .int(3), .int(3)]])
        }
    }

    @Test func theScreenListsAnOfflineGiftAndNamesItOnlyIfAgreed() async throws {
        try await Self.run { scene in
            try await scene.recordCheque(500_000, #", "donor": {"name": "Proud Petra"}, "showName": true"#)
            let text = try await Browser(scene.client.client).open("/causes/\(scene.event)/screen").text
            expectAll(["Proud Petra", "$5,000", "$500", "$140"], "\(text)") { text.contains($0) }
            expectNotContains(text, "Quentin")
            expectNotContains(text, "$77")
        }
    }

    @Test func aPrintedStatementHasItsBalances() async throws {
        try await Self.run { scene in
            try await scene.runJobs(after: .seconds(60))
            let start = Instant(milliseconds: UInt64(scene.now))
            try await scene.donate(2_500, key: "b")
            let file = try await scene.report("statement", "pdf", #", "from": "\#(start)""#)
            let text = try StatementScene.text(ofPDF: Data(file.bytes))
            for line in ["Opening balance: 140.00 USD", "Total amount: 25.00 USD", "Closing balance: 165.00 USD"] {
                expectContains(text, line)
            }
            expectNotContains(text, "eventId")
        }
    }

    @Test func theChartOfALargeEventReadsNoGiftAfterAChange() async throws {
        try await DonorScene.run { world in
            let rows = (1...150).map { "Ada Byron,2024-05-01,\($0)\n" }.joined()
            try await world.finish(world.upload(("Name,Date,Amount\n" + rows).utf8))
            var reads: [Int] = []
            for expected in [1_132_500, 1_132_500, 1_132_507] {
                if reads.count == 2 { try await world.record(7) }
                let before = world.server.backend.rowsRead
                let day = try await world.get("/v1/events/\(world.event)/analytics").json["days"].array?.first
                expectEqual(day?["offline"]["amount"].int, expected)
                reads.append(world.server.backend.rowsRead - before)
            }
            expectAll(reads, "\(reads)") { $0 < 150 }
        }
    }
}

extension CheckoutScene {
    fileprivate func rows(_ query: String, in zone: String = "UTC") async throws -> [[ReadJSON]] {
        let result = try await asOrganizer("/v1/queries", #"{"query": "\#(query)", "timeZone": "\#(zone)"}"#)
        return try require(result.json["rows"].array).compactMap(\.array)
    }

    fileprivate func report(_ name: String, _ format: String, _ more: String = "") async throws -> APIResponse {
        let made = try await asOrganizer(
            "/v1/reports",
            #"{"report": "\#(name)", "format": "\#(format)"\#(more)}"#,
            key: name
        )
        try await client.runReportJobs()
        return try await asOrganizer(try require(made.headers[.location]) + "/file")
    }
}
