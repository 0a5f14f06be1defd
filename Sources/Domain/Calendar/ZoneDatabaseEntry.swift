internal import Foundation  // impure: read-only time zone data; neither the clock nor the machine's own zone is used

/// The UTC offsets of one zone. This is the only use of Foundation's `TimeZone`.
struct ZoneDatabaseEntry: Sendable {
    private let zone: TimeZone

    /// Fails if the database does not have the name.
    init?(_ name: String) {
        // The database replaces a stub at startup. Without this reference to it, a static link would omit it.
        precondition(!TimeZone.timeZoneDataVersion.isEmpty, "the time zone database is linked")
        guard let zone = TimeZone(identifier: name) else { return nil }
        self.zone = zone
    }

    /// Returns the seconds east of UTC at a time given in seconds since 1970.
    func offsetSeconds(at seconds: Int) -> Int {
        zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(seconds)))
    }
}
