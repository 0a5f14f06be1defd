import Domain
import TestAssertions
import Testing

@Suite struct QueryWarningTests {
    @Test func literalsWithOneMeaningAreNormalized() async throws {
        let world = try await QueryFixture()
        let event = try await world.event("Well")
        try await world.give([(event, 100)])
        let counts: [(String, Int64)] = [
            ("currency = 'usd'", 1), ("currency not in ('Usd ')", 0), ("'WALLET' = source", 1),
            ("eventId = ' \(event)'", 1), ("day(at) >= '03/28/2027'", 0), ("day(at) = '27.3.2027'", 1),
            ("day(at) between '2027/3/1' and '2027-3-27'", 1), ("month(at) = '2027-3'", 1),
            ("quarter(at) = 'q1 2027'", 1), ("day(at) >= '2027-3'", 1), ("week(at) < '2027-03-27'", 1),
            ("at >= '2027-03-27' and at < '2027-03-28'", 1), ("donor = 'nobody' or amount <= 0", 0),
        ]
        for (test, count) in counts {
            let result = try await world.queries.run(
                "select count(*) from gifts where \(test)",
                world.scope,
                by: world.owner
            )
            expectEqual(result.rows, [[.integer(count)]], "\(test)")
            expectEqual(result.warnings, [], "\(test)")
        }
    }

    @Test(arguments: [
        "currency = 'euro'", "status in ('valid', 'paid')", "status != 'canceled'", "eventId = 'Gala'", "amount < 0",
        "day(at) > '03/04/2027'", "day(at) = '2027-02-30'", "day(at) <= '2027-03'", "week(at) = '2027-03-28'",
        "month(at) >= '2027-03-01'", "month(at) = 'March'", "quarter(at) = '2027-Q5'", "year(at) = '27'",
    ])
    func anImpossibleLiteralGetsAWarning(test: String) throws {
        try expectEqual(QueryPlan("select id from tickets where \(test)").warnings.map(\.code), [.impossibleValue])
    }

    @Test(arguments: ["<=", "=", ">", "between '2026-12-01' and"])
    func aDateThatCutsOffItsDayGetsAWarning(comparison: String) throws {
        let plan = try QueryPlan("select id from gifts where at \(comparison) '2026-12-28'")
        expectEqual(plan.warnings.map(\.code), [.dateIsMidnight])
    }

    @Test func aNameThatNoEventHasGetsAWarning() async throws {
        let world = try await QueryFixture()
        _ = try await world.event("General fund")
        let cases = [
            ("event = 'General fund'", []), ("event like 'general fund'", []),
            ("event = 'general fund'", ["No event is named 'general fund'. “=” is exact: write 'General fund'."]),
            ("event not in ('General fund', 'Roof')", ["No event is named 'Roof'. To match a part, use “contains”."]),
        ]
        for (test, details) in cases {
            let query = "select id from all_gifts where \(test)"
            let result = try await world.queries.run(query, world.scope, by: world.owner)
            expectEqual(result.warnings.map(\.detail), details, "\(test)")
            let report = try await world.request(query, .json)
            try await world.runReportJobs()
            try await expectEqual(world.report(report).warnings.map(\.detail), details, "\(test)")
            let file = String(decoding: try await world.file(report), as: UTF8.self)
            expectEqual(details.filter { file.contains($0) }, details, "\(test)")
        }
    }

    @Test func noStoredValueGetsAWarning() async throws {
        let world = try await QueryFixture()
        try await world.fill()
        for (table, rows) in try await world.tables() {
            for column in table.columns.map(\.name) {
                for case .text(let text)? in Set(rows.map { $0[column] }) {
                    let query =
                        "select id from \(table.rawValue) where \(column) = '\(text.replacing("'", with: "''"))'"
                    try expectEqual(QueryPlan(query).warnings, [], "\(query)")
                }
            }
        }
    }
}
