import DomainCalendar
import DomainCore

/// A `DATE` or `DATE-TIME` value in a calendar's reply.
enum CalendarTime: Hashable {
    case instant(Instant)
    case day(CalendarDate)
    /// A time without a zone, or in a zone that has no IANA name, as those of Windows. The offset is the zone's
    /// standard or daylight saving one, if the reply defines the zone.
    case wallClock(LocalDateTime, zone: String?, offsetMinutes: Int?)

    init?(_ line: ContentLine, zoneOffsets: [String: Int]) {
        let name = line.parameters["TZID"]
        if let instant = Instant(basicFormat: line.value) {
            self = .instant(instant)
        } else if let local = LocalDateTime(line.value) {
            if let zone = name.flatMap({ NamedTimeZone($0) }) {
                self = .instant(zone.instant(of: local))
            } else {
                self = .wallClock(local, zone: name, offsetMinutes: name.flatMap { zoneOffsets[$0] })
            }
        } else if let midnight = LocalDateTime(line.value + "T0000") {
            self = .day(midnight.date)
        } else {
            return nil
        }
    }

    /// Returns the last UTC offset of each `VTIMEZONE`, in minutes.
    static func zoneOffsets(in lines: [ContentLine]) -> [String: Int] {
        var offsets: [String: Int] = [:]
        var zone = ""
        for line in lines {
            // The property escapes the commas of a name, and the parameter does not.
            if line.name == "TZID" { zone = line.value.filter { $0 != "\\" } }
            if line.name == "TZOFFSETTO", let digits = Int(line.value.prefix(5)) {
                offsets[zone] = digits / 100 * 60 + digits % 100
            }
        }
        return offsets
    }

    /// Returns the local time that a series gives the occurrence with this `RECURRENCE-ID`, or nil if that is
    /// ambiguous. The series may not contain it.
    ///
    /// A series has at most one occurrence a day, so the nearest one is right even if the time is off by an hour.
    func local(in series: OccurrenceSeries) -> LocalDateTime? {
        func slot(nearest shown: LocalDateTime) -> LocalDateTime {
            LocalDateTime(shown.adding(minutes: 720 - series.start.minuteOfDay).date, minute: series.start.minuteOfDay)
        }
        switch self {
        case .day(let date): return LocalDateTime(date, minute: series.start.minuteOfDay)
        case .instant(let instant): return slot(nearest: series.zone.localTime(at: instant))
        case .wallClock(let local, _, let offset?):
            let instant = NamedTimeZone.utc.instant(of: local).advanced(by: .minutes(-offset))
            return slot(nearest: series.zone.localTime(at: instant))
        case .wallClock(let local, _, nil):
            let nearest = slot(nearest: local)
            if abs(nearest.minutesSince1970 - local.minutesSince1970) <= 60 { return nearest }
            // The unknown zone can be ahead of the series' zone or behind it.
            let candidates = [nearest, nearest.adding(days: nearest < local ? 1 : -1)].filter(series.contains)
            return candidates.count == 1 ? candidates[0] : nil
        }
    }

    /// Formats the time in a meeting's zone if it can be converted exactly, and otherwise in its own.
    func text(in zone: NamedTimeZone) -> String {
        switch self {
        case .instant(let instant): MeetingMessage.text(instant, in: zone)
        case .day(let date): "\(date)"
        case .wallClock(let local, let name, _):
            local.description.replacing("T", with: " ") + (name.map { " (\($0))" } ?? "")
        }
    }
}
