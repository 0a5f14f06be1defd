import API
import Domain
import FoundationEssentials

/// The machine's tzdata. A node reads it once, so that its rules do not change during a request.
enum SystemTimeZones {
    private static let folder = ProcessInfo.processInfo.environment["TZDIR"] ?? "/usr/share/zoneinfo"

    static func install() { read()?.installIfNewer() }

    private static func read() -> ZoneDatabase? {
        ZoneDatabase { (try? Data(contentsOf: URL(filePath: "\(folder)/\($0)"))).map { [UInt8]($0) } }
    }

    /// `galactl doctor` compares the text before the first comma between nodes.
    static var check: SetupCheck {
        let current = ZoneDatabase.current
        let version = current?.version ?? ZoneDatabase.builtInVersion
        let used = "tzdata \(version), " + (current == nil ? "built in" : "from \(folder)")
        if let name = current?.malformed.first {
            return SetupCheck("time-zones", .warning, "\(used); \(name) is malformed: reinstall tzdata and restart")
        }
        if let newer = read()?.version, newer > version {
            return SetupCheck("time-zones", .warning, "\(used); restart the node to use \(newer)")
        }
        return SetupCheck("time-zones", .ok, used)
    }
}
