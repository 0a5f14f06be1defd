import Domain
import TestAssertions
import Testing

@Suite struct LocalTimeTests {
    @Test(arguments: [
        "2027-03-08T19:30", "2027-03-08 19:30:00", " 2027/3/8, 7.30 PM ", "20270308T193000", "2027-03-08t19:30:00.000",
    ])
    func commonSpellingsAreAccepted(text: String) { expectEqual(LocalDateTime(text)?.description, "2027-03-08T19:30") }

    @Test(arguments: [
        "", "2027-03-08", "2027-02-29T10:00", "2027-03-08T24:00", "2027-03-08T10:60", "2027-03-08T10:00Z",
        "2027-03-08T10:00+01:00", "2027-03-08T10:00:30", "03/04/2027 10:00", "1969-12-31T23:59", "2027-03-08 13 pm",
        "2027-03-08T10", "9999-01-01T00:00",
    ])
    func ambiguousAndImpossibleTimesAreRefused(text: String) { expectNil(LocalDateTime(text)) }

    @Test func zoneNamesIgnoreCase() {
        expectEqual(NamedTimeZone(" america/new york ")?.name, "America/New_York")
        expectEqual(NamedTimeZone("utc"), .utc)
        expectNil(NamedTimeZone("Asia/\u{212A}olkata"))
        expectNil(NamedTimeZone("GMT+2"))
    }

    @Test(arguments: [
        ("Europe/Berlin", "2027-03-28T02:30", "2027-03-28T01:30"),
        ("Europe/Berlin", "2027-03-28T03:00", "2027-03-28T01:00"),
        ("Europe/Berlin", "2027-10-31T02:30", "2027-10-31T00:30"),
        ("Europe/Berlin", "2027-10-31T03:00", "2027-10-31T02:00"),
        ("America/New_York", "2027-11-07T01:30", "2027-11-07T05:30"),
        ("Australia/Lord_Howe", "2027-10-03T02:15", "2027-10-02T15:45"),
        ("Australia/Lord_Howe", "2027-04-04T01:45", "2027-04-03T14:45"),
        ("America/Santiago", "2027-09-05T00:00", "2027-09-05T04:00"),
    ])
    func aSkippedTimeUsesTheEarlierOffsetAndARepeatedOneIsTheFirst(zone: String, local: String, utc: String) throws {
        let instant = try require(NamedTimeZone(zone)).instant(of: require(LocalDateTime(local)))
        expectEqual(instant.description, utc + ":00.000Z")
    }

    @Test func periodsFollowTheCalendar() throws {
        let date = try require(CalendarDate("2027-01-31"))
        expectEqual(date.adding(1, .month).description, "2027-02-28")
        expectEqual(date.adding(13, .month).description, "2028-02-29")
        expectEqual(
            CalendarUnit.allCases.map { date.start(of: $0).description },
            [
                "2027-01-31", "2027-01-25", "2027-01-01", "2027-01-01",
            ]
        )
        expectComparison(date.start(of: .year).isoWeek, ==, (2026, 53))
        expectEqual(date.adding(-3_000, .year).year, 1)
    }
}
