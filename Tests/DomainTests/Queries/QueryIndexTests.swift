import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

/// Indexes shorten the reads for orders, recurring gifts, offline payments and answers, and change no result.
@Suite struct QueryIndexTests {
    private static let period = " where at >= :from and at < :to"

    @Test func aPeriodOrAnEventReadsOnlyItsOrders() async throws {
        let world = try await QueryFixture()
        let own = try await world.event("Well")
        let foreign = try await world.event("Roof", of: world.stranger)
        let maker = try await OrderMaker(world.node.registry, world.model, manager: world.owner)
        let service = try await maker.service { $0.baseFee = 100 }
        var orders: [Order] = []
        for step in 0..<400 {
            let event = step % 50 == 0 ? own : step % 50 == 1 ? foreign : nil
            let order = try await maker.finished(service, for: world.donors[step % 4], minutes: 1, event: event)
            if step == 50 {
                try await maker.pay(order, BillingFixture.card(.disputeLost))
            } else {
                try await maker.confirmCash(order.id, tip: 0)
            }
            orders.append(order)
            world.model.advance(by: .hours(24))
        }
        let unpaid = try await maker.finished(service, for: world.donors[0], minutes: 1, event: own)

        // Each of these changes has a period of its own, long after its order was accepted.
        var starts = [orders[0], orders[50], orders[279]].map(\.acceptedAt)
        func beginPeriod() {
            world.model.advance(by: .days(5))
            starts.append(world.model.estimatedNow.instant)
            world.model.advance(by: .hours(1))
        }
        func chargeBack() async throws {
            for _ in 0..<2 {
                try await world.callBack()
                try await world.runJobs()
            }
        }
        beginPeriod()
        try await maker.refund(orders[100].id, 50)
        beginPeriod()
        try await chargeBack()

        let movements = "select id, at, kind, net from order_movements"
        let filters = ["event = 'Well'", "eventId in ('\(own)', '\(foreign)')", "event = 'Roof'"]
        let ofEvents = filters.flatMap { ["select id, at from orders where " + $0, movements + " where " + $0] }
        let ofPeriods = [movements + Self.period, movements + Self.period + " and event = 'Well'"]
        func expectResultsOfFullScans() async throws {
            for query in ofEvents { try await world.expectResultOfFullScan(query, world.scope) }
            for query in ofPeriods {
                for start in starts { try await world.expectResultOfFullScan(query, world.scope(from: start, days: 2)) }
            }
        }
        try await expectResultsOfFullScans()

        try await world.buildIndexes()
        beginPeriod()
        try await maker.pay(unpaid, BillingFixture.card(.disputeLost))
        beginPeriod()
        try await chargeBack()
        try await expectResultsOfFullScans()

        let full = try await world.rowsRead(movements, world.scope)
        for (start, kind) in zip(starts.suffix(4), ["refund", "chargeback", "order", "chargeback"]) {
            let scope = world.scope(from: start, days: 2)
            try await expectEqual(world.rows("select kind from order_movements" + Self.period, scope), [[.text(kind)]])
            try await expectComparison(world.rowsRead(movements + Self.period, scope), <, full / 3, "\(kind)")
        }
        for query in ofEvents {
            try await expectComparison(world.rowsRead(query, world.scope), <, full / 3, "\(query)")
        }
        try await world.verify()

        let listed = Table.extended(414).rows(ownedBy: OrganizationID.personal(world.owner))
        let first = try await require(world.database.snapshot().scan(listed.range, limit: 1).entries.first)
        _ = try await world.database.transact { $0.delete(first.key) }
        try await expectEqual(world.breaches(), ["order-chargeback"])
    }

    @Test func aPeriodOrAnEventReadsOnlyItsOfflinePayments() async throws {
        let world = try await QueryFixture()
        var seats: [(event: EventID, type: TicketTypeID)] = []
        for name in ["Roof", "Well"] {
            let event = try await world.event(name)
            seats.append((event, try await world.ticketType("Seat", price: 20, of: event)))
        }
        // Five early payments are for the well. Many are returned, each long after its own day.
        let start = world.model.estimatedNow.instant.utcDay.adding(days: -400)
        func recordPayments(_ steps: Range<Int>) async throws {
            for step in steps {
                let seat = seats[step % 20 == 0 && step < 100 ? 1 : 0]
                let day = start.adding(days: step < 160 ? step : -3 * step)
                let gift = try await world.recordCheque(100, to: seat.event, on: day.description)
                let order = try await world.order(seat, .offline(cheque(40, on: day)))
                guard step % 4 < 2 else { continue }
                let later = day.adding(days: 30)
                let payback: PaymentChange = step % 8 < 4 ? .refundRest(on: later) : .bounce(on: later)
                try await world.change(gift, payback)
                try await world.change(order.id, payback)
            }
        }
        let tables = ["all_donations", "all_refunds", "all_sales", "sales", "books"]
        let filters = [" where event = 'Well'", Self.period, Self.period + " and event = 'Well'"]
        let queries = tables.flatMap { table in filters.map { "select id, at, event from \(table)" + $0 } }
        func scope(fromDay day: Int) -> QueryScope {
            world.scope(from: NamedTimeZone.utc.startOfDay(start.adding(days: day)), days: 12)
        }
        func expectResultsOfFullScans() async throws {
            let ofBoth = tables.map { "select id, at, event from \($0) where event in ('Well', 'Roof')" }
            for query in queries + ofBoth {
                for day in [0, 29, 60] { try await world.expectResultOfFullScan(query, scope(fromDay: day)) }
            }
        }
        try await recordPayments(0..<60)
        try await expectResultsOfFullScans()
        try await world.buildIndexes()
        try await recordPayments(60..<100)
        try await expectResultsOfFullScans()

        // The later payments are for another event, and dated before or after the period.
        let early = scope(fromDay: 29)
        var before: [Int] = []
        for query in queries {
            try await expect(!world.rows(query, early).isEmpty, "\(query)")
            before.append(try await world.rowsRead(query, early))
        }
        try await recordPayments(100..<220)
        for (query, reads) in zip(queries, before) {
            let full = try await world.rowsRead(query + QueryFixture.fullScan, early)
            try await expectComparison(world.rowsRead(query, early), <, min(reads + 30, full / 3), "\(query)")
        }
        try await expectResultsOfFullScans()
        try await world.verify()
    }

    @Test(arguments: [false, true])
    func aQueryOfRefundsHasThoseOfHistoryThatTheSumsLack(isHandedBack: Bool) async throws {
        let world = try await QueryFixture()
        let well = try await world.event("Well")
        let gift = try await world.recordCheque(100, to: well, on: "2025-12-01")
        if isHandedBack {
            let day = try require(CalendarDate("2027-01-05"))
            try await world.change(gift, .refund(.init(100, on: day, isFromHand: true)))
        } else {
            try await world.change(gift, .refund(.init(100, on: try require(CalendarDate("2026-12-20")))))
            try await world.change(gift, .bounce(on: try require(CalendarDate("2026-12-21"))))
        }
        try await Books(of: .personal(world.owner), for: world.owner, world.services)
            .setFirstDay(CalendarDate("2027-01-01"), offlineGifts: world.node.registry[OfflineGifts.self])
        let query = "select paidBack from books where kind = 'refund'"
        let queries = [query, query + " and event = 'Well'", query + " and month(at) = '2025-12'"]
        for query in queries { try await expectEqual(world.column(query), ["1.00"], "\(query)") }
        try await world.buildIndexes()
        for query in queries { try await expectEqual(world.column(query), ["1.00"], "\(query)") }
    }

    @Test(arguments: [nil, "2025-01-01"])
    func aQueryOfRefundsHasThoseOfHistoryThatIsNotRebookedYet(earlierDay: String?) async throws {
        let world = try await QueryFixture()
        try await world.buildIndexes()
        let well = try await world.event("Well")
        // Changing the first day rebooks these gifts at once, and leaves the last one to a job.
        for _ in 0..<100 { _ = try await world.recordCheque(100, to: well, on: "2025-06-01") }
        let gift = try await world.recordCheque(100, to: well, on: "2025-12-01")
        try await world.change(gift, .refund(.init(100, on: try require(CalendarDate("2026-12-20")))))
        try await world.change(gift, .bounce(on: try require(CalendarDate("2026-12-21"))))
        let books = Books(of: .personal(world.owner), for: world.owner, world.services)
        let gifts = world.node.registry[OfflineGifts.self]
        try await books.setFirstDay(CalendarDate("2027-01-01"), offlineGifts: gifts)
        try await world.runJobs()

        let query = "select month(at), paidBack from books where kind = 'refund'"
        try await books.setFirstDay(earlierDay.flatMap { CalendarDate($0) }, offlineGifts: gifts)
        try await expectEqual(world.cells(query + " and month(at) = '2025-12'"), [["2025-12", "1.00"]])
        try await world.runJobs()
        try await expectEqual(world.cells(query), [["2026-12", "1.00"]])
    }

    @Test func anAdjustmentHasNoDonorWhateverElseIsRead() async throws {
        let world = try await QueryFixture()
        let well = try await world.event("Well")
        let gifts = world.node.registry[OfflineGifts.self]
        let organization = OrganizationID.personal(world.owner)
        let day = try require(CalendarDate("2026-01-05"))
        let entry = OfflineGiftEntry(amount: 100, date: day, method: .cash, donor: ContactDetails(name: "Ada"))
        let draft = OfflineGifts.Draft(event: well, entry: entry, contact: nil, sendsReceipt: false)
        try await world.send(as: world.owner) { key, respond in
            try await gifts.record(draft, for: organization, by: world.owner, once: key) { respond($0.id.rawValue) }
        }
        let books = Books(of: organization, for: world.owner, world.services)
        _ = try await books.close(monthOf: day, isEarly: false)
        try await books.setFirstDay(CalendarDate("2026-01-20"), offlineGifts: gifts)
        let all = try await world.cells("select kind, donor from books")
        expectEqual(all, [["gift", "Ada"], ["adjustment", ""]])
        try await world.expectResultOfFullScan("select kind, donor from books where month(at) = '2026-02'", world.scope)
    }

    @Test func aPeriodReadsOnlyItsAnswers() async throws {
        let world = try await QueryFixture()
        let meetings = world.node.registry[Meetings.self]
        let start = world.model.estimatedNow.instant
        let board = try await world.meet("Board", at: nil, [.accepted, .maybe])
        try await world.send(as: world.owner) { key, respond in
            let guests = (0..<100).map { MeetingInvitee.guest(email: "guest\($0)@example.org", name: "Guest") }
            return try await meetings.invite(guests, to: board, by: world.owner, once: key) { _, _ in respond(1) }
        }
        func answerADayLater(_ answer: MeetingAnswer, donor: Int) async throws {
            world.model.advance(by: .hours(24))
            try await meetings.answer(MeetingReply(answer: answer), as: .user(world.donors[donor], of: board))
        }
        let query = "select id, at, answer from answers" + Self.period
        let days = (0..<5).map { world.scope(from: start.advanced(by: .hours(24 * $0)), days: 1) }
        func expectCounts(_ counts: [Int]) async throws {
            for (day, count) in zip(days, counts) {
                try await expectEqual(world.rows(query, day).count, count)
                try await world.expectResultOfFullScan(query, day)
            }
        }
        try await answerADayLater(.accepted, donor: 2)
        try await answerADayLater(.rejected, donor: 0)
        try await expectCounts([102, 1, 1, 0, 0])
        let full = try await world.rowsRead(query, days[1])

        // A changed answer leaves its earlier day, and a removed attendee has no row.
        try await world.buildIndexes()
        try await answerADayLater(.maybe, donor: 2)
        try await answerADayLater(.accepted, donor: 3)
        let removed = try await world.column("select id from answers where answer = 'rejected'")[0]
        try await meetings.remove(try require(AttendeeID(removed)), from: board, by: world.owner)
        try await expectCounts([101, 0, 0, 1, 1])
        try await expectComparison(world.rowsRead(query, days[3]), <, full / 5)
        try await world.verify()
    }

    @Test func aPageOrAPeriodReadsOnlyItsRecurringGifts() async throws {
        let world = try await QueryFixture()
        let events = [try await world.event("Well"), try await world.event("Roof")]
        let start = world.model.estimatedNow.instant
        for step in 0..<300 {
            let causes = step % 60 == 0 ? events : [events[0]]
            try await world.give(causes.map { ($0, 60) }, by: step % 4, isYearly: true)
            world.model.advance(by: .hours(6))
        }
        let directory = world.node.registry[DonorDirectory.self]
        func page(_ request: PageRequest, event: EventID? = nil) async throws -> Page<RecurringGiftID> {
            var filter = RecurringGiftFilter()
            filter.event = event
            let found = try await directory.recurringGifts(
                of: .personal(world.owner),
                filter,
                request,
                for: world.owner
            )
            return Page(items: found.items.map(\.gift.record.id), places: found.places, next: found.next)
        }
        func list(event: EventID?) async throws -> [RecurringGiftID] {
            try await ListCursor(pageSize: 70) { try await page($0, event: event) }.collect()
        }
        func rowsRead(_ request: PageRequest, event: EventID? = nil) async throws -> Int {
            let before = world.model.rowsRead
            _ = try await page(request, event: event)
            return world.model.rowsRead - before
        }
        let all = try await list(event: nil)
        let ofRoof = try await list(event: events[1])
        expectEqual([all.count, ofRoof.count], [300, 5])
        let middle = try await page(PageRequest(limit: 150)).next
        let full = try await rowsRead(PageRequest(limit: 5))

        try await world.buildIndexes()
        try await expectEqual(list(event: nil), all)
        try await expectEqual(list(event: events[1]), ofRoof)
        for cursor in [nil, middle] {
            try await expectComparison(rowsRead(PageRequest(limit: 5, after: cursor)), <, full / 2)
        }
        try await expectComparison(rowsRead(PageRequest(), event: events[1]), <, full / 4)

        let query = "select id, at, event from recurring_gifts" + Self.period
        let scope = world.scope(from: start.advanced(by: .hours(29 * 24 + 3)), days: 2)
        try await world.expectResultOfFullScan(query, scope)
        try await expectEqual(world.rows(query, scope).count, 9)
        try await expectComparison(world.rowsRead(query, scope), <, full / 4)
        try await world.verify()
    }
}
