import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct BankPagingTests {
    /// Returns lines that resemble nothing in the books.
    private static func charges(_ count: Int, on day: String) -> [String] {
        (1...count).map { "\(day),Chess Club,,\($0).01,," }
    }

    @Test func eachPageIsConfirmedByItself() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(4_000, from: "Ada Alder", on: "2031-02-03")
            try await scene.recordTransfer(6_000, from: "Tom Shaw", on: "2031-03-03")
            let first = ["2031-02-03,Ada Alder,,40.00,,"] + Self.charges(49, on: "2031-02-10")
            let second = ["2031-03-03,Tom Shaw,,60.00,,", "2031-03-04,Mia Roy,,5.00,,", "2031-03-05,Ben Birch,,7.00,,"]
            var table = try await scene.bankTable(with: first + second)
            expectEqual(table.rows.count, 50)
            expectEqual(table.preselectedDays, ["3 February 2031"])

            try await table.skip()
            try requireComparison(table.rows.map(\.text), ==, ["Tom Shaw", "Mia Roy", "Ben Birch"])
            expectEqual(table.preselectedDays, ["3 March 2031"])
            table.page.text.expect(has: "Decide later $12.00", "Back to the first lines", lacks: "More lines follow")
            table.set("decision", of: table.rows[0], to: "")
            table.set("decision", of: table.rows[1], to: "gift")
            try await table.confirm()
            expectEqual(table.rows.map(\.text), ["Tom Shaw", "Ben Birch"])

            // Neither page books the other's preselection.
            try await table.reload()
            expectEqual(table.preselectedDays, ["3 February 2031"])
            for row in table.rows.dropFirst() { table.set("decision", of: row, to: "ignored") }
            try await table.confirm()
            table.page.text.expect(has: "Confirmed: 50 lines")
            expectEqual(table.rows.map(\.text), ["Tom Shaw", "Ben Birch"])
            try await expectEqual(
                scene.validGifts(),
                [
                    NetGift(donor: "Ada Alder", amount: 4_000), NetGift(donor: "Mia Roy", amount: 500),
                    NetGift(donor: "Tom Shaw", amount: 6_000),
                ]
            )
        }
    }

    @Test func aMovementIsPreselectedOnlyOnThePageThatHasItsDay() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(4_000, from: "Ada Alder", on: "2031-02-03")
            try await scene.recordTransfer(6_000, from: "Tom Shaw", on: "2031-02-11")
            let first = ["2031-02-03,Ada Alder,,40.00,,", "2031-02-04,Tom Shaw,,60.00,,"]
            let second = ["2031-02-10,Ada Alder,,40.00,,", "2031-02-11,Tom Shaw,,60.00,,"]
            var table = try await scene.bankTable(with: first + Self.charges(48, on: "2031-02-05") + second)
            try requireComparison(table.preselectedDays, ==, ["3 February 2031"])
            expect(table.rows[1].options.contains { $0.text.hasPrefix("Recorded") })
            try await table.skip()
            try requireComparison(table.preselectedDays, ==, ["11 February 2031"])
            expect(table.rows[0].options.contains { $0.text.hasPrefix("Recorded") })
        }
    }
}

extension BankTable {
    fileprivate var preselectedDays: [String] { rows.filter { !$0.decision.isEmpty }.map(\.day) }
}
