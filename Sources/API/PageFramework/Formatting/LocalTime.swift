package import APISiteServices

/// Converts between instants and local form values, such as `2027-06-12T19:00`, in an event's time zone.
package enum LocalTime {
    package static func hasZone(_ name: String) -> Bool { TimeZoneRules(named: name) != nil }

    /// Returns the exact name of a zone that was typed in any case, or with spaces for underscores.
    package static func zoneName(_ typed: String) -> String? { NamedTimeZone(typed)?.name }

    /// Parses a local time; returns nil if it is invalid. A time skipped by a daylight saving transition is moved
    /// forward by the gap, and an ambiguous time resolves to its first occurrence.
    static func instant(_ text: String, in zone: String) -> Instant? { occurrences(text, in: zone).first }

    /// Returns the instants that a local time can mean, earliest first.
    package static func occurrences(_ text: String, in zone: String) -> [Instant] {
        // Browsers may omit the seconds.
        let full = text.utf8.count == 16 ? text + ":00" : text
        guard let wallClock = Instant(rfc3339: full.replacing(" ", with: "T") + "Z"),
            let zone = TimeZoneRules(named: zone)
        else { return [] }
        let seconds = Int64(wallClock.milliseconds / 1_000)
        let offset = zone.offsetSeconds(at:)
        // Try the offsets of a day earlier and a day later: near a transition, one of the two applies.
        let candidates = [offset(seconds - .secondsPerDay), offset(seconds + .secondsPerDay)].map { seconds - $0 }
        let found = candidates.filter { $0 + offset($0) == seconds }
        return (found.isEmpty ? [candidates[0]] : found).filter { $0 >= 0 }
            .map { Instant(milliseconds: UInt64($0) * 1_000) }
    }

    /// Formats an instant as a form value.
    package static func text(_ moment: Instant?, in zone: String?) -> String? {
        guard let moment else { return nil }
        let parts = TimeText.parts(moment, in: zone)
        return "\(parts.date)T\(Digits.text(parts.hour, 2)):\(Digits.text(parts.minute, 2))"
    }
}

extension Form {
    /// Reads an optional local time in a time zone.
    ///
    /// - Parameter stored: The value that the field was prefilled with. It is returned if the text is unchanged, because
    ///   the text has no seconds, and is ambiguous in the hour that repeats when daylight saving ends.
    package mutating func time(
        _ name: String,
        _ label: String,
        in zone: String,
        keeping stored: Instant? = nil
    ) -> Instant? {
        guard let text = text(name) else { return nil }
        if text == LocalTime.text(stored, in: zone) { return stored }
        if let found = LocalTime.instant(text, in: zone) { return found }
        refuse(name, label, tr("Please use the format 2027-06-12 19:00."))
        return nil
    }
}

extension Event {
    /// Returns today's date in the time zone of the page's organization, or else in that of the event.
    package func today(_ platform: Platform) -> CalendarDate {
        TimeText.parts(platform.services.now, in: PageScope.current.timeZone ?? details.timeZone).date
    }
}
