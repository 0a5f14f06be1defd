import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Raft
import TestAssertions
import Testing

@testable import DomainQueries

@Suite struct QueryRunTests {
    @Test func randomQueriesAgreeWithANaiveEvaluation() async throws {
        let world = try await QueryFixture()
        try await world.fill()
        let tables = try await world.tables()
        let snapshot = try await world.node.database.snapshot()
        var nonEmpty = 0
        for seed in 0..<300 as Range<UInt64> {
            let query = RandomQuery(seed: seed, samples: tables)
            let limits = seed % 4 == 0 ? QueryLimits.small(entries: 3, refunds: 1) : .report
            let rows = try await world.batches(query.text, in: snapshot, limits: limits).flatMap(\.rows)
            expectEqual(rows, query.evaluate(tables[query.table] ?? []), "seed \(seed): \(query.text)")
            if !rows.isEmpty { nonEmpty += 1 }
        }
        expectComparison(nonEmpty, >, 180)
    }

    @Test func textIsSortedAlphabeticallyUnlessAnOlderCursorIsResumed() async throws {
        let world = try await QueryFixture()
        for name in ["Zoe", "Émile", "de Vries", "Eva"] {
            try await world.give([(world.event(name), 100)])
        }
        try await expectEqual(
            world.column("select event from gifts order by event"),
            ["de Vries", "Émile", "Eva", "Zoe"]
        )

        // A cursor of level 6 lacks the last field, which is the order. It has returned "Eva".
        var afterFirst = QueryCursor()
        afterFirst.rows = 1
        let cursor = try QueryCursor(encoded: Array(afterFirst.encoded.dropLast(2)))
        let plan = try QueryPlan("select event from gifts order by event")
        let snapshot = try await world.node.database.snapshot()
        var run = try world.queries.start(plan, world.scope, in: snapshot, limits: .report, after: cursor)
        var rest: [[QueryValue]] = []
        while let batch = try await run.next() { rest += batch.rows }
        expectEqual(rest, [[.text("Zoe")], [.text("de Vries")], [.text("Émile")]])
    }

    @Test func noQueryDependsOnAnotherOrganization() async throws {
        let world = try await QueryFixture()
        let own = try await world.fill()
        let other = try await world.event("Secret", of: world.stranger)
        let shared = try await world.give([(own[0], 40), (other, 300)], card: .ok)
        try await world.refund(shared, [(own[0], 5), (other, 50)])
        let before = try await world.node.database.snapshot()

        try await world.refund(shared, [(other, 70)], reason: "Secret")
        try await world.give([(other, 900)], by: 3, message: "Secret", isYearly: true)
        let type = try await world.ticketType("Secret", price: 80, of: other, by: world.stranger)
        try await world.buy([(type, 2)], at: other)
        try await world.meet("Secret", at: other, by: world.stranger, [.accepted])
        try await world.meet("Secret", at: nil, by: world.stranger, [.maybe])
        try await world.hire(for: other, by: world.stranger, service: "Secret")
        let after = try await world.node.database.snapshot()

        // The literals include the other organization's ids and names.
        var samples = try await world.tables()
        for table in QueryTable.allCases {
            let scope = QueryScope(organization: .personal(world.stranger))
            let theirs = try await world.queries.run(table.selectAll, scope, by: world.stranger).rows
            expect(!theirs.isEmpty)
            samples[table]? += theirs.map { Dictionary(uniqueKeysWithValues: zip(table.columns.map(\.name), $0)) }
        }
        let random = (1_000..<1_150).map { RandomQuery(seed: $0, samples: samples).text }
        for text in QueryTable.allCases.map(\.selectAll) + random {
            let rows = try await world.batches(text, in: after).flatMap(\.rows)
            expectEqual(rows, (try await world.batches(text, in: before).flatMap(\.rows)), "\(text)")
            expect(!rows.joined().contains { $0 == .text("Secret") || $0 == .text(other.description) }, "\(text)")
        }
        try await expectEqual(
            world.cells("select amount, returned from gifts where amount = 0.40"),
            [["0.40", "0.05"]]
        )
        try await expectEqual(
            world.column("select amount from refunds where amount != 0.33 and event = 'Well'"),
            ["0.05"]
        )
        await expectThrows(DomainError.forbidden) {
            try await world.queries.run("select id from gifts", world.scope, by: world.stranger)
        }
    }

    @Test func aRunResumesFromEveryCursor() async throws {
        let world = try await QueryFixture()
        let events = try await world.fill()
        let snapshot = try await world.node.database.snapshot()
        try await world.give([(events[0], 1)])
        let texts =
            QueryTable.allCases.map(\.selectAll) + [
                "select id from gifts where amount > minor(100) limit 6",
                "select id, donor from gifts order by donor desc limit 9",
                "select day(at), count(*) from movements group by day(at)",
                "select distinct donor, source from gifts limit 5 offset 1",
            ]
        for text in texts {
            let batches = try await world.batches(text, in: snapshot, limits: .small(entries: 2))
            expectEqual(
                batches.flatMap(\.rows),
                (try await world.batches(text, in: snapshot).flatMap(\.rows)),
                "\(text)"
            )
            expectEqual(batches.map(\.percent), batches.map(\.percent).sorted(), "\(text)")
            expectComparison(batches.count, >, 3, "\(text)")
            expectEqual(batches.filter { $0.isLast || $0.percent == 100 }.count, 1, "\(text)")
            var seen: Set<QueryCursor> = []
            for (index, batch) in batches.enumerated() where seen.insert(batch.cursor).inserted {
                let cursor = try QueryCursor(encoded: batch.cursor.encoded)
                let rest = try await world.batches(text, in: snapshot, limits: .small(entries: 8), after: cursor)
                expectEqual(rest.flatMap(\.rows), batches[(index + 1)...].flatMap(\.rows), "\(text) after \(index)")
                expectEqual(rest.last?.cursor.rows, batches.last?.cursor.rows)
            }
        }
    }

    @Test func aFailedStepCanBeRepeated() async throws {
        let world = try await QueryFixture()
        try await world.fill()
        let snapshot = try await world.node.database.snapshot()
        var failures = 0
        for text in QueryTable.allCases.map(\.selectAll) + ["select donor, count(*) from gifts group by donor"] {
            world.model.failures = .none
            let expected = try await world.rows(text)
            world.model.failures.noLeader = 20
            var run = try world.queries.start(QueryPlan(text), world.scope, in: snapshot, limits: .small(entries: 4))
            var rows: [[QueryValue]] = []
            while true {
                do {
                    guard let batch = try await run.next() else { break }
                    rows += batch.rows
                } catch TransactionError.noLeader {
                    failures += 1
                    try requireComparison(failures, <, 100_000, "\(text) makes no progress")
                }
            }
            expectEqual(rows, expected, "\(text)")
        }
        expectComparison(failures, >, 0)
    }

    @Test func limitsFailAQueryInsteadOfTruncatingIt() async throws {
        let world = try await QueryFixture()
        let event = try await world.event("Well")
        for amount in 1...5 as ClosedRange<Int64> { try await world.give([(event, amount)]) }
        let snapshot = try await world.node.database.snapshot()
        func outcome(_ text: String, rows: Int, groups: Int) async throws -> String {
            do {
                let limits = QueryLimits(rows: rows, groups: groups)
                return String(try await world.batches(text, in: snapshot, limits: limits).flatMap(\.rows).count)
            } catch let error as QueryLimitError {
                return error.rawValue
            }
        }
        try await expectEqual(outcome("select id from gifts", rows: 5, groups: 1), "5")
        try await expectEqual(outcome("select id from gifts", rows: 4, groups: 9), "too-many-rows")
        try await expectEqual(outcome("select id from gifts limit 4", rows: 4, groups: 1), "4")
        try await expectEqual(outcome("select id from gifts order by id", rows: 4, groups: 5), "too-many-rows")
        try await expectEqual(outcome("select id from gifts order by id limit 1", rows: 4, groups: 5), "1")
        try await expectEqual(
            outcome("select id from gifts order by id limit 1", rows: 4, groups: 4),
            "too-many-groups"
        )
        try await expectEqual(outcome("select id from gifts group by id", rows: 5, groups: 4), "too-many-groups")
        try await expectEqual(outcome("select count(*) from gifts", rows: 1, groups: 1), "1")
        let top =
            "select donorId, donor, sum(net) as given from all_gifts where currency = 'EUR' group by donorId, donor"
        try expectEqual(QueryLimits.interactive.capacity(for: QueryPlan(top + " order by given desc limit 10")), 50_000)
        let wide = (1...20).map { "count(*) + \($0)" }.joined(separator: ", ")
        try expectEqual(QueryLimits.interactive.capacity(for: QueryPlan(top + " order by " + wide)), 10_000)
        try await expectEqual(outcome("select count(distinct id) from gifts", rows: 1, groups: 4), "too-many-groups")
        try await expectEqual(outcome("select amount * \(Int64.max) from gifts", rows: 5, groups: 1), "sum-too-large")
    }

    @Test func aSlowQueryFails() async throws {
        let world = try await QueryFixture()
        try await world.fill()
        let model = world.model
        let slow = Services(database: Database(SlowScans(model: model)), ids: CountingIDs())
        await expectThrows(QueryLimitError.tooSlow) {
            try await Queries(slow, organizers: Organizations(slow)).run(
                "select id from gifts",
                world.scope,
                by: world.owner
            )
        }
    }

    @Test func oneUserCannotRunAnyNumberOfQueries() async throws {
        let world = try await QueryFixture()
        for _ in 0..<QueryAdmission.maxPerUser { try world.queries.admission.enter(world.owner) }
        await expectThrows(TransactionError.overloaded) { try await world.rows("select id from gifts") }
        try world.queries.admission.enter(world.stranger)
        world.queries.admission.leave(world.owner)
        for _ in 0..<2 { try await expectEqual(world.column("select count(*) from gifts"), ["0"]) }
    }

    @Test func aSumBeyond64BitsFails() throws {
        let plan = try QueryPlan("select sum(amount) from gifts where currency = 'USD'")
        var collector = QueryCollector(
            plan,
            QueryEvaluator(QueryScope(organization: OrganizationID(1)), .utc),
            capacity: 1
        )
        for _ in 0..<2 { try collector.add([.text("USD"), .money(Money(.max, QueryFixture.usd))]) }
        expectThrows(QueryLimitError.sumTooLarge) { try collector.finish(.alphabetical) }
    }

    /// Bursts of ids with long gaps between them, in lists of unequal lengths, below rows that the snapshot cannot see.
    @Test(arguments: [1, 3])
    func aReversedScanReadsMostEntriesOnce(listCount: Int) async throws {
        let model = ModelBackend()
        var generator = SeededGenerator(seed: 5)
        let lists = (0..<listCount).map { DomainKey(Table(0xB8), in: Bucket(UInt16($0))) }
        var id: UInt64 = 1 << 58
        func write(_ count: Int) -> [[UInt8]] {
            (0..<count).map { index in
                id += index % 700 == 0 ? 1 << 45 : 1 + generator.next() % (1 << 22)
                let key = lists[Int(generator.next() % 7) % listCount].appendingNewestFirst(id).bytes
                model.damage(key, .bytes([1]))
                return key
            }
        }
        let keys = write(2_100)
        let backend = SlowScans(model: model)
        let snapshot = try await Database(backend).snapshot()
        _ = write(700)
        var scan = OldestFirstScan(lists, after: 0, entries: 50)
        var found: [[UInt8]] = []
        while !scan.isAtEnd { found += try await scan.next(in: snapshot).map(\.key) }
        expectEqual(found, keys)
        expectComparison(backend.entries.withLockedValue { $0 }, <, 3 * keys.count / 2)
    }
}

/// A store in which each scan takes a second, and which counts the scanned entries.
private struct SlowScans: ForwardingBackend {
    let model: ModelBackend
    let entries = NIOLockedValueBox(0)

    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        model.advance(by: .seconds(1))
        let page = try await model.scan(range, at: timestamp, limit: limit, patience: patience)
        entries.withLockedValue { $0 += page.entries.count }
        return page
    }
}
