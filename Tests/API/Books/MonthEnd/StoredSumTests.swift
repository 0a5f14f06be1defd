import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainCharities
@testable import DomainCore
@testable import DomainDonors

/// The scene verifies the store at the end, which compares every stored sum with its records.
@Suite struct StoredSumTests {
    private static let header = "Transaction ID,Name,Amount,Date,Method,Status,Refund Amount,Refund Date\n"
    private let february = "from=2031-02-01"
    private let march = TreasurerScene.march

    @Test func aVoidGiftLeavesTheSums() async throws {
        try await TreasurerScene.run { scene in
            let gifts = [try await scene.cheque(500), try await scene.cheque(700), try await scene.cheque(900)]
            try await expectEqual(scene.deposit([gifts[1]]).status, 201)
            for gift in gifts.prefix(2) { try await scene.void(gift) }
            try await expectEqual(scene.offlineDays(), [ChartDay(day: "2031-03-05", gifts: 1, offline: 900)])
            try await expectEqual(
                scene.accounts(march),
                [
                    AccountSums(name: "undeposited", opening: 0, debits: 2_300, credits: 1_400),
                    AccountSums(name: "bank", opening: 0, debits: 700, credits: 700),
                    AccountSums(name: "gifts", opening: 0, debits: 700, credits: 1_600),
                ]
            )
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func aRefundCountsOnItsOwnDay() async throws {
        try await TreasurerScene.run { scene in
            try await scene.importFile(Self.header + "T1,Ada,10,2031-02-11,cheque,Paid,,")
            try await scene.importFile(Self.header + "T1,Ada,10,2031-02-11,cheque,Paid,4,2031-03-02")
            try await expectEqual(
                scene.offlineDays(),
                [
                    ChartDay(day: "2031-02-11", gifts: 1, offline: 1_000),
                    ChartDay(day: "2031-03-02", gifts: 0, offline: -400),
                ]
            )
            try await expectEqual(
                scene.accounts(march),
                [
                    AccountSums(name: "undeposited", opening: 1_000, debits: 0, credits: 0),
                    AccountSums(name: "bank", opening: 0, debits: 0, credits: 400),
                    AccountSums(name: "refunds", opening: 0, debits: 400, credits: 0),
                ]
            )
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func aBackdatedGiftChangesOpeningBalancesButNoClosedMonth() async throws {
        try await TreasurerScene.run { scene in
            try await scene.cheque(500, on: "2029-12-31")
            try await expectEqual(
                scene.accounts(march),
                [AccountSums(name: "undeposited", opening: 500, debits: 0, credits: 0)]
            )
            try await scene.close("2031-02")
            let closed = try await scene.everything("from=2029-12-01") + scene.everything(february)
            try await scene.cheque(700, on: "2029-12-31")
            try await expectEqual(scene.everything("from=2029-12-01") + scene.everything(february), closed)
            try await expectEqual(scene.offlineDays(), [ChartDay(day: "2029-12-31", gifts: 2, offline: 1_200)])
            try await expectEqual(
                scene.accounts(march),
                [
                    AccountSums(name: "undeposited", opening: 500, debits: 700, credits: 0),
                    AccountSums(name: "gifts", opening: 0, debits: 0, credits: 700),
                ]
            )
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func anUndoneImportLeavesNoSums() async throws {
        try await TreasurerScene.run { scene in
            let rows = "T1,Ada,10,2030-02-11,cash,Paid,4,2031-03-02\nT2,Bo,20,2031-03-01,transfer,Paid,,"
            try await scene.create("/v1/imports/\(scene.importFile(Self.header + rows))/undo")
            try await expectEmpty(scene.offlineDays())
            try await expectEmpty(scene.accounts(march))
            expectEqual(scene.keys(in: .offlineGiftSums) + scene.keys(in: .bookingSums), [])
        }
    }

    @Test func anUnsortedImportWritesOneSumForEachYearOfABatch() async throws {
        try await TreasurerScene.run { scene in
            let days = (0..<300).map { CalendarDate(daysSince1970: 20_075 + $0 * 997 % 1_825) }
            let file = "Name,Amount,Date,Method\n" + days.map { "Ada,1,\($0),cash\n" }.joined()
            let trips = try await scene.server.backend.trips { try await scene.importFile(file) }
            let written = trips.compactMap { trip -> Int? in
                guard case .commit(let keys) = trip else { return nil }
                return keys.count { (try? KeyReader($0))?.table == .offlineGiftSums }
            }
            expectEqual(written.max(), 5, "\(written)")
            expectComparison(written.count { $0 > 0 }, <=, 5, "\(written)")
            try await expectEqual(
                scene.offlineDays(),
                days.sorted().map { ChartDay(day: "\($0)", gifts: 1, offline: 100) }
            )
            try await scene.expectSumsToMatchLines()
            try await scene.expectBatchesToMatch("from=2024-01-01&to=2031-12-31", lines: 300)
        }
    }

    @Test func theMigrationSumsAClosedMonthThatLaterChangesLeaveAlone() async throws {
        try await TreasurerScene.run { scene in
            try await scene.server.migrate("month-closed-at-level-4")
            try await expectEqual(
                scene.accounts(february),
                [
                    AccountSums(name: "undeposited", opening: 700, debits: 3_063_000, credits: 1_200),
                    AccountSums(name: "bank", opening: 0, debits: 1_200, credits: 0),
                    AccountSums(name: "gifts", opening: 0, debits: 0, credits: 3_063_000),
                ]
            )
            try await scene.expectBatchesToMatch(february, lines: 247)
            try await scene.expectSumsToMatchLines()
            let closed = try await scene.everything(february)
            // The last three gifts are the two of the deposit, and one that was recorded after the closing.
            for gift in try await scene.offlineGiftIDs().suffix(3) { try await scene.void(gift) }
            try await expectEqual(scene.everything(february), closed)
            try await scene.expectSumsToMatchLines()
        }
    }

    @Test func theLedgersCheckpointChangesNoFigureAndSparesTheScan() async throws {
        try await TreasurerScene.run { scene in
            for (time, gifts) in [("03-20", 10), ("04-02", 10), ("04-20", 20), ("05-02", 1)] {
                try await scene.advance(to: "2031-\(time)T12:00:00Z")
                for _ in 0..<gifts { try await scene.give(1_000) }
            }
            try await scene.advance(to: "2031-05-03T12:00:00Z")
            let scanned = try await [scene.figures(from: "2031-03-01"), scene.figures(from: "2031-04-01")]
            expectEqual(scene.keys(in: .ledgerCheckpoints), [])
            try await scene.accounts(march)
            expectEqual(scene.keys(in: .ledgerSegments).count, 3)
            try await expectEqual([scene.figures(from: "2031-03-01"), scene.figures(from: "2031-04-01")], scanned)
            try await expectEqual(
                scene.accounts(TreasurerScene.april).first,
                AccountSums(name: "online", opening: 9_900, debits: 30_000, credits: 300)
            )
            try await scene.expectBatchesToMatch(TreasurerScene.april, lines: 60)

            try await scene.refund(500, of: scene.give(2_500))
            let trips = try await scene.server.backend.trips {
                let june = try await scene.accounts("from=2031-06-01")
                expectEqual(june, [AccountSums(name: "online", opening: 42_565, debits: 0, credits: 0)])
            }
            let entries = trips.flatMap { trip -> [[UInt8]] in if case .scan(_, let keys) = trip { keys } else { [] } }
            expectComparison(entries.count { (try? KeyReader($0))?.table == .entries }, <, 20)
        }
    }

    @Test func anEntryThatCommitsLongAfterItsIDIsFound() async throws {
        try await TreasurerScene.run { scene in
            for _ in 0..<20 { try await scene.give(1_000) }
            let model = scene.server.backend
            let event = try require(EventID(scene.event))
            let list = LedgerKeys.entries(of: .cause(event)).bytes.dropFirst(3)
            let oldest = try require(model.contents.last { $0.key.dropFirst(3).starts(with: list) })
            let entry = try ScannedEntry(oldest).record(LedgerEntry.self)
            let home = Home(moving: Bucket(of: event), to: try KeyReader(oldest.key).bucket)
            let balance = LedgerKeys.balance(of: .cause(event), entry.money.currency, in: home).bytes
            model.damage(oldest.key, nil)
            _ = try await scene.services.database.transact { try $0.add(-entry.money.amount, to: balance) }
            try await scene.advance(to: "2031-03-11T15:00:00Z")
            try await scene.accounts(march)
            try requireComparison(scene.keys(in: .ledgerCheckpoints).count, ==, 1)
            _ = try await scene.services.database.transact { txn in
                txn.put(entry.encoded, at: oldest.key)
                try txn.add(entry.money.amount, to: balance)
            }
            try await expectEqual(
                scene.accounts(march).first,
                AccountSums(name: "online", opening: 0, debits: 20_000, credits: 200)
            )
        }
    }

    @Test func aLateGiftAndALateRefundOfTheSameAmountAreFound() async throws {
        try await TreasurerScene.run { scene in
            try await scene.refund(1_000, of: scene.give(1_000))
            let model = scene.server.backend
            let event = try require(EventID(scene.event))
            let list = LedgerKeys.entries(of: .cause(event)).bytes.dropFirst(3)
            let late = try model.contents.filter { $0.key.dropFirst(3).starts(with: list) }
                .map { (key: $0.key, entry: try ScannedEntry($0).record(LedgerEntry.self)) }
                .filter { abs($0.entry.money.amount) == 1_000 }
            try requireComparison(late.count, ==, 2)
            for _ in 0..<20 { try await scene.give(1_000) }
            for row in late { model.damage(row.key, nil) }
            try await scene.advance(to: "2031-03-11T15:00:00Z")
            try await scene.accounts(march)
            try requireComparison(scene.keys(in: .ledgerCheckpoints).count, ==, 1)
            _ = try await scene.services.database.transact { txn in
                for row in late { txn.put(row.entry.encoded, at: row.key) }
            }
            try await expectEqual(
                scene.accounts(march).first,
                AccountSums(name: "online", opening: 0, debits: 21_000, credits: 1_210)
            )
        }
    }

    @Test func theDepositListFindsAnOldChequeAndThenStops() async throws {
        try await TreasurerScene.run { scene in
            let rows = (0..<400).map { "Ada,1,\(CalendarDate(daysSince1970: 21_000 + $0)),transfer\n" }
            try await scene.importFile("Name,Amount,Date,Method\n" + rows.joined())
            let recent = try await scene.cheque(500)
            let old = try await scene.cheque(700, on: "2020-01-01")
            try await expectEqual(scene.books.undepositedGifts(PageRequest()).items.map { "\($0.id)" }, [recent, old])
            try await expectEqual(scene.deposit([old]).status, 201)
            let before = scene.server.backend.rowsRead
            try await expectEqual(scene.books.undepositedGifts(PageRequest()).items.map { "\($0.id)" }, [recent])
            expectComparison(scene.server.backend.rowsRead - before, <, 200)
        }
    }

    @Test func verificationNamesEachTableOfSumsThatIsDamaged() async throws {
        try await TreasurerScene.run { scene in
            for _ in 0..<17 { try await scene.give(1_000) }
            try await expectEqual(scene.deposit([scene.cheque(500)]).status, 201)
            try await scene.accounts(march)
            let model = scene.server.backend
            for (table, text) in [
                (DomainCore.Table.offlineGiftSums, "differ from its offline gifts"),
                (.bookingSums, "differ from its bookings"),
                (.ledgerSegments, "do not add up"),
            ] {
                let row = try require(model.contents.first { $0.key == scene.keys(in: table).last })
                model.damage(row.key, nil)
                expect(try await scene.breaches().contains { $0.contains(text) }, "\(text)")
                model.damage(row.key, row.entry.content)
            }
            let row = try require(model.contents.first { $0.key == scene.keys(in: .ledgerCheckpoints).last })
            let stored = try ScannedEntry(row).record(LedgerHistory.Checkpoint.self)
            model.damage(row.key, .bytes(LedgerHistory.Checkpoint(through: Timestamp(1), stored.totals).encoded))
            expect(try await scene.breaches().contains { $0.contains("differs from its history") })
            model.damage(row.key, row.entry.content)
        }
    }
}

/// The number of all gifts of a day, and the amount of its offline gifts.
struct ChartDay: Equatable {
    let day: String?
    let gifts: Int
    let offline: Int
}

/// What the books show for an account in a period.
struct AccountSums: Equatable {
    let name: String?
    let opening: Int
    let debits: Int
    let credits: Int
}

/// The summary and the lines of a month.
private struct MonthFigures: Equatable {
    let accounts: [BookSummary.Account]
    let lines: [BookLine]
}

extension TreasurerScene {
    @discardableResult func importFile(_ file: String) async throws -> String {
        let id = try await create(uri + "/imports?eventId=\(event)", file)
        try await create("/v1/imports/\(id)/confirm")
        return id
    }

    fileprivate func keys(in table: DomainCore.Table) -> [[UInt8]] {
        server.backend.contents.map(\.key).filter { (try? KeyReader($0))?.table == table }
    }

    /// Returns the days of the cause's chart.
    func offlineDays() async throws -> [ChartDay] {
        let days = try await client.send(.get, "/v1/events/\(event)/analytics", as: tess).json["days"].array
        return try require(days).map {
            ChartDay(day: $0["day"].string, gifts: $0["totalGifts"].int ?? 0, offline: $0["offline"]["amount"].int ?? 0)
        }
    }

    @discardableResult func accounts(_ query: String) async throws -> [AccountSums] {
        try await (get("/books?" + query).json["accounts"].array ?? []).map {
            AccountSums(
                name: $0["account"].string,
                opening: $0["opening"].int ?? 0,
                debits: $0["debits"].int ?? 0,
                credits: $0["credits"].int ?? 0
            )
        }
    }

    /// Compares each day's stored sums with the lines that a scan of the gifts and bookings finds.
    func expectSumsToMatchLines() async throws {
        let id = try require(OrganizationID(organization))
        let snapshot = try await services.database.snapshot()
        let lines = OfflineLines(of: id, in: snapshot)
        let offline = try await OfflineBookSums(.init(of: id), in: snapshot)
        let days = 0...30_000
        var scanned: [BookLine] = []
        try await lines.scan(days, snapshot.eventIDs(of: id)) { scanned.append($0.line) }
        var expected: [Int: BookTotals] = [:]
        for line in scanned { expected[line.bookedOn.daysSince1970, default: BookTotals()].add(line) }
        for (day, totals) in expected { expectEqual(offline.totals(of: day..<day + 1), totals, "day \(day)") }
        expectEqual(offline.totals(of: Range(days)), expected.values.reduce(into: BookTotals(), +=))
        var visited = 0
        if let all = offline.earliestLines(in: days, atLeast: .max, apartFrom: nil) {
            try await lines.scan(all.days, all.events) { _ in visited += 1 }
        }
        expectEqual(visited, scanned.count)
        try await expectEqual(breaches(), [])
    }

    /// Reads a month. Unlike a request, this does not store the ledger's segments.
    fileprivate func figures(from firstDay: String) async throws -> MonthFigures {
        let id = try require(OrganizationID(organization))
        let day = try require(CalendarDate(firstDay))
        let snapshot = try await services.database.snapshot()
        let calendar = try await BookCalendar(of: id, from: day, in: snapshot)
        let period = try await BookPeriod(of: id, days: day...day.lastOfMonth, calendar, snapshot)
        var reader = BookLineReader(period, batchSize: 1_000)
        return try await MonthFigures(accounts: BookSummary(of: period).accounts, lines: reader.next())
    }

    fileprivate func expectBatchesToMatch(_ query: String, lines count: Int) async throws {
        let days = query.split(separator: "&").map { CalendarDate(String($0.suffix(10))) }
        let period = try await books.summary(of: .days(from: days[0], to: days.count > 1 ? days[1] : nil)).period
        var whole = BookLineReader(period, batchSize: 1_000)
        var batched = BookLineReader(period, batchSize: 7)
        var lines = [BookLine]()
        while batched.hasMore { lines += try await batched.next() }
        try await expectEqual(whole.next(), lines)
        expectEqual(lines.count, count)
    }
}
