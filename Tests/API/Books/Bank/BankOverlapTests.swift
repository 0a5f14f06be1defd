import TestAssertions
import Testing

@testable import APITestSupport

/// Files without balances. An upload without `layout` fails if the page asks anything.
@Suite struct BankOverlapTests {
    private static let ben = "2031-03-02,Ben Birch,20.00"
    private static let ada = "2031-03-03,Ada Alder,50.00"
    private static let tom = "2031-03-04,Tom Shaw,60.00"

    private static func file(_ rows: [String]) -> String { (["Date,Name,Amount"] + rows).joined(separator: "\n") }

    @Test(arguments: [(ben, tom, true), (tom, ben, true), (ben, tom, false)])
    func staffSayOnceWhetherALineOfTheSharedDayIsNew(first: String, second: String, isNew: Bool) async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            let expected = isNew ? [2_000, 5_000, 5_000, 6_000] : [2_000, 5_000, 6_000]
            try await table.upload(Self.file([first, Self.ada]), to: scene.event)
            let answers = isNew ? ["separate-2": "on"] : [:]
            try await table.upload(Self.file([Self.ada, second]), to: scene.event, layout: answers)
            expectEqual(table.rows.map(\.amount), expected)
            for other in [first, second] { try await table.upload(Self.file([other, Self.ada]), to: scene.event) }
            expectEqual(table.rows.map(\.amount), expected)
            try await table.upload(Self.file([Self.ben, Self.ada, Self.ada, Self.tom]), to: scene.event)
            expectEqual(table.rows.count, 4)
        }
    }

    @Test func aSecondPaymentStaysKnownWhenTheFirstOnesStatementIsUndone() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload(Self.file([Self.ben, Self.ada]), to: scene.event)
            let first = try require(try await scene.items("/imports").first?["id"].string)
            try await table.upload(Self.file([Self.ada, Self.tom]), to: scene.event, layout: ["separate-2": "on"])
            try await scene.undoStatement("/v1/imports/\(first)")
            try await table.upload(Self.file([Self.ada, Self.tom]), to: scene.event)
            expectEqual(table.rows.map(\.amount), [5_000, 6_000])
        }
    }
}
