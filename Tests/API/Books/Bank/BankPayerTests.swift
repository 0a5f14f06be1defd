import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct BankPayerTests {
    private static let header = "Date,Description,Amount,Balance"

    @Test(arguments: [("D0047", "D0012"), ("0047", "0012"), ("", "")])
    func namesakesKeepTheirAnswersInTheAPI(ada: String, alan: String) async throws {
        try await TreasurerScene.run { scene in
            let rows = ["2031-02-03,A ALDER \(ada),50.00,50.00", "2031-02-04,A ALDER \(alan),20.00,70.00"]
            let donors = #""donors": [{"line": 2, "name": "Ada Alder"}, {"line": 3, "name": "Alan Alder"}]"#
            try await scene.confirmStatement(scene.previewStatement(rows, header: Self.header), donors)
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "Ada Alder", amount: 5_000), NetGift(donor: "Alan Alder", amount: 2_000)]
            )
            let next = try await scene.previewStatement(["2031-03-03,A ALDER \(ada),50.00,120.00"], header: Self.header)
            let donor = try await scene.json(.get, next + "/rows")["items"].elements.first?["donor"]["name"].string
            expectEqual(donor, ada == "D0047" ? "Ada Alder" : nil)
        }
    }

    @Test(arguments: ["REMOTE ONLINE DEPOSIT # 1", "Spende Hospiz"])
    func aTextWithoutANameIsAskedAboutAgainInTheAPI(text: String) async throws {
        try await TreasurerScene.run { scene in
            let first = try await scene.previewStatement(["2031-02-03,\(text),50.00,50.00"], header: Self.header)
            try await scene.confirmStatement(first, #""donors": [{"line": 2, "name": "Ada Alder"}]"#)
            let next = try await scene.previewStatement(["2031-03-03,\(text),5000.00,5050.00"], header: Self.header)
            try await expectEqual(scene.openQuestions(of: next), [OpenQuestion(line: 2, topic: "donor", proposal: nil)])
        }
    }

    @Test func onlyATickRemembersAPayerWithTheirCause() async throws {
        try await TreasurerScene.run { scene in
            func file(_ month: Int, _ lines: [String]) -> String {
                (["Date,Type,Description,Amount"] + lines.map { "2031-0\(month)-03,BGC,\($0)" }).joined(separator: "\n")
            }
            let lines = ["A ALDER D0047,50.00", "A ALDER D0012,20.00", "COUNTY COUNCIL,900.00"]
            let boats = try await scene.cause("Boats")
            var table = try await scene.bankTable()
            try await table.upload(file(1, lines).utf8, to: scene.event, with: ["certifiedElsewhere": "yes"])
            let answers = [
                ["decision": "gift", "donor": "Ada Alder", "cause": boats, "remember": "on"],
                ["decision": "gift", "donor": "Alan Alder"], ["decision": "ignored", "remember": "on"],
            ]
            for (row, fields) in zip(table.rows, answers) {
                for (field, value) in fields { table.set(field, of: row, to: value) }
            }
            try await table.confirm()

            try await table.upload(file(2, lines + ["TOM SHAW,500.00"]), to: scene.event)
            try requireComparison(table.rows.map(\.decision), ==, ["gift", "", "ignored", ""])
            table.set("forget", of: table.rows[2], to: "on")
            try await table.confirm()
            let gifts = try await scene.items("/gifts").filter { $0["donor"]["name"].string == "Ada Alder" }
            expectEqual(gifts.map { $0["eventId"].string }, [boats, boats])
            try await expectEqual(scene.items("/imports").first?["certifiedElsewhere"], .bool(true))

            // This may be Ada's money under another name, and the council is forgotten.
            try await scene.recordTransfer(5_000, from: "Ben Birch")
            try await table.upload(file(3, lines), to: scene.event)
            expectEqual(table.rows.map(\.decision), ["", "", "", "", ""])
        }
    }

    @Test func linesOfEarlierImportsDoNotComeBack() async throws {
        try await TreasurerScene.run { scene in
            let header = "Date,Name,Amount"
            let row = "2031-03-03,Ada Alder,50.00"
            try await scene.create(scene.previewStatement([row], header: header) + "/confirm")
            let decided = ["2031-03-04,Tom Shaw,,60.00,,60.00"]
            try await scene.confirmStatement(scene.previewStatement(decided))
            var table = try await scene.bankTable(with: decided)
            try await table.upload(header + "\n" + row, to: scene.event)
            expectEmpty(table.rows)
            expectEmpty(table.unexplained)
        }
    }
}
