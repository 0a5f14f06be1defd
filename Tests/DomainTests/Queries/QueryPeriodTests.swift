import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import Raft
import TestAssertions
import Testing

/// A query that restricts its dates reads little else, and has the result of a full scan.
@Suite struct QueryPeriodTests {
    private static let days = 60
    private static let firstDay = CalendarDate(daysSince1970: 20_904)

    /// Gives online and by cheque on each day from 2027-03-27. The cheques are recorded in no order, and the gateway
    /// confirms some cards three days late.
    private static func world() async throws -> QueryFixture {
        let world = try await QueryFixture()
        let events = [try await world.event("Well"), try await world.event("Roof")]
        let seat = try await world.ticketType("Seat", price: 60, of: events[0])
        let maker = try await OrderMaker(world.node.registry, world.model, manager: world.owner)
        let service = try await maker.service("Cheer")
        for step in 0..<days {
            if step % 3 == 0 {
                let sale = try await world.buy([(seat, 1)], at: events[0], by: step % 4)
                let scan = Scan(code: try require(sale.tickets?.first?.code), gate: "North", nonce: "n")
                if step % 12 == 0 { _ = try await world.node.tickets.doors.scan(scan, by: world.owner) }
                let order = try await maker.finished(service, for: world.donors[step % 4], minutes: 1, event: nil)
                try await maker.confirmCash(order.id, tip: 0)
            }
            let event = events[step % 3 / 2]
            let gift = try await world.give([(event, 60)], by: step % 4, card: step % 10 == 4 ? .late : nil)
            if step % 2 == 1 { try await world.refund(gift, [(event, 5)]) }
            if step % 10 == 7 {
                try await world.callBack()
                try await world.runJobs()
            }
            world.model.advance(by: .hours(step % 2 == 0 ? 11 : 37))
        }
        for step in 0..<days {
            let day = firstDay.adding(days: step * 7 % days)
            try await world.recordCheque(100, to: events[step % 2], on: day.description)
        }
        return world
    }

    private struct RandomFilter {
        var generator: SeededGenerator
        let table: String

        mutating func pick<Item>(_ items: [Item]) -> Item { items[Int(generator.next() % UInt64(items.count))] }

        mutating func day() -> CalendarDate { firstDay.adding(days: pick(Array(-3..<days + 3))) }

        mutating func test(depth: Int) -> String {
            guard depth > 0 else { return simpleTest() }
            let a = test(depth: depth - 1)
            let b = test(depth: depth - 1)
            return pick([a, "(\(a) and \(b))", "(\(a) and \(b))", "(\(a) or \(b))", "not (\(a) or \(b))"])
        }

        private mutating func simpleTest() -> String {
            let comparison = pick(["=", "!=", "<", "<=", ">", ">="])
            let first = day()
            let date = table == "all_gifts" ? "date" : "day(at)"
            return pick([
                "at \(comparison) '\(first)'", "'\(first) 13:00' \(comparison) at", "at >= :from and at < :to",
                "day(at) \(comparison) '\(first)'", "week(at) \(comparison) '\(first.start(of: .week))'",
                "month(at) \(comparison) '\(first.description.prefix(7))'", "quarter(at) \(comparison) '2027-Q2'",
                "year(at) \(comparison) '2027'", "\(date) between '\(first)' and '\(first.adding(days: 2))'",
                "day(at) in ('\(first)', '\(first.adding(days: 4))')", "day(at) \(comparison) 'soon'", "event = 'Roof'",
                table == "tickets" ? "usedAt \(comparison) '\(first)'" : "event in ('Well', 'None')",
            ])
        }
    }

    @Test func aPeriodLimitsTheReadsAndNotTheResult() async throws {
        let world = try await Self.world()
        let snapshot = try await world.node.database.snapshot()
        func run(_ query: String, _ scope: QueryScope, _ limits: QueryLimits) async throws -> [[QueryValue]] {
            var run = try world.queries.start(QueryPlan(query), scope, in: snapshot, limits: limits)
            var rows: [[QueryValue]] = []
            while let batch = try await run.next() { rows += batch.rows }
            return rows
        }
        // No period can be derived from a test that this follows.
        let fullScan = " or id is null"
        let tables = ["all_gifts", "gifts", "movements", "refunds", "orders", "tickets", "sales"]

        var nonEmpty = 0
        for seed in 0..<280 {
            var filter = RandomFilter(
                generator: SeededGenerator(seed: UInt64(seed)),
                table: tables[seed % tables.count]
            )
            let query =
                "select id, at, event from \(filter.table) where " + filter.test(depth: filter.pick([0, 1, 2]))
            var scope = world.scope
            scope.timeZone = filter.pick(["UTC", "Europe/Berlin", "Pacific/Kiritimati", "Pacific/Honolulu"])
            scope.from = NamedTimeZone.utc.startOfDay(filter.day())
            scope.to = scope.from?.advanced(by: .hours(filter.pick([0, 5, 24, 240])))
            let rows = try await run(query, scope, filter.pick([.report, .small(entries: 4)]))
            try await expectEqual(rows, run(query + fullScan, scope, .report), "seed \(seed): \(query)")
            if !rows.isEmpty { nonEmpty += 1 }
        }
        expectComparison(nonEmpty, >, 120)

        func rowsRead(_ query: String, _ scope: QueryScope) async throws -> Int {
            let before = world.model.rowsRead
            _ = try await run(query, scope, .report)
            return world.model.rowsRead - before
        }
        for table in tables {
            let query = "select count(*) from \(table) where day(at) >= '2027-05-24'"
            let saved = try await rowsRead(query + fullScan, world.scope) - rowsRead(query, world.scope)
            expectComparison(saved, >, table == "all_gifts" ? 60 : 0, "\(table)")
        }
        for query in [
            "select donor from all_gifts where event = 'Roof'",
            "select holder from tickets where usedAt < '2027-04-01'",
        ] {
            try await expectComparison(
                rowsRead(query, world.scope),
                <,
                rowsRead(query + fullScan, world.scope),
                "\(query)"
            )
        }

        // The earlier periods of a schedule add no reads of the ledger.
        var daily = world.scope
        let start = NamedTimeZone.utc.startOfDay(Self.firstDay.adding(days: 50))
        daily.from = start
        daily.to = start.advanced(by: .hours(24))
        let query = "select id from movements where at >= :from and at < :to"
        let ownReads = try await rowsRead(query, daily)
        daily.lateEntries = LateEntries(from: Instant(milliseconds: 1), to: start, recordedSince: start)
        try await expectEqual(rowsRead(query, daily), ownReads)
    }
}
