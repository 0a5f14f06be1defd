import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainRecurringGifts

/// The dates of recurring gifts.
@Suite struct GiftIntervalTests {
    private static func moment(_ text: String) throws -> Instant { try require(Instant(rfc3339: text)) }

    /// Returns the following dates, each computed from the previous one.
    private static func dates(
        _ interval: GiftInterval,
        from first: String,
        _ count: Int,
        in zone: NamedTimeZone = .utc
    ) throws -> [String] {
        var date = try moment(first)
        let day = zone.date(at: date).day
        return (0..<count).map { _ in
            date = interval.dates(until: date, from: date, day: day, in: zone).next
            return String(date.description.dropLast(8))
        }
    }

    @Test func datesKeepTheDayOfTheMonthOrUseItsLastOne() throws {
        try expectEqual(
            Self.dates(.monthly, from: "2027-10-31T18:30:00Z", 6),
            [
                "2027-11-30T18:30", "2027-12-31T18:30", "2028-01-31T18:30", "2028-02-29T18:30", "2028-03-31T18:30",
                "2028-04-30T18:30",
            ]
        )
        try expectEqual(
            Self.dates(.yearly, from: "2028-02-29T00:00:00Z", 5),
            [
                "2029-02-28T00:00", "2030-02-28T00:00", "2031-02-28T00:00", "2032-02-29T00:00", "2033-02-28T00:00",
            ]
        )
        try expectEqual(
            Self.dates(.weekly, from: "2027-12-20T23:59:00Z", 3),
            [
                "2027-12-27T23:59", "2028-01-03T23:59", "2028-01-10T23:59",
            ]
        )
    }

    @Test func datesFollowTheClocksOfTheirZone() throws {
        let london = try require(NamedTimeZone("Europe/London"))
        // Each is the first of a month, 00:30, in London.
        try expectEqual(
            Self.dates(.monthly, from: "2027-08-31T23:30:00Z", 3, in: london),
            ["2027-09-30T23:30", "2027-11-01T00:30", "2027-12-01T00:30"]
        )
        try expectEqual(Self.dates(.weekly, from: "2027-10-24T23:30:00Z", 1, in: london), ["2027-11-01T00:30"])
        // October has an extra hour, in which November's date has not come.
        let october = try Self.moment("2027-09-30T23:30:00Z")
        let found = GiftInterval.monthly.dates(
            until: october.advanced(by: .days(31)),
            from: october,
            day: 1,
            in: london
        )
        expectEqual(found.last, october)
    }

    /// After a gap of any length, only the latest due date is returned, and the next is in the future.
    @Test(arguments: GiftInterval.allCases, [0, 1, 6, 7, 8, 30, 31, 59, 365, 366, 367, 10_000, 1_000_000])
    func missedDatesAreSkipped(interval: GiftInterval, days: Int) throws {
        let first = try Self.moment("2027-01-31T12:00:00Z")
        let now = first.advanced(by: .seconds(days * 86_400 + 5))
        var date = first
        var next = interval.dates(until: date, from: date, day: 31, in: .utc).next
        while next <= now {
            date = next
            next = interval.dates(until: next, from: next, day: 31, in: .utc).next
        }
        let found = interval.dates(until: now, from: first, day: 31, in: .utc)
        expectEqual(found.last, date)
        expectEqual(found.next, next)
        expectComparison(found.last, <=, now)
        expectComparison(now, <, found.next)
    }

    @Test func datesSaturateAtTheEndOfTheCalendar() throws {
        let last = try Self.moment("9999-12-15T00:00:00Z")
        expectEqual(GiftInterval.monthly.dates(until: last, from: last, day: 15, in: .utc).next, .latest)
        expectEqual(GiftInterval.yearly.dates(until: .latest, from: last, day: 15, in: .utc).last, last)
    }
}
