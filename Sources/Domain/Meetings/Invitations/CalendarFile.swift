import DomainCalendar
import DomainCore

/// An iCalendar object with whole meetings (RFC 5545, RFC 5546).
package struct CalendarFile: Sendable {
    package enum Method: String, Sendable {
        case publish = "PUBLISH"
        case request = "REQUEST"
        case cancel = "CANCEL"
    }

    package let method: Method
    package let text: String

    package var mediaType: String { "text/calendar; charset=utf-8; method=\(method.rawValue)" }

    /// Creates the file of one meeting: an invitation or its cancellation if the entry has a recipient.
    init(_ entry: CalendarEntry) {
        var builder = Builder()
        builder.add(entry)
        let method: Method = entry.recipient == nil ? .publish : entry.isCancelled ? .cancel : .request
        self = builder.file(method, now: entry.stamp)
    }

    private init(method: Method, text: String) {
        self.method = method
        self.text = text
    }

    /// Collects entries, and the periods for which their time zones must be defined.
    struct Builder {
        private var events = CalendarWriter()
        /// An end of ``Instant/latest`` stands for an endless series.
        private var periods: [(zone: NamedTimeZone, start: Instant, end: Instant)] = []

        var byteCount: Int { events.bytes.count }

        mutating func add(_ entry: CalendarEntry) {
            entry.write(to: &events)
            let meeting = entry.meeting
            let series = MeetingTimetable(entry.meeting).series
            guard series.rule != nil else { return }
            let starts = ([meeting.start] + meeting.changes.compactMap(\.start)).map(series.zone.instant(of:))
            let last = starts.reduce(series.last?.instant ?? .latest, max)
            let end = last.advanced(by: .minutes(MeetingLimits.durationMinutes.upperBound))
            let start = starts.reduce(last, min)
            if let index = periods.firstIndex(where: { $0.zone == series.zone }) {
                periods[index] = (series.zone, min(start, periods[index].start), max(end, periods[index].end))
            } else {
                periods.append((series.zone, start, end))
            }
        }

        /// - Parameter feedName: The name under which a subscribed calendar appears. Nil for other files, which
        ///   Outlook would otherwise open as a calendar of their own.
        func file(_ method: Method, feedName: String? = nil, now: Instant) -> CalendarFile {
            var writer = CalendarWriter()
            writer.component("VCALENDAR") { writer in
                writer.property("VERSION", "2.0")
                writer.property("PRODID", "-//Gala//Meetings//EN")
                writer.property("METHOD", method.rawValue)
                if let feedName {
                    writer.text("NAME", feedName)
                    writer.text("X-WR-CALNAME", feedName)
                    writer.property("REFRESH-INTERVAL", ["VALUE": "DURATION"], "PT1H")
                    writer.property("X-PUBLISHED-TTL", "PT1H")
                }
                for period in periods {
                    ZoneDefinition(period.zone, from: period.start, to: period.end, now: now).write(to: &writer)
                }
                // A calendar must have a component, and some programs refuse to subscribe to one without.
                if events.bytes.isEmpty { ZoneDefinition(.utc, from: now, to: now, now: now).write(to: &writer) }
                writer.append(events)
            }
            return CalendarFile(method: method, text: writer.text)
        }
    }
}
