import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainReports

/// Each test has gifts of 1,000 minor units in three currencies: 10.00 USD, 1000 JPY and 1.000 KWD.
@Suite struct QueryMoneyTests {
    private static func world() async throws -> QueryFixture {
        let world = try await QueryFixture()
        for currency in [QueryFixture.usd, QueryFixture.yen, try require(Currency("KWD"))] {
            try await world.recordCheque(1_000, to: world.event(currency.code, currency), on: "2027-03-01")
        }
        return world
    }

    @Test func anAmountIsInTheMajorUnitsOfEachRow() async throws {
        let world = try await Self.world()
        let cases = [
            ("amount = 10.00", "USD"), ("amount >= 1000.00", "JPY"), ("1.0 = amount", "KWD"),
            ("amount = minor(1000)", "USD JPY KWD"), ("amount between 1.001 and 999.5", "USD"),
            ("amount in (10.001, 1000.5, 1.000)", "KWD"), ("amount not in (minor(7), 10.00, 0)", "JPY KWD"),
            ("amount + 5.00 = 15.00", "USD"), ("-1.00 + amount = 0", "KWD"), ("amount % 3.00 = 1.00", "USD JPY KWD"),
            ("amount / 100 = 10.00", "JPY"), ("minor(10 * 100) <= amount", "USD JPY KWD"),
        ]
        for (test, currencies) in cases {
            let found = try await world.column("select currency from all_gifts where \(test)")
            expectEqual(found.joined(separator: " "), currencies, "\(test)")
        }
        try await expectEqual(world.column("select amount + 2.50 from all_gifts"), ["12.50", "1002", "3.500"])
        let top = "select currency, sum(net) as given from all_gifts group by currency having given >= 1000.00"
        try await expectEqual(world.cells(top), [["JPY", "1000"]])
    }

    /// The files are those of a release in which a bare number beside money was in minor units.
    @Test(arguments: [
        (
            "select currency from all_gifts where amount between-5 and 1000 and returned = 0",
            "select currency from all_gifts where amount between minor(-5) and minor(1000) and returned = 0",
            "currency USD JPY KWD"
        ),
        (
            "select amount+500 from all_gifts where 999 < net or net in (1,2)",
            "select amount+minor(500) from all_gifts where minor(999) < net or net in (minor(1),minor(2))",
            "amount+500 15.00 1500 1.500"
        ),
        (
            "select sum(net)/100 as é from all_gifts group by currency having é > 9 * count(*) limit 2",
            "select sum(net)/100 as é from all_gifts group by currency having é > minor(9 * count(*)) limit 2",
            "é 0.10 10"
        ),
    ])
    func aQueryOfAnEarlierReleaseKeepsItsResult(stored: String, migrated: String, lines: String) async throws {
        let world = try await Self.world()
        world.model.level = 8
        let id = try await world.saveAsEarlierRelease(stored)
        let schedule = try await world.scheduleAsEarlierRelease(stored)
        let saved = try await world.definitions.definition(id, for: world.owner)
        expectEqual(saved.record.query, migrated)
        try await expectEqual(world.schedules.schedule(schedule, for: world.owner).record.source.query, migrated)

        // A node of that release must still be able to run it.
        let renamed = try await world.definitions.change(
            id,
            name: "Renamed",
            query: migrated,
            seen: saved.version,
            by: world.owner
        )
        expectEqual(renamed.record.storedQuery, stored)
        try await world.send(as: world.owner) { key, respond in
            try await world.reports.request(Reports.Draft(.definition(id), .csv), by: world.owner, once: key) {
                respond($0.id.rawValue)
            }
        }
        try await world.runReportJobs(after: .hours(24))
        try await world.runReportJobs(times: 2)
        let reports = try await world.reports.list(of: nil, schedule: nil, for: world.owner, PageRequest()).items
        expectEqual(reports.map(\.record.content.query), [migrated, migrated])
        for report in reports {
            let text = String(decoding: try await world.file(report.record.id).dropFirst(3), as: UTF8.self)
            expectEqual(text.split(whereSeparator: \.isNewline).joined(separator: " "), lines)
        }
        try await expectEqual(world.column(migrated), lines.split(separator: " ").dropFirst().map(String.init))
    }

    @Test func aNewQueryNeedsUnitsAndALevelThatReadsThem() async throws {
        let world = try await QueryFixture()
        let id = try await world.saveAsEarlierRelease("select id from gifts")
        let version = try await world.definitions.definition(id, for: world.owner).version
        func save(_ query: String) async throws {
            _ = try await world.definitions.change(id, name: nil, query: query, seen: version, by: world.owner)
        }
        await expectThrows(QueryError.self) { try await save("select id from gifts where amount > 5") }
        let query = "select id from gifts where amount > 5.00"
        world.model.level = 8
        try await expectEqual(world.rows(query), [])
        await expectThrows(DomainError.upgradeNotFinished) { try await save(query) }
        world.model.level = 9
        try await save(query)
    }
}

extension QueryFixture {
    fileprivate func saveAsEarlierRelease(_ query: String) async throws -> ReportDefinitionID {
        let id = ReportDefinitionID(1)
        let definition = ReportDefinition(id, of: .personal(owner), name: "Old", query: query, at: services.now)
        _ = try await node.database.transact { try await $0.insert(definition) }
        return id
    }

    /// The schedule runs once, on the next morning.
    fileprivate func scheduleAsEarlierRelease(_ query: String) async throws -> ReportScheduleID {
        let start = try require(LocalDateTime("2027-03-28T08:00"))
        let draft = ReportSchedules.Draft(
            .builtIn(.donations),
            .csv,
            start: start,
            timeZone: "UTC",
            recurrence: nil,
            period: .all
        )
        let id = ReportScheduleID(
            try await send(as: owner) { key, respond in
                try await schedules.create(draft, by: owner, once: key) { respond($0.id.rawValue) }
            }
        )
        let old = try await schedules.schedule(id, for: owner).record
        _ = try await node.database.transact { txn in
            var schedule = old
            schedule.source = .query(query)
            try await txn.save(schedule, replacing: old)
        }
        return id
    }
}
