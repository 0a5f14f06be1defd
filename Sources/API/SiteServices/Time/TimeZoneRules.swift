/// The UTC offsets of an event's time zone, for times that are counted in seconds.
package struct TimeZoneRules: Sendable {
    private let zone: NamedTimeZone

    /// Fails unless a zone has exactly this name. Use it for input.
    package init?(named name: String) {
        guard let zone = NamedTimeZone(name), zone.name == name else { return nil }
        self.zone = zone
    }

    /// The zone of a stored record, or UTC if it has none or this program has no rules for it.
    package init(storedOrUTC name: String?) { zone = NamedTimeZone(storedOrUTC: name) }

    /// Seconds east of UTC at a time given in seconds since 1970.
    package func offsetSeconds(at seconds: Int64) -> Int64 {
        Int64(zone.offsetSeconds(at: Instant(milliseconds: UInt64(max(0, seconds)) * 1_000)))
    }
}
