import Foundation  // impure: read-only time zone data; neither the clock nor the machine's own zone is used

/// The UTC offsets of one zone. This is the only use of Foundation's `TimeZone`.
enum ZoneDatabaseEntry: Sendable {
    case builtIn(TimeZone)
    case file(ZoneFile)

    static let builtInVersion = TimeZone.timeZoneDataVersion

    /// Fails if neither the installed nor the built-in database has the name.
    init?(_ name: String) {
        // Foundation installs its built-in database at startup. Without this reference, a static link would omit it.
        precondition(!Self.builtInVersion.isEmpty, "the time zone database is linked")
        guard
            let entry = ZoneDatabase.current?.zones[name].map(Self.file) ?? TimeZone(identifier: name).map(Self.builtIn)
        else { return nil }
        self = entry
    }

    /// Returns the seconds east of UTC at a time given in seconds since 1970.
    func offsetSeconds(at seconds: Int) -> Int {
        switch self {
        case .builtIn(let zone): zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(seconds)))
        case .file(let zone): zone.offsetSeconds(at: seconds)
        }
    }
}
