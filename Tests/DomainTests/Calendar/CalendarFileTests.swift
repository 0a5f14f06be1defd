import Domain
import Raft
import TestAssertions
import Testing

@testable import DomainMeetings

@Suite struct CalendarFileTests {
    private static let now = Instant(milliseconds: 1_800_000_000_000)

    private static func meeting(_ start: String, _ rule: String?, zone: String = "Europe/Berlin") throws -> Meeting {
        var meeting = Meeting(
            id: MeetingID(7),
            organization: OrganizationID(1),
            creator: UserID(1),
            name: "Board",
            start: try require(LocalDateTime(start)),
            timeZone: zone,
            createdAt: now
        )
        meeting.recurrence = try rule.map { try RecurrenceRule(parsing: $0) }
        return meeting
    }

    private static func text(_ meeting: Meeting, organizer: String = "Ada") -> String {
        CalendarFile(CalendarEntry(meeting: meeting, organizer: .init(name: organizer, address: "g@a.org"), stamp: now))
            .text
    }

    private static func lines(_ text: String, _ names: String...) -> [String] {
        text.replacing("\r\n ", with: "").split(separator: "\r\n").map(String.init)
            .filter { line in names.contains { line.hasPrefix($0) } }
    }

    @Test func aSingleMeetingIsInUTC() throws {
        let text = Self.text(try Self.meeting("2027-03-28T02:30", nil))
        expectEqual(
            Self.lines(text, "METHOD", "UID", "DTSTART", "DTEND", "TZID", "ATTENDEE"),
            [
                "METHOD:PUBLISH", "UID:meeting-7@gala", "DTSTART:20270328T013000Z", "DTEND:20270328T023000Z",
            ]
        )
    }

    @Test func aSeriesHasItsZoneAndItsExceptions() throws {
        var meeting = try Self.meeting("2027-03-14T02:30", "FREQ=WEEKLY;COUNT=40")
        meeting.changes = [
            OccurrenceChange(meeting.start.adding(days: 7)), OccurrenceChange(meeting.start.adding(days: 21)),
        ]
        meeting.changes[0].isCancelled = true
        meeting.changes[1].start = LocalDateTime("2027-04-05T09:00")
        expectEqual(
            Self.lines(Self.text(meeting), "DTSTART", "RRULE", "EXDATE", "RECURRENCE-ID"),
            [
                "DTSTART:20260329T020000", "RRULE:FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU",
                "DTSTART:20261025T030000", "RRULE:FREQ=YEARLY;BYMONTH=10;BYDAY=-1SU",
                "DTSTART;TZID=Europe/Berlin:20270314T023000", "RRULE:FREQ=WEEKLY;COUNT=40",
                "EXDATE;TZID=Europe/Berlin:20270321T023000",
                // Skipped by the clock, moved, and repeated by the clock.
                "RECURRENCE-ID;TZID=Europe/Berlin:20270328T023000", "DTSTART:20270328T013000Z",
                "RECURRENCE-ID;TZID=Europe/Berlin:20270404T023000", "DTSTART;TZID=Europe/Berlin:20270405T090000",
                "RECURRENCE-ID;TZID=Europe/Berlin:20271031T023000", "DTSTART:20271031T003000Z",
            ]
        )
    }

    @Test func aZoneWithoutChangesHasOneObservance() throws {
        let text = Self.text(try Self.meeting("2027-03-14T10:00", "FREQ=DAILY", zone: "Asia/Kathmandu"))
        expectEqual(Self.lines(text, "TZOFFSET"), ["TZOFFSETFROM:+0545", "TZOFFSETTO:+0545"])
    }

    @Test func userTextIsEscaped() throws {
        var meeting = try Self.meeting("2027-03-14T10:00", nil)
        meeting.name = "a;b,c\\d\r\nEND:VEVENT\u{0}"
        meeting.agenda = String(repeating: "é😀", count: 100)
        let text = Self.text(meeting, organizer: "E\":mailto:eve@a.org\r\nX:")
        expectEqual(
            Self.lines(text, "SUMMARY", "DESCRIPTION", "ORGANIZER", "END:VEVENT"),
            [
                #"SUMMARY:a\;b\,c\\d\nEND:VEVENT"#, "DESCRIPTION:" + (meeting.agenda ?? ""),
                #"ORGANIZER;CN="E':mailto:eve@a.orgX:":mailto:g@a.org"#, "END:VEVENT",
            ]
        )
        expectAll(text.split(separator: "\r\n")) { $0.utf8.count <= 75 }
    }

    private static let reply = """
        BEGIN:VCALENDAR
        METHOD:REPLY
        BEGIN:VTIMEZONE
        TZID:W. Europe Standard Time
        END:VTIMEZONE
        BEGIN:VEVENT
        ATTENDEE;PARTSTAT=TENTATIVE;CN="Lovelace: Ada; Countess":MAILTO:Ada@ex
         ample.org
        UID:meeting-7@gala
        RECURRENCE-ID;TZID=W. Europe Standard Time:20270328T033000
        SEQUENCE:2
        BEGIN:VALARM
        UID:alarm
        END:VALARM
        END:VEVENT
        END:VCALENDAR
        """

    @Test(arguments: [";TZID=W. Europe Standard Time:20270328T033000", ":20270328T003000Z", ";VALUE=DATE:20270328"])
    func aReplyFindsItsOccurrence(recurrenceID: String) throws {
        let text = Self.reply.replacing(";TZID=W. Europe Standard Time:20270328T033000", with: recurrenceID)
        let reply = try require(CalendarReply.parse(text).first)
        let series = MeetingTimetable(try Self.meeting("2027-03-27T02:30", "FREQ=DAILY")).series
        expectEqual(reply.uid, "meeting-7@gala")
        expectEqual(reply.sequence, 2)
        expectEqual(reply.answers, [.init(address: "ada@example.org", answer: .maybe)])
        expectEqual(reply.occurrence?.local(in: series)?.description, "2027-03-28T02:30")
    }

    @Test(arguments: [
        ("TZOFFSETTO:-0800\n", "FREQ=DAILY", "2027-03-09T02:30"),
        ("TZOFFSETTO:+1400\n", "FREQ=DAILY", "2027-03-08T02:30"),
        ("", "FREQ=WEEKLY", "2027-03-09T02:30"), ("", "FREQ=DAILY", "ambiguous"),
    ])
    func aWindowsZoneMayBeOnAnotherDay(offset: String, rule: String, expected: String) throws {
        let text = Self.reply.replacing("20270328T033000", with: "20270308T163000")
            .replacing("END:VTIMEZONE", with: offset + "END:VTIMEZONE")
        let series = MeetingTimetable(try Self.meeting("2027-03-02T02:30", rule)).series
        let found = CalendarReply.parse(text).first?.occurrence?.local(in: series)
        expectEqual(found?.description ?? "ambiguous", expected)
    }

    @Test(arguments: [
        ("REPLY", "COUNTER"), ("20270328T033000", "soon"), ("SEQUENCE:2", "SEQUENCE:x"), ("TENTATIVE", ""),
    ])
    func anUnclearReplyIsNoAnswer(old: String, new: String) {
        expectEqual(CalendarReply.parse(Self.reply.replacing(old, with: new)).map(\.answers), [[]])
    }

    @Test func damagedRepliesNeverGiveASecondAnswer() {
        var random = SeededGenerator(seed: 59)
        let noise = Array("\n\r \t:;=\"0Z".utf8) + [0xFF]
        for _ in 0..<300 {
            var bytes = Array(Self.reply.utf8)
            for _ in 0..<3 { bytes[Int(random.next() % UInt64(bytes.count))] = noise[Int(random.next() % 11)] }
            expectComparison(
                CalendarReply.parse(String(decoding: bytes, as: UTF8.self)).flatMap(\.answers).count,
                <=,
                1
            )
        }
    }
}
