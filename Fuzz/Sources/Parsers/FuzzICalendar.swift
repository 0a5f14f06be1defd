import Domain
import FuzzSupport

@testable import DomainMeetings

/// Replies to invitations, and recurrence rules, which are stored as their own description.
enum FuzzICalendar: FuzzTarget {
    static func seeds() -> [[UInt8]] {
        let reply = """
            BEGIN:VCALENDAR
            METHOD:REPLY
            BEGIN:VEVENT
            UID:meeting-1@gala
            DTSTAMP:20270101T100000Z
            SEQUENCE:2
            RECURRENCE-ID;TZID="Europe/Berlin":20270328T023000
            COMMENT:Sorry\\, away
            ATTENDEE;PARTSTAT=DECLINED:mailto:
             guest@example.org
            END:VEVENT
            END:VCALENDAR
            """
        return [
            reply, "FREQ=WEEKLY;INTERVAL=2;WKST=SU;BYDAY=TU,SU;COUNT=10", "RRULE:FREQ=DAILY;UNTIL=20271231T235959Z",
            "FREQ=MONTHLY;BYDAY=TU,WE;BYSETPOS=1,-1", "FREQ=YEARLY;BYMONTH=1,5;BYDAY=1TU",
            "FREQ=MONTHLY;BYMONTHDAY=5,-1",
        ].map(\.withCRLF)
    }

    static func run(_ bytes: [UInt8]) throws {
        guard let start = LocalDateTime("2027-01-05T02:30"), let zone = NamedTimeZone("Europe/Berlin") else {
            throw Finding("the fixture is invalid")
        }
        let text = String(lossy: bytes)
        for reply in CalendarReply.parse(text) {
            _ = try reply.occurrence?.local(in: OccurrenceSeries(start: start, zone: zone, rule: nil))
        }
        guard let rule = try? RecurrenceRule(parsing: text) else { return }
        try require((try? RecurrenceRule(parsing: rule.description)) == rule, "\(rule) is not read back")
        guard let series = try? OccurrenceSeries(start: start, zone: zone, rule: rule) else { return }
        let times = series.occurrences().prefix(5).map(\.local)
        try require(
            zip(times, times.dropFirst()).allSatisfy(<) && times.allSatisfy(series.contains),
            "\(rule): \(times)"
        )
    }
}
