import Domain
import Raft
import TestAssertions
import Testing

@Suite struct RecurrenceTests {
    private static func series(_ start: String, _ rule: String) throws -> OccurrenceSeries {
        let start = try require(LocalDateTime(start))
        let zone = try require(NamedTimeZone("Europe/Berlin"))
        return try OccurrenceSeries(start: start, zone: zone, rule: RecurrenceRule(parsing: rule))
    }

    @Test(arguments: [
        ("2027-01-31", "FREQ=MONTHLY;COUNT=3", ["2027-03-31", "2027-05-31"], "Every month on day 31, 3 times"),
        (
            "2027-01-31", "FREQ=MONTHLY;BYMONTHDAY=-1", ["2027-02-28", "2027-03-31", "2027-04-30"],
            "Every month on the last day"
        ),
        ("2027-01-29", "FREQ=MONTHLY;BYDAY=5FR;COUNT=2", ["2027-04-30"], "Every month on the fifth Friday, 2 times"),
        ("2096-02-29", "FREQ=YEARLY;COUNT=2", ["2104-02-29"], "Every year on 29 February, 2 times"),
        (
            "2027-01-08", "FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,FR;COUNT=3", ["2027-01-18", "2027-01-22"],
            "Every 2 weeks on Monday and Friday, 3 times"
        ),
        ("2027-01-01", "FREQ=DAILY;UNTIL=20270102T090000Z", ["2027-01-02"], "Every day, until 2 January 2027"),
        (
            "2027-01-05", "FREQ=MONTHLY;BYDAY=1TU,3TU", ["2027-01-19", "2027-02-02", "2027-02-16"],
            "Every month on the first Tuesday and the third Tuesday"
        ),
        (
            "2027-05-11", "FREQ=YEARLY;BYMONTH=5;BYDAY=2TU", ["2028-05-09", "2029-05-08", "2030-05-14"],
            "Every year on the second Tuesday in May"
        ),
        (
            "2027-01-31", "FREQ=MONTHLY;BYDAY=SA,SU;BYSETPOS=-1", ["2027-02-28", "2027-03-28", "2027-04-25"],
            "Every month on the last Saturday or Sunday"
        ),
        (
            "1997-08-05", "FREQ=WEEKLY;INTERVAL=2;BYDAY=TU,SU;WKST=SU", ["1997-08-17", "1997-08-19", "1997-08-31"],
            "Every 2 weeks on Tuesday and Sunday"
        ),
    ])
    func aRuleGivesItsDays(start: String, rule: String, following: [String], words: String) throws {
        let series = try Self.series(start + "T10:00", rule)
        let days = series.occurrences().prefix(4).map { $0.local.date.description }
        expectEqual(days, [start] + following)
        expectEqual(series.summary, words)
        expectEqual(series.rule?.description, rule)
    }

    @Test(arguments: [
        ("FREQ=WEEKLY;WKST=SU;BYDAY=FR", "FREQ=WEEKLY;BYDAY=FR", false),
        ("FREQ=MONTHLY;BYMONTHDAY=1;BYMINUTE=0;BYHOUR=10", "FREQ=MONTHLY;BYMONTHDAY=1", false),
        ("FREQ=DAILY;UNTIL=20270105", "FREQ=DAILY;UNTIL=20270105T225900Z", false),
        ("FREQ=DAILY;INTERVAL=100", "FREQ=DAILY;INTERVAL=100", true),
        ("FREQ=DAILY;BYDAY=FR", "FREQ=DAILY;BYDAY=FR", true),
        ("FREQ=YEARLY;BYDAY=FR;BYSETPOS=1;BYMONTH=1", "FREQ=YEARLY;BYMONTH=1;BYDAY=FR;BYSETPOS=1", true),
    ])
    func rulesOfCalendarProgramsAreNormalized(written: String, stored: String, isExtended: Bool) throws {
        let rule = try require(try Self.series("2027-01-01T10:00", written).rule)
        expectEqual(rule.description, stored)
        expectEqual(rule.isExtended, isExtended)
    }

    @Test(arguments: [("2027-01-02", 53), ("2028-01-01", 52)])
    func theLastWeeksOfAYearFollowISO8601(start: String, week: Int) throws {
        let series = try Self.series(start + "T10:00", "FREQ=YEARLY;BYWEEKNO=\(week);BYDAY=SA")
        let expected = (0..<2_000).map { series.start.adding(days: 7 * $0) }.filter { $0.date.isoWeek.week == week }
        expectComparison(expected.count, >, 5)
        expectEqual(series.occurrences().prefix(expected.count).map(\.local), expected)
    }

    @Test func spellingDoesNotMatter() throws {
        let rule = try RecurrenceRule(parsing: "rrule:count=4; byday=fr,mo,fr; freq=weekly; interval=1;")
        expectEqual(rule.description, "FREQ=WEEKLY;BYDAY=MO,FR;COUNT=4")
    }

    @Test(arguments: [
        ("", "FREQ"), ("FREQ=HOURLY", "FREQ"), ("weekly", "NAME=VALUE"), ("FREQ=DAILY;INTERVAL=1000", "INTERVAL"),
        ("FREQ=DAILY;COUNT=1001", "COUNT"), ("FREQ=DAILY;COUNT=2;UNTIL=20280101T000000Z", "not both"),
        ("FREQ=DAILY;UNTIL=20280132", "UNTIL"), ("FREQ=DAILY;UNTIL=20270101T085959Z", "before its start"),
        ("FREQ=DAILY;BYDAY=FRI", "BYDAY"), ("FREQ=WEEKLY;BYDAY=1FR", "BYDAY"),
        ("FREQ=MONTHLY;BYDAY=FR,1MO", "position"),
        ("FREQ=MONTHLY;BYDAY=6FR", "position"), ("FREQ=MONTHLY;BYMONTHDAY=-32", "BYMONTHDAY"),
        ("FREQ=MONTHLY;BYSETPOS=1", "BYSETPOS"), ("FREQ=DAILY;FREQ=DAILY", "once"),
        ("FREQ=DAILY;BYHOUR=11", "BYHOUR"), ("FREQ=DAILY;BYMINUTE=0,30", "BYMINUTE"), ("FREQ=DAILY;WKST=1", "WKST"),
        ("FREQ=YEARLY;BYMONTH=13", "BYMONTH"), ("FREQ=YEARLY;BYWEEKNO=53", "needs BYDAY"),
        ("FREQ=WEEKLY;BYMONTHDAY=1", "WEEKLY"), ("FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=30", "The start"),
        ("FREQ=WEEKLY;BYDAY=MO", "Friday, 1 January 2027"),
    ])
    func aRefusalNamesTheRule(rule: String, words: String) {
        let error = expectThrows(RecurrenceError.self) { try Self.series("2027-01-01T10:00", rule) }
        expectEqual(error?.reason.contains(words), true, "\(error?.reason ?? "")")
    }

    @Test func jumpingAgreesWithCountingDays() throws {
        var random = SeededGenerator(seed: 57)
        func below(_ limit: Int) -> Int { Int(random.next() % UInt64(limit)) }
        let zone = try require(NamedTimeZone("America/Santiago"))
        for _ in 0..<40 {
            let start = LocalDateTime(
                CalendarDate(daysSince1970: 20_800 + below(800)),
                minute: 30 * below(2) * below(48)
            )
            let frequency = RecurrenceRule.Frequency.allCases[below(3)]
            let rule = RecurrenceRule(
                frequency: frequency,
                interval: 1 + below(3),
                end: .count(1 + below(8)),
                weekdays: frequency == .weekly ? [start.date.dayOfWeek, DayOfWeek.allCases[below(7)]] : []
            )
            let series = try OccurrenceSeries(start: start, zone: zone, rule: rule)
            let expected = Self.counted(rule, from: start)
            expectEqual(series.occurrences().map(\.local), expected, "\(start) \(rule)")
            expectEqual(series.last?.local, expected.last)
            let probe = zone.instant(of: expected[below(expected.count)]).advanced(by: .seconds(below(3) - 1))
            expectEqual(series.first(after: probe)?.local, expected.first { zone.instant(of: $0) > probe })
            expectEqual(series.last(before: probe)?.local, expected.last { zone.instant(of: $0) < probe })
            expect(expected.allSatisfy(series.contains))
            expect(!series.contains(start.adding(minutes: 1)), "\(series)")
        }
    }

    /// Tests every day against the rule's definition.
    private static func counted(_ rule: RecurrenceRule, from start: LocalDateTime) -> [LocalDateTime] {
        var found: [LocalDateTime] = []
        var time = start
        var period = 0
        while rule.end != .count(found.count) {
            let isSelected =
                switch rule.frequency {
                case .weekly: rule.weekdays.contains(time.date.dayOfWeek)
                case .monthly: time.date.day == start.date.day
                default: true
                }
            if isSelected, period % rule.interval == 0 { found.append(time) }
            time = time.adding(days: 1)
            if time.date.start(of: rule.frequency.unit) == time.date { period += 1 }
        }
        return found
    }

    @Test func randomTextIsRefusedOrRoundTrips() throws {
        var random = SeededGenerator(seed: 58)
        let pieces = [
            "FREQ=MONTHLY", "FREQ=WEEKLY", ";", ";", ";BYDAY=", ";BYMONTHDAY=", ";COUNT=", ";INTERVAL=", ";UNTIL=", "-",
            "1",
            ";BYSETPOS=", ";BYMONTH=", ";WKST=", ";BYHOUR=", "MO", ",", "-9223372036854775808", "20270101T", "100000",
            "Z", "é", "=", "2027-03-08 ", ":30", "pm",
        ]
        var accepted = 0
        for _ in 0..<2_000 {
            let text = (0...random.next() % 5).map { _ in pieces[Int(random.next() % UInt64(pieces.count))] }.joined()
            if let time = LocalDateTime(text) { expectEqual(LocalDateTime(time.description), time) }
            guard let rule = try? RecurrenceRule(parsing: "FREQ=MONTHLY;" + text) else { continue }
            accepted += 1
            try expectEqual(RecurrenceRule(parsing: rule.description), rule)
        }
        expectComparison(accepted, >, 20)
    }
}
