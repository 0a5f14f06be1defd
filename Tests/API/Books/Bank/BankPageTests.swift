import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct BankPageTests {
    private static let february = [
        "2031-02-03,Ada Alder,ROOF,50.00,,50.00", "2031-02-14,County Council,GRANT,5000.00,,5050.00",
    ]

    /// Books the gift, and leaves the grant out.
    private static func reconcileFebruary(_ scene: TreasurerScene) async throws -> BankTable {
        var table = try await scene.bankTable(with: february)
        try requireComparison(table.rows.map(\.decision), ==, ["", ""])
        table.set("decision", of: table.rows[0], to: "gift")
        table.set("remember", of: table.rows[0], to: "on")
        table.set("decision", of: table.rows[1], to: "ignored")
        try await table.confirm()
        return table
    }

    @Test func aLongerFileShowsOnlyItsNewLinesAndTheirSums() async throws {
        try await TreasurerScene.run { scene in
            _ = try await Self.reconcileFebruary(scene)
            let march = ["2031-03-03,Ada Alder,ROOF,50.00,,5100.00", "2031-03-04,Tom Shaw,,60.00,,5160.00"]
            var table = try await scene.bankTable(with: Self.february + march)
            try requireComparison(table.rows.map(\.text), ==, ["Ada Alder · ROOF", "Tom Shaw"])
            expectEqual(table.rows[1].options.map(\.text), ["Decide later", "A new gift", "Not for these books"])
            table.page.text.expect(has: "New gifts $50.00", "Decide later $60.00", "you asked to remember this payer")
            try await table.confirm()
            expectEqual(table.rows.map(\.text), ["Tom Shaw"])
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Ada Alder", amount: 5_000)]
            )
        }
    }

    @Test func aLineThatWasLeftOutKeepsItsPayer() async throws {
        try await TreasurerScene.run { scene in
            var table = try await Self.reconcileFebruary(scene)
            table.page.text.expect(has: "Bank statement, 3 February 2031 to 14 February 2031 1 gift booked, $50")
            let id = try require(try await scene.items("/imports").first?["id"].string)
            let decisions = try await table.browser.open(scene.importPage("/v1/imports/\(id)/decisions"))
            _ = try await table.browser.send(decisions.reopeningForm(), ["line": "3"])
            try await table.reload()
            table.set("decision", of: try require(table.rows.first), to: "gift")
            try await table.confirm()
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "County Council", amount: 500_000)]
            )
        }
    }

    @Test func aStatementsPageHasTheTablesWordsAndASearch() async throws {
        try await TreasurerScene.run { scene in
            let table = try await Self.reconcileFebruary(scene)
            let id = try require(try await scene.items("/imports").first?["id"].string)
            let page = try await table.browser.open(scene.importPage("/v1/imports/\(id)"))
            expectEqual(page.address, table.path + "/statements/\(id)")
            page.text.expect(has: "Ada Alder · ROOF $50.00 A new gift", "Not for these books", lacks: "The import is")
            for query in ["council", "5,000"] {
                try await table.browser.open(page.address + "?q=" + query).text.expect(has: "GRANT", lacks: "ROOF")
            }
        }
    }

    @Test func theAPISaysWhyItCannotChangeALine() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: [Self.february[0], "2031-02-04,City Power,,,20.00,30.00"])
            try await table.confirm()
            let id = try require(try await scene.items("/imports").first?["id"].string)
            for (line, reason) in [(2, "decide it on the page Bank"), (3, "money that went out")] {
                let path = "/v1/imports/\(id)/decisions/\(line)"
                let response = try await scene.client.send(.put, path, as: scene.tess, body: #"{"decision": "gift"}"#)
                expectEqual(response.status, 422)
                expectContains(response.text, reason)
            }
        }
    }

    @Test func aRefusedRowKeepsItsEntriesAndTheOthersAreBooked() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: Self.february)
            for row in table.rows { table.set("decision", of: row, to: "gift") }
            table.set("donor", of: try require(table.rows.last), to: "nobody@example.org")
            try await table.confirm()
            expectEqual(table.page.status, 422)
            expectEqual(table.rows.map { [$0.decision, $0.donor] }, [["gift", "nobody@example.org"]])
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Ada Alder", amount: 5_000)])
        }
    }

    @Test func theSecondPersonToNameANewDonorIsTold() async throws {
        try await TreasurerScene.run { scene in
            let shown = try await scene.bankTable(with: Self.february)
            let row = try require(shown.rows.first)
            for (name, isRefused) in [("Ada Alder", false), ("Alan Alder", true), ("Ada Alder", false)] {
                var table = shown
                table.set("decision", of: row, to: "gift")
                table.set("donor", of: row, to: name)
                try await table.confirm()
                expectEqual(table.page.text.contains("decided this line differently"), isRefused)
            }
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Ada Alder", amount: 5_000)])
        }
    }

    @Test func theMonthEndShowsBothRemaindersAndStillCloses() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(52_000, from: "Tom Shaw", on: "2031-02-10")
            let browser = try await scene.bankTable(with: Self.february + ["2031-03-02,Mia Roy,,5.00,,5055.00"]).browser
            let page = try await browser.open("/organizations/\(scene.organization)/books/close?month=2031-02")
            page.text.expect(has: "not decided: 2", "County Council", "Tom Shaw", "$520.00", lacks: "Mia Roy")
            try await browser.send(page.form()).text.expect(has: "Closed")
        }
    }

    @Test func aListsUntickedRowIsNotBookedAndItsNewSumIsShownFirst() async throws {
        try await TreasurerScene.run { scene in
            let rows = ["Ada Alder,50,2031-03-03", "County Council,5000,2031-03-04"]
            let upload = try await scene.previewStatement(rows, header: "Name,Amount,Date")
            let browser = try await scene.browser()
            var form = try await browser.open(scene.importPage(upload)).form()
            let stale = form
            form.fields["line-3"] = nil
            let page = try await browser.send(form, ["certifiedElsewhere": "yes"])
            page.text.expect(has: "Nothing is booked yet", "$50 in all")
            try expectEqual(page.form().fields["certifiedElsewhere"], "yes")
            try await expectNil(browser.send(stale, ["update": "on"]).form().fields["line-3"])
            _ = try await browser.send(page.form())
            try await scene.runDelayedJobs()
            try await expectEqual(scene.validGifts(), [NetGift(donor: "Ada Alder", amount: 5_000)])
        }
    }
}
