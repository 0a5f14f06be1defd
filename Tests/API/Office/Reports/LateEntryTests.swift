import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import APIOffice
@testable import APISiteServices
@testable import APITestSupport

/// Offline money that is recorded after the scheduled report of its day is in the next report, and in no other.
@Suite struct LateEntryTests {
    @Test(arguments: ["day", "today", "end-of-day"]) func theNextReportListsALateGiftOnce(period: String) async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select amount from all_gifts", period: period)
            let day = period == "day" ? "2031-03-09" : "2031-03-10"
            try await scene.recordGift(100, on: day)
            // A commit with this time could still be under way when the report takes its snapshot.
            try await scene.advance(to: "2031-03-10T17:59:50Z")
            try await scene.recordGift(200, on: day)
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-10"), ["1.00"])

            try await scene.recordGift(300, on: day)
            // No report of this schedule has covered that day.
            try await scene.recordGift(400, on: "2031-02-01")
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-11"), ["2.00", "3.00"])
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-12"), [])
            try await scene.recordGift(500, on: day)
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-13"), ["5.00"])
        }
    }

    @Test(arguments: [
        ["select amount from all_donations", "select paid from all_sales", "select amount from all_refunds"],
        [
            "select paid from books where account = 'gifts' and paid != 0",
            "select paid from sales where paid != 0", "select paidBack from books where kind = 'refund'",
        ],
    ])
    func lateTicketPaymentsBouncesAndRefundsAreListedToo(queries: [String]) async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let gifts = try await scene.scheduleDaily(queries[0])
            let sales = try await scene.scheduleDaily(queries[1])
            let refunds = try await scene.scheduleDaily(queries[2])
            let bounced = try await scene.recordGift(100, on: "2031-03-10")
            let refunded = try await scene.recordGift(200, on: "2031-03-10")
            try await expectEqual(scene.amounts(of: gifts, on: "2031-03-10"), ["1.00", "2.00"])

            let payments = scene.uri + "/offline-payments/"
            let date = #""date": "2031-03-10""#
            try await scene.create(payments + bounced + "/bounce", "{\(date)}")
            try await scene.create(payments + refunded + "/refunds", #"{"amount": 50, \#(date)}"#)
            let event = "/v1/events/\(scene.event)"
            let type = try await scene.create(event + "/ticket-types", #"{"name": "A", "price": 700}"#)
            let order = #"{"ticketTypeId": "\#(type)", "name": "Ada", "payment": "cheque", \#(date)}"#
            let sale = try await scene.create(event + "/staff-orders", order)
            for (schedule, amount) in [(gifts, "-1.00"), (sales, "7.00"), (refunds, "0.50")] {
                try await expectEqual(scene.amounts(of: schedule, on: "2031-03-11"), [amount])
            }

            try await scene.create(payments + sale + "/bounce", "{\(date)}")
            for (schedule, amounts) in [(gifts, []), (sales, ["-7.00"]), (refunds, [])] {
                try await expectEqual(scene.amounts(of: schedule, on: "2031-03-12"), amounts)
            }
        }
    }

    @Test func eachCorrectionOfAClosedMonthIsListedOnce() async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select paid from books", period: "day")
            let payment = scene.uri + "/offline-payments/" + (try await scene.recordGift(10_000, on: "2031-03-05"))
            try await scene.closeMarch(afterReportOf: schedule)
            for (amount, day, listed) in [(6_000, "03", "-40.00"), (10_000, "04", "40.00")] {
                try await scene.create(payment + "/correct", #"{"amount": \#(amount)}"#)
                try await expectEqual(scene.amounts(of: schedule, on: "2031-04-" + day), [listed])
            }
            try await expectEqual(scene.amounts(of: schedule, on: "2031-04-05"), [])
            // The schedule has already reported on the payment's new day.
            try await scene.create(payment + "/correct", #"{"date": "2031-04-02"}"#)
            try await expectEqual(scene.amounts(of: schedule, on: "2031-04-06").sorted(), ["-100.00", "100.00"])
        }
    }

    @Test(arguments: [true, false]) func aReturnThatMovesIntoAClosedMonthIsListedOnce(wasListed: Bool) async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select net from books", period: "day")
            let payments = scene.uri + "/offline-payments/"
            let bounced = payments + (try await scene.recordGift(100, on: "2031-03-05"))
            let refunded = payments + (try await scene.recordGift(200, on: "2031-03-05"))
            try await scene.closeMarch(afterReportOf: schedule)
            try await scene.create(bounced + "/bounce", #"{"date": "2031-04-02"}"#)
            try await scene.create(refunded + "/refunds", #"{"amount": 50, "date": "2031-04-02"}"#)
            var listed = wasListed ? try await scene.amounts(of: schedule, on: "2031-04-03") : []

            try await scene.create(bounced + "/correct", #"{"status": "bounced", "bouncedOn": "2031-03-20"}"#)
            try await scene.create(refunded + "/correct", #"{"refunds": [{"amount": 50, "date": "2031-03-20"}]}"#)
            for day in wasListed ? ["04"] : ["03", "04"] {
                listed += try await scene.amounts(of: schedule, on: "2031-04-" + day)
            }
            expectEqual(listed.sorted(), ["-0.50", "-1.00"])
        }
    }

    /// The report of each day covers the day before. A schedule sees the first date only if `wasListed`.
    @Test(arguments: [true, false]) func aMovementThatGetsAnEarlierDateIsListedOnce(wasListed: Bool) async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let queries = [
                "select net from books", "select amount from all_donations", "select amount from all_refunds",
            ]
            var schedules: [String] = []
            for query in queries { schedules.append(try await scene.scheduleDaily(query, period: "day")) }
            let payments = scene.uri + "/offline-payments/"
            let bounced = payments + (try await scene.recordGift(100, on: "2031-03-09"))
            let refunded = payments + (try await scene.recordGift(200, on: "2031-03-09"))
            _ = try await scene.report(of: schedules[0], on: "2031-03-11")
            try await scene.advance(to: "2031-03-12T12:00:00Z")
            let moved = payments + (try await scene.recordGift(300, on: "2031-03-12"))
            try await scene.create(bounced + "/bounce", #"{"date": "2031-03-12"}"#)
            try await scene.create(refunded + "/refunds", #"{"amount": 50, "date": "2031-03-12"}"#)

            var listed: [[String]] = [[], [], []]
            for day in 12...15 {
                if day == (wasListed ? 14 : 13) {
                    try await scene.create(moved + "/correct", #"{"date": "2031-03-10"}"#)
                    try await scene.create(bounced + "/correct", #"{"status": "bounced", "bouncedOn": "2031-03-10"}"#)
                    try await scene.create(
                        refunded + "/correct",
                        #"{"refunds": [{"amount": 50, "date": "2031-03-10"}]}"#
                    )
                }
                for (index, schedule) in schedules.enumerated() {
                    listed[index] += try await scene.amounts(of: schedule, on: "2031-03-\(day)")
                }
            }
            expectEqual(listed.map { $0.sorted() }, [["-0.50", "-1.00", "3.00"], ["-1.00", "3.00"], ["0.50"]])
        }
    }

    @Test func aReturnThatLeavesAClosedMonthOffsetsItsReversal() async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select net from books", period: "day")
            let payments = scene.uri + "/offline-payments/"
            let bounced = payments + (try await scene.recordGift(100, on: "2031-03-05"))
            let refunded = payments + (try await scene.recordGift(200, on: "2031-03-05"))
            try await scene.create(bounced + "/bounce", #"{"date": "2031-03-10"}"#)
            try await scene.create(refunded + "/refunds", #"{"amount": 50, "date": "2031-03-10"}"#)
            try await scene.closeMarch(afterReportOf: schedule)
            _ = try await scene.report(of: schedule, on: "2031-04-03")
            try await scene.create(bounced + "/correct", #"{"status": "bounced", "bouncedOn": "2031-04-02"}"#)
            try await scene.create(refunded + "/correct", #"{"refunds": [{"amount": 50, "date": "2031-04-02"}]}"#)
            let listed = try await scene.amounts(of: schedule, on: "2031-04-04")
            expectEqual(listed.sorted(), ["-0.50", "-1.00", "0.50", "1.00"])
        }
    }

    /// A month that is closed early does not get the later sales either.
    @Test(arguments: [false, true]) func aCardSaleThatIsSettledAfterTheClosingIsInTheNextMonth(
        isEarly: Bool
    ) async throws {
        try await CheckoutScene.run { scene in
            let zone = NamedTimeZone(storedOrUTC: "UTC")
            let lastDay = zone.date(at: scene.server.backend.estimatedNow.instant).adding(days: 1).lastOfMonth
            let evening = zone.startOfDay(lastDay).advanced(by: .hours(23))
            try await scene.runJobs(after: evening.duration(since: scene.server.backend.estimatedNow.instant))
            let path = try await scene.hold(price: 700)
            try await scene.pay(scene.post(path + "/payment", #"{"source": \#(CheckoutScene.checkout)}"#, key: "pay"))
            scene.server.backend.advance(by: isEarly ? .minutes(30) : .hours(2))
            let organizer = try require(UserID(scene.organizer.id))
            let closing = #"{"month": "\#(lastDay.description.prefix(7))", "early": true}"#
            let months = "/v1/organizations/\(OrganizationID.personal(organizer))/closed-months"
            try await expectComparison(scene.asOrganizer(months, closing).status, <, 300)
            try await scene.runJobs(after: .minutes(1))
            try await scene.runJobs(after: .hours(48))

            for table in ["sales", "books"] {
                let query = "select month(at), sum(paid) from \(table) where paid != 0 group by month(at), currency"
                let scope = QueryScope(organization: .personal(organizer))
                let result = try await scene.server.platform.queries.run(query, scope, by: organizer)
                let nextMonth = String(lastDay.adding(days: 1).description.prefix(7))
                expectEqual(result.rows.map { $0.map(result.formatter.text) }, [[nextMonth, "7.00"]], "\(table)")
            }
        }
    }

    @Test func ticketSalesFollowTheBooksOnceAMonthIsClosed() async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select paid, kind from sales where paid != 0", period: "day")
            let event = "/v1/events/\(scene.event)"
            let type = try await scene.create(event + "/ticket-types", #"{"name": "A", "price": 700}"#)
            let order = #"{"ticketTypeId": "\#(type)", "name": "Ada", "payment": "cheque", "date": "2031-03-05"}"#
            let payments = scene.uri + "/offline-payments/"
            let sale = payments + (try await scene.create(event + "/staff-orders", order))
            try await scene.closeMarch(afterReportOf: schedule)
            try await scene.create(sale + "/correct", #"{"amount": 500}"#)
            try await expectEqual(scene.amounts(of: schedule, on: "2031-04-03"), ["-2.00,correction"])
            let late = payments + (try await scene.create(event + "/staff-orders", order))
            try await expectEqual(scene.amounts(of: schedule, on: "2031-04-04"), ["7.00,tickets"])
            try await scene.create(sale + "/correct", #"{"status": "removed"}"#)
            try await expectEqual(scene.amounts(of: schedule, on: "2031-04-05"), ["-5.00,correction"])
            try await scene.create(late + "/refunds", #"{"amount": 50, "date": "2031-04-05"}"#)

            func rows(_ query: String) async throws -> [[String]] {
                let body = #"{"organizationId": "\#(scene.organization)", "query": "\#(query)"}"#
                let rows = try await scene.post("/v1/queries", body).json["rows"].array ?? []
                return rows.map { ($0.array ?? []).map { $0.string ?? String($0.int ?? .min) } }
            }
            for table in ["sales", "books"] {
                try await expectEqual(
                    rows("select month(at) as m, sum(paid) from \(table) group by month(at), currency order by m"),
                    [["2031-03", "700"], ["2031-04", "0"]]
                )
            }
            try await expectEqual(rows("select buyer from books where kind = 'refund'"), [["Ada"]])
        }
    }

    @Test func aTicketThatIsSettledAfterTheReportOfItsChargeIsLate() async throws {
        try await CheckoutScene.run { scene in
            let body = #"{"name": "Seat", "price": 700}"#
            let type = try await scene.asOrganizer("/v1/events/\(scene.event)/ticket-types", body).requiredID()
            let order = #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let path = "/v1/reservations/" + (try await scene.post("/v1/reservations", order).requiredID())
            try await scene.pay(scene.post(path + "/payment", #"{"source": \#(CheckoutScene.checkout)}"#, key: "pay"))
            let reported = scene.server.backend.estimatedNow.instant.advanced(by: .hours(1))
            try await scene.runJobs(after: .hours(2))

            let organizer = try require(UserID(scene.organizer.id))
            var scope = QueryScope(organization: .personal(organizer), from: reported)
            let query = "select paid from sales where at >= :from and at < :to"
            try await expectEqual(scene.server.platform.queries.run(query, scope, by: organizer).rows.count, 0)
            scope.lateEntries = LateEntries(from: Instant(milliseconds: 0), to: reported, recordedSince: reported)
            try await expectEqual(scene.server.platform.queries.run(query, scope, by: organizer).rows.count, 1)
        }
    }

    @Test func aCardsPartOfAnOrderThatIsSettledAfterTheReportOfItsChargeIsLate() async throws {
        try await GuestScene.run { scene in
            let staff = scene.organizer.accessToken
            let guest = #""name": "Vera", "email": "\#(GuestScene.address)""#
            let order = #"{"ticketTypeId": "\#(scene.seat)", "payment": "invoice", \#(guest)}"#
            let id = try await scene.make("/v1/events/\(scene.event)/staff-orders", order, staff)
            let path = "/v1/reservations/" + id
            let token = try await scene.token(of: scene.link(to: id))
            let cheque = #"{"method": "cheque", "date": "2020-01-01", "amount": 500}"#
            try await expectComparison(scene.send(.post, path + "/offline-payment", staff, cheque).status, <, 300)
            let checkout = #"{"source": \#(CheckoutScene.checkout)}"#
            try await expectEqual(scene.send(.post, path + "/payment", token, checkout).status, 202)
            scene.world.pay(session: try require(scene.world.sessions(at: scene.now).last).id, at: scene.now)
            let reported = scene.server.backend.estimatedNow.instant.advanced(by: .hours(1))
            try await scene.runJobs(after: .hours(2))

            let organizer = try require(UserID(scene.organizer.id))
            var scope = QueryScope(organization: .personal(organizer), from: reported)
            let query = "select paid from sales where at >= :from and at < :to"
            try await expectEqual(scene.server.platform.queries.run(query, scope, by: organizer).rows.count, 0)
            scope.lateEntries = LateEntries(from: Instant(milliseconds: 0), to: reported, recordedSince: reported)
            let late = try await scene.server.platform.queries.run(query, scope, by: organizer)
            expectEqual(late.rows.map { $0.map(late.formatter.text) }, [["7.00"]])
        }
    }

    @Test func theLateEntriesOfAFailedReportAreInTheNextOne() async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select amount from all_gifts")
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-10"), [])
            try await scene.recordGift(100, on: "2031-03-10")
            try await scene.change(
                schedule,
                to: "select sum(amount * 9000000000000000000), currency from all_gifts",
                grouping: "currency"
            )
            try await expectEqual(scene.report(of: schedule, on: "2031-03-11")["status"].string, "failed")

            try await scene.recordGift(200, on: "2031-03-10")
            try await scene.change(schedule, to: "select sum(amount), currency from all_gifts", grouping: "currency")
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-12"), ["3.00,USD"])
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-13"), [])
        }
    }

    @Test func theLastReportLeavesNothingToANextOne() async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select amount from all_gifts", rule: "FREQ=DAILY;COUNT=2")
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-10"), [])
            try await scene.advance(to: "2031-03-11T17:59:50Z")
            try await scene.recordGift(100, on: "2031-03-10")
            try await scene.recordGift(200, on: "2031-03-11")
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-11"), ["1.00", "2.00"])
        }
    }

    @Test func theFirstReportAtLevel9ListsWhatTheOneBeforeHasMissed() async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            scene.server.backend.level = 8
            let schedule = try await scene.scheduleDaily("select amount from all_gifts")
            try await scene.recordGift(100, on: "2031-03-10")
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-10"), ["1.00"])
            try await scene.recordGift(200, on: "2031-03-10")
            scene.server.backend.level = 9
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-11"), ["2.00"])
        }
    }

    @Test func reportsThatCatchUpAfterAnOutageListALateEntryOnce() async throws {
        try await CharityScene.run { scene in
            try await scene.advance(to: "2031-03-10T12:00:00Z")
            let schedule = try await scene.scheduleDaily("select amount from all_gifts")
            try await expectEqual(scene.amounts(of: schedule, on: "2031-03-10"), [])
            try await scene.recordGift(100, on: "2031-03-10")
            _ = try await scene.report(of: schedule, on: "2031-03-13")
            var listed: [[String]] = []
            for report in try await scene.reports(of: schedule) { listed.append(try await scene.rows(of: report)) }
            expectEqual(listed, [[], [], ["1.00"], []])
        }
    }
}

extension CharityScene {
    private static let inPeriod = "at >= :from and at < :to"

    /// Schedules a query for 18:00 on each day, and returns the schedule's id.
    fileprivate func scheduleDaily(
        _ select: String,
        period: String = "today",
        rule: String = "FREQ=DAILY"
    ) async throws -> String {
        let query = select + (select.contains(" where ") ? " and " : " where ") + Self.inPeriod
        let body = """
            {"organizationId": "\(organization)", "query": "\(query)", \
            "format": "csv", "period": "\(period)", "start": "2031-03-10T18:00", "recurrence": "\(rule)"}
            """
        return try await create("/v1/report-schedules", body)
    }

    @discardableResult
    fileprivate func recordGift(_ amount: Int, on day: String) async throws -> String {
        let body = #"{"eventId": "\#(event)", "amount": \#(amount), "date": "\#(day)", "method": "cheque"}"#
        return try await create(uri + "/offline-gifts", body)
    }

    /// Closes March on 2 April.
    fileprivate func closeMarch(afterReportOf schedule: String) async throws {
        _ = try await report(of: schedule, on: "2031-04-02")
        try await expectComparison(post(uri + "/closed-months", #"{"month": "2031-03"}"#).status, <, 300)
    }

    fileprivate func change(_ schedule: String, to select: String, grouping column: String) async throws {
        let uri = "/v1/report-schedules/\(schedule)"
        var headers: HTTPFields = [.authorization: owner.authorization]
        headers[.ifMatch] = try await get(uri).headers[.eTag]
        let body = #"{"query": "\#(select) where \#(Self.inPeriod) group by \#(column)"}"#
        let response = try await client.send(.patch, uri, headers, body: body)
        expectEqual(response.status, 200, "\(response.text)")
    }

    /// Newest first.
    fileprivate func reports(of schedule: String) async throws -> [ReadJSON] {
        try await get("/v1/reports?scheduleId=\(schedule)").json["items"].array ?? []
    }

    /// Runs the reports of a day unless they have run, and returns a schedule's.
    fileprivate func report(of schedule: String, on day: String) async throws -> ReadJSON {
        let time = day + "T18:00:01Z"
        if try server.backend.estimatedNow.instant < require(Instant(rfc3339: time)) { try await advance(to: time) }
        try await runJobs()
        return try require(try await reports(of: schedule).first)
    }

    fileprivate func rows(of report: ReadJSON) async throws -> [String] {
        let file = try await get("/v1/reports/\(try require(report["id"].string))/file").text
        return file.split(whereSeparator: \.isNewline).dropFirst().map(String.init)
    }

    fileprivate func amounts(of schedule: String, on day: String) async throws -> [String] {
        try await rows(of: report(of: schedule, on: day))
    }
}
