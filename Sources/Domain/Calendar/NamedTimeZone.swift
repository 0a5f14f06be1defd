package import DomainCore

/// An IANA time zone, which converts between instants and local times.
package struct NamedTimeZone: Hashable, Sendable, LosslessStringConvertible {
    /// The name as the IANA database spells it.
    package let name: String
    /// Nil for UTC.
    private let entry: ZoneDatabaseEntry?

    package static let utc = NamedTimeZone(name: "UTC", entry: nil)

    private static let namesByLowercase = Dictionary(
        uniqueKeysWithValues: TimeZoneNames.all.map { ($0.lowercased(), $0) }
    )

    private init(name: String, entry: ZoneDatabaseEntry?) {
        self.name = name
        self.entry = entry
    }

    /// Looks up a zone by a name that a user typed, ignoring case and surrounding spaces. A space may stand for `_`.
    package init?(_ name: String) {
        let typed = name.split(whereSeparator: \.isWhitespace).joined(separator: "_")
        guard typed.utf8.allSatisfy({ $0 < 0x80 }), let name = Self.namesByLowercase[typed.lowercased()] else {
            return nil
        }
        guard name != Self.utc.name else {
            self = .utc
            return
        }
        guard let entry = ZoneDatabaseEntry(name) else { return nil }
        self.init(name: name, entry: entry)
    }

    /// The zone of a stored record, or UTC if it has none.
    ///
    /// A record may name a zone that this program has no rules for. It must still be usable, so the zone then keeps its
    /// name and has the offset of UTC.
    package init(storedOrUTC name: String?) {
        guard let name, name != Self.utc.name else {
            self = .utc
            return
        }
        self.init(name: name, entry: ZoneDatabaseEntry(name))
    }

    /// Returns the seconds east of UTC.
    package func offsetSeconds(at instant: Instant) -> Int { offset(Int(instant.milliseconds / 1_000)) }

    /// Returns what the zone's clocks show at an instant, truncated to the minute.
    package func localTime(at instant: Instant) -> LocalDateTime {
        let seconds = Int(instant.milliseconds / 1_000)
        return LocalDateTime(minutesSince1970: (seconds + offset(seconds)).flooredQuotient(60))
    }

    package func date(at instant: Instant) -> CalendarDate { localTime(at: instant).date }

    /// Returns the instant of a local time (RFC 5545, section 3.3.5), or the start of 1970 for an earlier one.
    ///
    /// A time that the clock skips uses the offset before the gap, so 02:30 becomes 03:30. A time that occurs twice is
    /// the first of the two.
    package func instant(of local: LocalDateTime) -> Instant {
        let wall = local.minutesSince1970 * 60
        // No zone changes its offset twice within two days, so one of these two applies.
        let before = offset(wall - .secondsPerDay)
        let after = offset(wall + .secondsPerDay)
        let isAfter = before != after && offset(wall - before) != before && offset(wall - after) == after
        return Instant(milliseconds: UInt64(max(0, wall - (isAfter ? after : before))) * 1_000)
    }

    /// Returns the first instant of a day, which is later than midnight if the clock skips midnight.
    package func startOfDay(_ date: CalendarDate) -> Instant { instant(of: LocalDateTime(date)) }

    func offset(_ secondsSince1970: Int) -> Int { entry?.offsetSeconds(at: secondsSince1970) ?? 0 }

    package var description: String { name }

    package static func == (a: NamedTimeZone, b: NamedTimeZone) -> Bool { a.name == b.name }

    package func hash(into hasher: inout Hasher) { hasher.combine(name) }
}
