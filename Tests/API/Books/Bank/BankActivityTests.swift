import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct BankActivityTests {
    @Test func theTableLogsOnlyTheMoneyThatItBooks() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(4_000, from: "Ada Alder")
            try await scene.recordTransfer(6_000, from: "Tom Shaw")
            var table = try await scene.bankTable(with: [
                "2031-03-04,Ada Alder,,40.00,,", "2031-03-05,Tom Shaw,,85.00,,", "2031-03-06,Mia Roy,,97.50,,",
                "2031-03-07,County Council,,5000.00,,", "2031-03-08,Ben Birch,,7.00,,",
            ])
            try requireComparison(table.rows.count, ==, 5)
            let recorded = try require(table.rows[1].options.first { $0.text.contains("Tom Shaw") })
            table.split(table.rows[1], into: [recorded.value])
            table.set("rest", of: table.rows[1], to: "gift")
            table.set("decision", of: table.rows[2], to: "gift")
            table.set("decision", of: table.rows[3], to: "ignored")
            var repeated = table
            try await table.confirm()
            try await repeated.confirm()
            expectEqual(table.rows.map(\.text), ["Ben Birch"])
            try await expectEqual(scene.activityFigures(of: "booked a line of a bank statement"), ["$25.00", "$97.50"])
            try await expectEqual(scene.activityFigures(of: "imported gifts"), [])

            let id = try require(try await scene.items("/imports").first?["id"].string)
            try await scene.undoStatement("/v1/imports/" + id)
            try await expectEqual(scene.activityFigures(of: "undid an import"), ["2 · $122.50"])
        }
    }

    @Test func anImportOfALongerFileLogsOnlyItsNewGifts() async throws {
        try await TreasurerScene.run { scene in
            let february = ["2031-02-03,Ada Alder,,50.00,,50.00", "2031-02-14,Tom Shaw,,600.00,,650.00"]
            for rows in [february, february + ["2031-03-03,Mia Roy,,97.50,,747.50"]] {
                try await scene.confirmStatement(scene.previewStatement(rows))
            }
            try await expectEqual(scene.activityFigures(of: "imported gifts"), ["1 · $97.50", "2 · $650.00"])
        }
    }
}

extension TreasurerScene {
    /// Returns the figures that the page Activity shows beside a phrase, sorted.
    fileprivate func activityFigures(of phrase: String) async throws -> [String] {
        let browser = try await Browser(client.client, username: "olga", password: owner.password)
        let page = try await browser.open("/organizations/\(organization)/activity")
        try requireComparison(page.status, ==, 200)
        return page.html.split(separator: "<li>").filter { $0.contains(phrase) }
            .map { String($0.firstMatch(of: #/"end num">([^<]*)/#)?.1 ?? "") }.sorted()
    }
}
