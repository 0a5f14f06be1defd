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
    private static let fullScan = QueryFixture.fullScan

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

    /// Sells and scans tickets on each day. The first event sells for two thirds of the time, the second throughout,
    /// and the third at the end. Staff orders are paid long after they were made, or with a much earlier cheque.
    private static func ticketWorld() async throws -> QueryFixture {
        let world = try await QueryFixture()
        var seats: [(event: EventID, type: TicketTypeID)] = []
        for name in ["Spring", "Series", "Summer"] {
            let event = try await world.event(name)
            seats.append((event, try await world.ticketType("Seat", price: 20, of: event)))
        }
        var invoices: [Reservation] = []
        var codes: [String] = []
        for step in 0..<days {
            let today = firstDay.adding(days: step)
            let seat = seats[step % 2 == 1 ? 1 : step < 40 ? 0 : 2]
            // The gateway confirms some cards a week after their charge.
            let sale = try await world.buy([(seat.type, 3)], at: seat.event, card: step % 10 == 1 ? .late : .ok)
            codes += (sale.tickets ?? []).compactMap(\.code)
            if step % 10 == 8 { try await world.callBack() }
            if step >= 9 {
                let scan = Scan(code: codes.removeFirst(), gate: "North", nonce: "n")
                _ = try await world.node.tickets.doors.scan(scan, by: world.owner)
            }
            switch step % 6 {
            case 0, 1: invoices.append(try await world.order(seat, .invoice(payBy: nil)))
            case 2: _ = try await world.order(seat, .offline(cheque(40, on: firstDay.adding(days: step / 4))))
            case 3: _ = try await world.order(seat, .free)
            default: break
            }
            if step >= 20, step % 4 == 0 { try await world.settle(invoices.removeFirst(), way: step / 4, on: today) }
            world.model.advance(by: .hours(24))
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
        try await world.buildIndexes()
        let fullScan = Self.fullScan
        let tables = [
            "all_gifts", "gifts", "movements", "refunds", "orders", "tickets", "sales", "books", "all_donations",
            "all_refunds",
        ]

        var nonEmpty = 0
        for seed in 0..<400 {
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
            let rows = try await world.rows(query, scope, filter.pick([.report, .small(entries: 4)]))
            try await expectEqual(rows, world.rows(query + fullScan, scope), "seed \(seed): \(query)")
            if !rows.isEmpty { nonEmpty += 1 }
        }
        expectComparison(nonEmpty, >, 150)

        let rowsRead = world.rowsRead
        for table in tables {
            let query = "select count(*) from \(table) where day(at) >= '2027-05-24'"
            let saved = try await rowsRead(query + fullScan, world.scope) - rowsRead(query, world.scope)
            expectComparison(saved, >, table == "all_gifts" ? 60 : 0, "\(table)")
        }
        for query in [
            "select donor from all_gifts where event = 'Roof'",
            "select donor from books where event = 'Roof'",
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

    @Test(arguments: [false, true]) func aPeriodFindsItsTicketsWheneverTheyWereIssued(isIndexed: Bool) async throws {
        let world = try await Self.ticketWorld()
        if isIndexed { try await world.buildIndexes() }
        let queries = ["tickets", "sales", "all_sales"].map {
            "select id, at, paid from \($0) where at >= :from and at < :to"
        }
        let attendance = "select id, usedAt from tickets where usedAt >= :from and usedAt < :to"
        func scope(fromDay first: Int, days: Int) throws -> QueryScope {
            let zone = try require(NamedTimeZone(["UTC", "Pacific/Kiritimati", "Pacific/Honolulu"][first % 3]))
            let start = Self.firstDay.adding(days: first)
            var scope = world.scope
            scope.timeZone = zone.name
            scope.from = zone.startOfDay(start)
            scope.to = zone.startOfDay(start.adding(days: days))
            return scope
        }
        for query in queries + [attendance] {
            for first in stride(from: 0, to: Self.days, by: 2) {
                let scope = try scope(fromDay: first, days: 3)
                let all = try await world.rows(query + Self.fullScan, scope)
                try await expectEqual(world.rows(query, scope), all, "day \(first): \(query)")
                guard first % 10 == 8 else { continue }
                try await expectEqual(world.rowsResumingAfterEachBatch(query, scope), all, "day \(first): \(query)")
            }
            let last = try scope(fromDay: Self.days - 2, days: 2)
            let full = try await world.rowsRead(query + Self.fullScan, last)
            try await expectComparison(world.rowsRead(query, last), <, full / 2, "\(query)")
        }
    }

    @Test func laterSalesAddFewReadsToAPeriodOfTickets() async throws {
        let world = try await Self.ticketWorld()
        try await world.buildIndexes()
        let event = try await world.event("Winter")
        let seat = (event: event, type: try await world.ticketType("Seat", price: 20, of: event))
        func sell(days: Int) async throws {
            for step in 0..<days {
                try await world.buy([(seat.type, 1)], at: event, by: step % 4)
                _ = try await world.order(seat, .offline(cheque(40, on: world.model.estimatedNow.instant.utcDay)))
                world.model.advance(by: .hours(24))
            }
        }
        let scope = world.scope(from: world.model.estimatedNow.instant.advanced(by: .hours(5 * 24)), days: 2)
        let queries = ["tickets", "all_sales"].map { "select id, at, paid from \($0) where at >= :from and at < :to" }
        try await sell(days: 20)
        var before: [Int] = []
        for query in queries { before.append(try await world.rowsRead(query, scope)) }

        // Only the searches for the period's ends become longer.
        let days = 200
        try await sell(days: days)
        for (query, reads) in zip(queries, before) {
            try await world.expectResultOfFullScan(query, scope)
            try await expectComparison(world.rowsRead(query, scope), <, reads + days, "\(query)")
        }
        try await world.verify()
    }
}

extension QueryFixture {
    /// Pays an invoice by card, by cheque and card, or by a cheque that bounces, in turn.
    fileprivate func settle(_ order: Reservation, way: Int, on today: CalendarDate) async throws {
        if way % 3 > 0 {
            let entry = cheque(way % 3 == 1 ? 15 : 40, on: today.adding(days: -7))
            try await send(as: owner) { key, respond in
                try await node.registry[StaffOrders.self].recordPayment(entry, of: order.id, once: key) { _ in
                    respond(1)
                }
            }
        }
        if way % 3 == 2 {
            let payments = node.registry[OfflinePayments.self]
            return try await payments.apply(.bounce(on: today), to: order.id, at: order.event, by: owner)
        }
        try await send(as: order.holder) { key, respond in
            try await node.tickets.reservations.pay(order.id, fromCard: "tok_ok", once: key) { _ in respond(1) }
        }
    }
}
