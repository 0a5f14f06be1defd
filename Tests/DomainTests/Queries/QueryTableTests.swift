import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@Suite struct QueryTableTests {
    @Test func ordersShowOnlyBilledAmounts() async throws {
        let world = try await QueryFixture()
        try await world.hire(for: world.event("Gala"))
        let query =
            "select minutes, event, source, invoice, amount, returned, earnings from orders where minutes in (3, 7, 8)"
        try await expectEqual(
            world.cells(query),
            [
                ["3", "Gala", "cash", "2027-000003", "12.65", "3.00", "9.78"],
                ["7", "", "waived", "", "", "", ""],
                ["8", "", "", "", "15.40", "0.00", "11.90"],
            ]
        )
        try await expectEqual(
            world.cells("select sum(minutes), avg(minutes), count(*) from orders"),
            [["36", "4", "8"]]
        )
    }

    @Test func theNetColumnsOfOrdersSumToTheLedger() async throws {
        let world = try await QueryFixture()
        try await world.hire(for: world.event("Gala"))
        let query = "select minutes, settlement, net from orders where minutes in (1, 3, 7, 8)"
        try await expectEqual(
            world.cells(query),
            [["1", "paid", "11.55"], ["3", "partly-refunded", "9.65"], ["7", "", ""], ["8", "", ""]]
        )
        let balances = try await LedgerBooks(world.node.registry.services).balances().balances
        let booked = [LedgerAccount.Platform.tax, .commission].map { account in
            "\(balances.first { $0.account == account }?.money.amount ?? 0)"
        }
        let sums = try await world.cells("select sum(netTax), sum(netCommission) from orders where currency = 'USD'")
        expectEqual(sums.map { row in row.map { $0.replacing(".", with: "") } }, [booked])
    }

    /// Compares the default reports with each event's balances and totals.
    private func expectTiesToLedger(_ world: QueryFixture, _ events: [EventID], cachedRefunds: Int) async throws {
        let snapshot = try await world.node.database.snapshot()
        var reports: [DefaultReport: [RandomQuery.Row]] = [:]
        for report in DefaultReport.allCases {
            let limits = QueryLimits.small(entries: 5, refunds: cachedRefunds)
            let names = report.plan.columns.map(\.name)
            reports[report] = try await world.batches(report.query, in: snapshot, limits: limits).flatMap(\.rows)
                .map { Dictionary(uniqueKeysWithValues: zip(names, $0)) }
        }
        for event in events {
            func rows(_ report: DefaultReport) -> [RandomQuery.Row] {
                reports[report, default: []].filter { $0["eventId"] == .text(event.description) }
            }
            func sum(_ column: String, _ rows: [RandomQuery.Row]) -> Int64 {
                rows.reduce(0) { $0 + ($1[column]?.minorUnits ?? 0) }
            }
            let totals = try await world.node.registry[Causes.self].totals(of: event)
            let balance = try await world.node.refunds.balance(of: event, for: world.owner, isPrivileged: false)
            expectEqual(rows(.donations).count { $0["kind"] == .text("gift") }, Int(totals.count + totals.offlineCount))
            let days = try await world.node.registry[Analytics.self].activity(of: event, for: world.owner).days
            expectEqual(days.reduce(0) { $0 + $1.combined.amount }, totals.combined.amount)
            let accounts: [(String, DefaultReport, Refunds.Funds, LedgerAccount)] = [
                ("gifts", .donations, balance.gifts, .cause(event)),
                ("sales", .sales, balance.sales, .eventSales(event)),
            ]
            for (name, report, funds, account) in accounts {
                var held: Int64 = 0
                // The balance includes refunds in progress, which have no rows yet.
                var pending: Int64 = 0
                for home in try await snapshot.homes(of: event).all where name == "gifts" || home == Home(of: event) {
                    let holds = try await snapshot.allRecords(
                        LedgerEntry.self,
                        under: LedgerKeys.holds(at: account, in: home)
                    )
                    held -= holds.reduce(0) { $0 + min(0, $1.record.money.amount) }
                    pending -= holds.filter { $0.record.kind == .refund }.reduce(0) { $0 + $1.record.money.amount }
                }
                let online = rows(report).filter { $0["source"] != .text("cheque") }
                expectEqual(sum("amount", online), funds.received)
                expectEqual(sum("returned", online), funds.refunded + funds.disputed - pending)
                let returns = rows(.refunds).filter { $0["account"] == .text(name) }
                expectEqual(sum("amount", returns), sum("returned", rows(report)))
                if report == .donations { expectEqual(sum("net", rows(report)), totals.combined.amount + pending) }
                let posted = sum("amount", rows(.statement).filter { $0["account"] == .text(name) })
                expectEqual(posted, funds.available - funds.overdrawn + held)
            }
        }
    }

    @Test(arguments: [0, 100])
    func theDefaultsTieToTheLedger(cachedRefunds: Int) async throws {
        let world = try await QueryFixture()
        let events = try await world.fill()
        let well = events[0]
        let gala = events[2]
        try await expectComparison(world.node.database.snapshot().homes(of: well).count, >, 1)
        try await expectTiesToLedger(world, events, cachedRefunds: cachedRefunds)

        let table = try await world.ticketType("Table", price: 70, of: gala)
        try await world.buy([(table, 2)], at: gala, by: 2, card: .disputeLost)
        let lost = try await world.give([(well, 67), (gala, 33)], card: .disputeLost, isAnonymous: true)
        try await world.refund(lost, [(well, 20)], of: 0)
        try await world.give([(well, 90)], by: 1, card: .disputeWon)
        let late = try await world.give([(well, 80)], by: 1, card: .refundLate)
        try await world.refund(late, [(well, 30)])
        try await world.give([(well, 11)], by: 2, card: .late)
        try await world.payOut(45, of: well, isPaid: false)
        try await expectEqual(world.column("select amount from refunds where status = 'processing'"), ["0.30"])
        for _ in 0..<3 {
            try await expectTiesToLedger(world, events, cachedRefunds: cachedRefunds)
            try await world.callBack()
        }
        let kinds = try await world.column("select kind from movements group by kind order by kind")
        expectEqual(kinds, ["dispute", "dispute-won", "donation", "payout", "refund", "ticket-sale"])
        let disputed = try await world.cells("select amount, returned from gifts where amount in (0.67, 0.33, 0.90)")
        expectEqual(disputed, [["0.67", "0.67"], ["0.90", "0.00"], ["0.33", "0.33"]])
    }

    @Test func giftsComeEventByEventAndOldestFirst() async throws {
        let world = try await QueryFixture()
        let well = try await world.event("Well")
        let tokyo = try await world.event("東京", QueryFixture.yen)
        try await world.give([(tokyo, 500)], QueryFixture.yen, by: 1)
        try await world.give([(well, 1_250)], message: "Für die Straße")
        world.model.advance(by: .seconds(13 * 3_600))
        try await world.give([(well, 70)], by: 3, card: .ok)
        try await expectEqual(
            world.cells("select at, event, currency, amount, donor, message, source from gifts"),
            [
                ["2027-03-27 13:00:00", "Well", "USD", "12.50", "Jörg Groß", "Für die Straße", "wallet"],
                ["2027-03-28 03:00:00", "Well", "USD", "0.70", "Zoë", "", "card"],
                ["2027-03-27 13:00:00", "東京", "JPY", "500", "=Ada", "", "wallet"],
            ]
        )
        let periods = "select day(at), week(at), month(at), year(at) from gifts where at >= '2027-03-28'"
        try await expectEqual(world.cells(periods), [["2027-03-28", "2027-03-22", "2027-03", "2027"]])
        try await expectEqual(world.column("select donor from gifts where message contains 'STRASSE'"), ["Jörg Groß"])
        try await expectEqual(world.column("select donor from gifts where donor = 'Zoe\u{308}' or donor = 'zoë'"), [])
        try await expectEqual(
            world.cells("select count(*), sum(amount) from gifts where currency = 'EUR'"),
            [["0", ""]]
        )

        guard case .time(let last) = try await world.rows("select max(at) from gifts")[0][0] else { return }
        for (from, to, count) in [(last, nil, 1), (nil, last, 2)] as [(Instant?, Instant?, Int)] {
            let scope = QueryScope(organization: .personal(world.owner), from: from, to: to)
            try await expectEqual(
                world.queries.run(DefaultReport.donations.query, scope, by: world.owner).rows.count,
                count
            )
        }
    }

    @Test func anonymousAndErasedDonorsStayHidden() async throws {
        let world = try await QueryFixture()
        let event = try await world.event("Well")
        let hidden = try await world.give([(event, 61)], by: 3, isAnonymous: true)
        try await world.give([(event, 62)], by: 1, card: .ok, isAnonymous: true)
        try await world.give([(event, 63)], by: 2)
        try await world.give([(event, 64)], by: 3)
        try await world.refund(hidden, [(event, 1)], of: 3)
        _ = try await world.node.registry[PersonalData.self].beginErasure(of: world.donors[2], by: world.donors[2])

        try await expectEqual(
            world.cells("select amount, donor from gifts order by donor"),
            [
                ["0.64", "Zoë"],
                ["0.61", ""],
                ["0.62", ""],
                ["0.63", ""],
            ]
        )
        try await expectEqual(
            world.column("select amount from gifts where donor contains '' or donor != 'x'"),
            ["0.64"]
        )
        try await expectEqual(
            world.cells("select donor, count(*) from gifts group by donor"),
            [["", "3"], ["Zoë", "1"]]
        )
        // The id of a donation or a payment would reveal the donor's home.
        for table in ["gifts", "refunds", "movements", "books"] {
            for id in try await world.column("select id from \(table)") {
                expectEqual(TransferID(id).map { Home(namedBy: $0) }, Home(of: event))
            }
        }
    }

    @Test func aReservationsRefundsAreDividedAmongItsTickets() async throws {
        let world = try await QueryFixture()
        let event = try await world.event("Gala")
        let seat = try await world.ticketType("Seat", price: 100, of: event)
        let free = try await world.ticketType("Child", price: 0, of: event)
        let sale = try await world.buy([(seat, 3)], at: event)
        let child = try await world.buy([(free, 1)], at: event, by: 3, card: nil)
        try await world.refund(sale, RefundDraft(amount: 30))
        try await world.refund(sale, RefundDraft(tickets: [sale.reservation.tickets[0]], amount: 100))
        let code = try require(child.tickets?.first?.code)
        _ = try await world.node.tickets.doors.scan(Scan(code: code, gate: "North", nonce: "n"), by: world.owner)
        try await expectEqual(
            world.cells("select type, amount, returned, status, holder, gate from tickets"),
            [
                ["Seat", "1.00", "1.00", "refunded", "Jörg Groß", ""],
                ["Seat", "1.00", "0.30", "valid", "Jörg Groß", ""],
                ["Seat", "1.00", "0.00", "valid", "Jörg Groß", ""],
                ["Child", "0.00", "0.00", "used", "Zoë", "North"],
            ]
        )
        try await expectEqual(
            world.rows("select at from tickets limit 1"),
            world.rows("select at from movements limit 1")
        )
        let attendance = try await world.cells(DefaultReport.attendance.query)
        expectEqual(attendance.map { Array($0.suffix(4)) }, [["Gala", "Child", "Zoë", "North"]])
    }

    @Test func usersWhoWereOnlyNamedHaveNoName() async throws {
        let world = try await QueryFixture()
        let event = try await world.event("Gala")
        let seat = try await world.ticketType("Seat", price: 100, of: event)
        try await world.buy([(seat, 1)], at: event)
        try await world.send(as: world.owner) { key, respond in
            let draft = ReservationDraft(event: event, items: [.init(type: seat, quantity: 1)])
            return try await world.node.tickets.reservations.giveAway(draft, to: world.donors[3], once: key) { _ in
                respond(1)
            }
        }
        try await world.meet("Board", at: nil, [.accepted, .rejected])
        try await expectEqual(world.column("select holder from tickets"), ["Jörg Groß", ""])
        try await expectEqual(world.column("select id from tickets where holder like 'Z%'"), [])
        try await expectEqual(world.column("select attendee from answers order by 1"), ["Jörg Groß", "", "", ""])
    }

    @Test func answersListTheCurrentAttendees() async throws {
        let world = try await QueryFixture()
        let event = try await world.event("Gala")
        let board = try await world.meet("Board", at: nil, [.accepted, .maybe, .rejected, .accepted])
        try await world.meet("Rehearsal", at: event, [.accepted])
        let removed = try await world.column("select id from answers where answer = 'rejected'")[0]
        try await world.node.registry[Meetings.self].remove(
            try require(AttendeeID(removed)),
            from: board,
            by: world.owner
        )
        let query = "select event, meeting, answer, count(*) from answers group by event, meeting, answer"
        try await expectEqual(
            world.cells(query),
            [
                ["Gala", "Rehearsal", "accepted", "1"],
                ["Gala", "Rehearsal", "invited", "3"],
                ["", "Board", "accepted", "2"],
                ["", "Board", "maybe", "1"],
            ]
        )
    }
}
