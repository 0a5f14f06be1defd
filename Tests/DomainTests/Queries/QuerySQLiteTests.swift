import Domain
import DomainHarness
import Foundation
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

/// Compares results with SQLite's. `QUERY_SEEDS` sets the number of queries for each time zone.
@Suite struct QuerySQLiteTests {
    private static let seeds = ProcessInfo.processInfo.environment["QUERY_SEEDS"].flatMap { Int($0) } ?? 200
    private static let oracle = URL(fileURLWithPath: #filePath + "/../../../Support/QueryOracle/oracle.py").standardized
    private static let syntax = [
        "select distinct", "(distinct", " having ", " asc", " desc", " nulls ", " offset ", ";", "--", " <> ", " == ",
        " between ", " not between ", " not in ", " like ", " not like ", " + ", " - ", " * ", " / ", " % ", "day(",
        "week(", "month(", "quarter(", "year(", "avg(", "group by 1", "group by c0",
    ]

    @Test func randomQueriesOverAYearEqualSQLite() async throws {
        let world = try await QueryFixture()
        try await Self.fillAYear(of: world)
        try await expectEqual(world.column("select count(distinct month(at)) from gifts"), ["14"])
        var withRows: [String] = []
        for zone in ["Europe/Berlin", "Pacific/Honolulu", "Australia/Lord_Howe"] {
            let scope = QueryScope(organization: .personal(world.owner), timeZone: zone)
            // An offline gift's time is the start of its day in the query's zone.
            var tables: [String] = []
            for table in QueryTable.allCases {
                let json = try await world.queries.run(table.selectAll, scope, by: world.owner).encoded(as: .json)
                tables.append("\"\(table.rawValue)\":" + String(decoding: json, as: UTF8.self))
            }
            let cases = try Self.askOracle("{\(tables.joined(separator: ","))}", zone: zone)
            expectEqual(cases.count, Self.seeds)
            for (query, rows) in cases {
                await expectNoThrow("\(query)") {
                    let result = try await world.queries.run(query, scope, by: world.owner)
                    let json = String(decoding: result.encoded(as: .json), as: UTF8.self)
                    expectSuffix(json, "\"rows\":\(rows)}", "\(zone): \(query)")
                    if !result.rows.isEmpty { withRows.append(query) }
                }
            }
        }
        expectComparison(withRows.count, >, 3 * Self.seeds / 2)
        expectEqual(Self.syntax.filter { word in !withRows.contains { $0.contains(word) } }, [])
    }

    /// Adds gifts around the start of each month, where time zones disagree, and further rows in each quarter.
    private static func fillAYear(of world: QueryFixture) async throws {
        let events = try await world.fill()
        let seat = try await world.ticketType("Stand", price: 75, of: events[2])
        let may = try require(CalendarDate("2027-05-01"))
        for step in 0..<36 {
            let first = NamedTimeZone.utc.startOfDay(may.adding(step / 3, .month))
            let time = first.advanced(by: .seconds(60 * [-645, -90, 615][step % 3]))
            world.model.advance(by: time.duration(since: world.model.estimatedNow.instant))
            let (event, currency) = step % 5 == 0 ? (events[1], QueryFixture.yen) : (events[0], QueryFixture.usd)
            let gift = try await world.give([(event, Int64(60 + step % 7 * 37))], currency, by: step % 4, card: .ok)
            if step % 4 == 1 { try await world.refund(gift, [(event, Int64(1 + step))]) }
            if step % 7 == 0 { try await world.buy([(seat, 1)], at: events[2], by: step % 4) }
        }
    }

    private static func askOracle(_ tables: String, zone: String) throws -> [(query: String, rows: String)] {
        let python = Process()
        let input = Pipe()
        let output = Pipe()
        python.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        python.arguments = ["python3", oracle.path, zone, String(seeds)]
        python.standardInput = input
        python.standardOutput = output
        try python.run()
        try input.fileHandleForWriting.write(contentsOf: Data(tables.utf8))
        try input.fileHandleForWriting.close()
        let answer = output.fileHandleForReading.readDataToEndOfFile()
        return try JSONDecoder().decode([[String]].self, from: answer).map { ($0[0], $0[1]) }
    }
}
