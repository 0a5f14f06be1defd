import Foundation
import FuzzSupport

@testable import DomainCalendar

/// TZif files.
enum FuzzZones: FuzzTarget {
    static func seeds() throws -> [[UInt8]] {
        try ["Etc/UTC", "Asia/Kolkata", "Antarctica/Troll", "America/Nuuk", "Australia/Lord_Howe"].map {
            try [UInt8](Data(contentsOf: URL(filePath: "/usr/share/zoneinfo/\($0)")))
        }
    }

    static func run(_ bytes: [UInt8]) throws {
        guard let zone = ZoneFile(bytes) else { return }
        for time in [-1 << 40, 0, 1_800_000_000, 4_000_000_000, 1 << 54] {
            try require(abs(zone.offsetSeconds(at: time)) < 26 * 3_600, "an offset is out of range")
        }
    }
}
