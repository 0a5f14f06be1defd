import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainImports

/// Statements that are missing, late or repeated, and gifts that a spreadsheet has brought.
@Suite struct BankCoverageTests {
    private static let december = ["2030-12-02,Chess Club,,10.00,,110.00", "2030-12-28,City Power,,,5.00,105.00"]
    private static let january = ["2031-01-03,Ada Alder,,40.00,,145.00", "2031-01-29,City Power,,,5.00,140.00"]
    private static let february = ["2031-02-26,City Power,,,5.00,145.00", "2031-02-04,Chess Club,,10.00,,150.00"]

    @Test func aMissingMonthIsListedUntilItsStatementArrives() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(4_000, from: "Ada Alder", on: "2031-01-03")
            _ = try await scene.bankTable(with: Self.december)
            try await scene.closingPage(of: "2031-01").expect(has: "covers 29 December 2030 to 31 January 2031")

            var table = try await scene.bankTable(with: Self.february)
            let gap = "covers 29 December 2030 to 3 February 2031. The balances before and after differ"
            for text in try await [table.page.text, scene.closingPage(of: "2031-01")] {
                text.expect(has: gap, "Your books have 1 payment on these days", lacks: "recorded twice")
            }
            table = try await scene.bankTable(with: Self.january)
            expect(!table.page.text.contains("No statement"))
            try await expect(!scene.closingPage(of: "2031-01").contains("3 February"))
            for month in ["1960-01", "9999-12"] { try await scene.closingPage(of: month).expect(has: "Close") }
        }
    }

    @Test func aLineThatTheAPIHasLeftOutStillJoinsTheBalances() async throws {
        try await TreasurerScene.run { scene in
            let upload = try await scene.previewStatement(["2030-12-28,Tom Shaw,,60.00,,105.00"])
            try await scene.confirmStatement(upload)
            try await scene.json(.put, upload + "/decisions/2", #"{"decision": "ignored"}"#)
            let table = try await scene.bankTable(with: Self.january)
            expect(!table.page.text.contains("No statement"))
        }
    }

    /// The second account's file of December ends with these lines, and it has none for January.
    @Test(arguments: [
        (["Town Hall,,,80.00,900.00"], true), (["Town Hall,,,80.00,"], true), (["Town Hall,,,80.00,0.00"], false),
        (["Town Hall,,,80.00,0.00", "Mia Roy,,15.00,,15.00"], true),
    ])
    func oneAccountHidesNoMissingStatementOfAnother(lastLines: [String], isMissing: Bool) async throws {
        let second = ["2030-12-05,Ben Birch,,70.00,,"] + lastLines.map { "2030-12-20," + $0 }
        try await TreasurerScene.run { scene in
            for file in [Self.december, second, Self.january, Self.february] {
                _ = try await scene.bankTable(with: file)
            }
            let page = try await scene.closingPage(of: "2031-01")
            let warning = "One of your 2 accounts in USD has no line since 20 December 2030"
            expectEqual(page.contains(warning), isMissing)
            expect(!page.contains("No statement") && !page.contains("Upload one"))
            try await scene.closingPage(of: "2031-02").expect(has: "28 February 2031 for one of your 2 accounts")
            _ = try await scene.bankTable(with: second + ["2031-02-10,Ben Birch,,70.00,,"])
            try await expect(!scene.closingPage(of: "2031-01").contains("has no line"))
        }
    }

    @Test(arguments: [("001234", true), ("5678", false)])
    func aStatementContinuesOnlyItsOwnAccount(number: String, hasGap: Bool) async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            for (account, rows) in [("1234", Self.december), (number, Self.february)] {
                let lines = ["Account Number," + TreasurerScene.statementHeader] + rows.map { "\(account),\($0)" }
                try await table.upload(lines.joined(separator: "\n"), to: scene.event)
            }
            expectEqual(table.page.text.contains("The balances before and after differ"), hasGap)
        }
    }

    @Test func filesWithTooManyLinesAreJoinedByTheirEnds() async throws {
        let january = (1...20).map { "2031-01-\($0 + 9),Chess Club,,1.00,,\(105 + $0).00" }
        try await TreasurerScene.run { scene in
            for file in [Self.december, january, Array(january[4...15]), ["2031-02-20,Chess Club,,1.00,,126.00"]] {
                _ = try await scene.bankTable(with: file)
            }
            let snapshot = try await Database(scene.server.backend).snapshot()
            let statements = try await snapshot.statements(of: require(OrganizationID(scene.organization)))
            let accounts = try await AccountStatements.accounts(of: statements, maxLines: 32, snapshot)
            try requireComparison(accounts.count, ==, 1)
            expectComparison(accounts[0].lines.count, <=, 32)
            expectEmpty(StatementCoverage(accounts[0]).gaps(in: accounts[0].days))
        }
    }

    @Test func withoutBalancesOnlyAnOverlapClosesAGap() async throws {
        let rows = ["2031-01-03,Ada Alder,,40.00,,", "2031-02-03,Ada Alder,,40.00,,"]
        try await TreasurerScene.run { scene in
            _ = try await scene.bankTable(with: [rows[1]])
            var table = try await scene.bankTable(with: [rows[0]])
            table.page.text.expect(has: "covers 4 January 2031 to 2 February 2031", lacks: "balances")
            let both = ([TreasurerScene.statementHeader] + rows).joined(separator: "\n")
            try await table.upload(both, to: scene.event, layout: [:])
            expect(!table.page.text.contains("No statement"))
        }
    }

    @Test func closingListsUnreadableRowsUntilTheyAreRead() async throws {
        try await TreasurerScene.run { scene in
            let warning = "We could not read 1 row of the statement"
            _ = try await scene.bankTable(with: Self.january + ["2031-01-10,Tom Shaw,,sixty,,"])
            try await scene.closingPage(of: "2031-01").expect(has: warning)
            _ = try await scene.bankTable(with: Self.january + ["2031-01-10,Tom Shaw,,60.00,,"])
            try await expect(!scene.closingPage(of: "2031-01").contains(warning))
        }
    }

    @Test func aLateStatementStillFindsItsRecordedGift() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2030-12-03,Ada Alder,,40.00,,"])
            try await table.remember(donors: "Ada Alder")
            try await scene.recordTransfer(4_000, from: "Ada Alder", on: "2031-01-03")
            table = try await scene.bankTable(with: ["2031-02-03,Ada Alder,,40.00,,"])
            expectEqual(table.rows.map(\.decision), [""])
            table = try await scene.bankTable(with: ["2031-01-03,Ada Alder,,40.00,,"])
            table.page.text.expect(has: "the amount and the name match", lacks: "Another statement")
            try await table.confirm()
            expect(table.rows.isEmpty)
            try await expectEqual(scene.validGifts().count, 3)
        }
    }

    /// The second export has another column, and may have the value date.
    @Test(arguments: [("03", "", false), ("03", "", true), ("04", "", true), ("03", "140.00", true)])
    func aSecondExportDoublesNoGift(day: String, balance: String, isDecided: Bool) async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2031-01-03,Ada Alder,ROOF,40.00,,100.00"])
            try await table.remember(donors: "Ada Alder")
            table = try await scene.bankTable(with: ["2031-02-03,Ada Alder,ROOF,40.00,,140.00"])
            if isDecided { try await table.confirm() }
            let file = """
                Date,Account,Name,Reference,Amount,Balance
                2031-02-\(day),1234,Ada Alder,ROOF,40.00,\(balance)
                2031-02-\(day),1234,Ben Birch,,40.00,
                """
            let earlier = table.rows.map(\.id)
            try await table.upload(file, to: scene.event)
            let rows = table.rows.filter { !earlier.contains($0.id) }
            expectEqual(rows.map { $0.html.lowercased().contains("another statement has") }, [true, false])
            expectEqual(rows.first?.decision, balance.isEmpty ? "" : "ignored")
            try await table.confirm()
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Ada Alder", amount: 4_000), NetGift(donor: "Ada Alder", amount: 4_000)]
            )
        }
    }

    @Test func aSpreadsheetsGiftIsOfferedAndNotBookedAgain() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2031-01-03,Ada Alder,ROOF,40.00,,"])
            try await table.remember(donors: "Ada Alder")
            let gifts = ["2031-02-01,Ada Alder,40", "2031-02-02,Ben Birch,40"]
            try await scene.create(scene.previewStatement(gifts, header: "Date,Name,Amount") + "/confirm")
            table = try await scene.bankTable(with: [
                "2031-02-03,Ada Alder,ROOF,40.00,,", "2031-03-03,Ada Alder,ROOF,40.00,,",
            ])
            expectEqual(table.rows.map(\.decision), ["", ""])
            expectContains(table.rows[0].html, "Your books may have this money already")

            try await table.decideFirst(as: "Recorded: a gift · Ada Alder")
            try await table.confirm()
            expect(table.rows.isEmpty && table.unexplained.isEmpty && table.outdated.isEmpty)
            try await expectEqual(
                scene.validGifts(),
                Array(repeating: NetGift(donor: "Ada Alder", amount: 4_000), count: 3) + [
                    NetGift(donor: "Ben Birch", amount: 4_000)
                ]
            )
        }
    }

    @Test func aTransferThatASpreadsheetAlsoListsStillAwaitsItsLine() async throws {
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(4_000, from: "Ada Alder")
            let list = try await scene.previewStatement(["2031-03-05,Ada Alder,40"], header: "Date,Name,Amount")
            try await scene.json(.patch, list, #"{"acceptProposals": true}"#)
            try await scene.create(list + "/confirm")
            let table = try await scene.bankTable(with: ["2031-03-06,Ada Alder,ROOF,40.00,,"])
            expectPrefix(table.rows[0].decisionText, "Recorded")
        }
    }

    @Test func aSpreadsheetsGiftIsPreselectedByItsReference() async throws {
        try await TreasurerScene.run { scene in
            let gifts = ["2031-02-01,Ada Alder,40,RF771234"]
            try await scene.create(scene.previewStatement(gifts, header: "Date,Name,Amount,Reference") + "/confirm")
            let table = try await scene.bankTable(with: ["2031-02-03,Ada Alder,RF771234,40.00,,"])
            expectPrefix(table.rows[0].decisionText, "Recorded")
        }
    }
}
