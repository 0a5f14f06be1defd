import DomainCore
import Foundation
import TestAssertions
import Testing

@testable import DomainCalendar

@Suite struct ZoneFileTests {
    private static let folder = ProcessInfo.processInfo.environment["TZDIR"] ?? "/usr/share/zoneinfo"

    /// Prints each zone's name, then times and offsets: one every 20 days, and the two seconds around each change.
    private static let reference = """
        import datetime, os, sys, zoneinfo
        for name in sys.argv[2:]:
            if not os.path.exists(path := f"{sys.argv[1]}/{name}"): continue
            with open(path, "rb") as file: zone = zoneinfo.ZoneInfo.from_file(file)
            offset = lambda time: int(datetime.datetime.fromtimestamp(time, zone).utcoffset().total_seconds())
            times, step = [], 20 * 86400
            for low in range(0, 75 * 365 * 86400, step):
                high, before = low + step, offset(low)
                if before != offset(high):
                    while high - low > 1:
                        middle = (low + high) // 2
                        low, high = (middle, high) if offset(middle) == before else (low, middle)
                    times.append(high)
                times.append(low)
            print(name, *(f"{time} {offset(time)}" for time in times))
        """

    private static func read(_ name: String) -> [UInt8]? {
        FileManager.default.contents(atPath: "\(folder)/\(name)").map { [UInt8]($0) }
    }

    @Test func everyZoneEqualsPythonsZoneinfoOnTheSameFiles() throws {
        let database = try require(ZoneDatabase(read: Self.read))
        expectEqual(database.malformed, [])
        let python = Process()
        let pipe = Pipe()
        python.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        python.arguments = ["python3", "-c", Self.reference, Self.folder] + TimeZoneNames.all
        python.standardOutput = pipe
        try python.run()
        let lines = [UInt8](pipe.fileHandleForReading.readDataToEndOfFile()).split(separator: 10)
        expectComparison(lines.count, >, 400)
        for line in lines {
            let words = line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
            let zone = try require(database.zones[words[0]])
            let wrong = stride(from: 1, to: words.count, by: 2).first {
                Int(words[$0]).map(zone.offsetSeconds) != Int(words[$0 + 1])
            }
            expectNil(wrong.map { words[$0] }, "\(words[0])")
        }
    }

    @Test func anAliasWithoutAFileUsesItsTarget() throws {
        let database = try require(ZoneDatabase { $0.hasPrefix("US/") ? nil : Self.read($0) })
        expectEqual(database.zones["US/Hawaii"]?.offsetSeconds(at: 1_800_000_000), -36_000)
    }

    @Test func aTruncatedFileIsReported() throws {
        let file = try require(Self.read("Europe/Berlin"))
        expectAll(file.indices) { ZoneFile(Array(file[..<$0])) == nil }
        expectEqual(
            ZoneDatabase { $0 == "Europe/Berlin" ? file.dropLast() : Self.read($0) }?.malformed,
            ["Europe/Berlin"]
        )
    }

    @Test func anOlderReleaseIsNotInstalled() throws {
        try require(ZoneDatabase { $0 == "tzdata.zi" ? Array("# version 2019c\n".utf8) : nil }).installIfNewer()
        expectNil(ZoneDatabase.current)
    }

    /// No current zone counts the days of the year.
    @Test func julianDaysSkipTheLeapDay() throws {
        let leapDayNoon = try require(CalendarDate("2028-02-29")).daysSince1970 * 86_400 + 43_200
        expectEqual(POSIXZoneRule(ArraySlice("AAA0BBB,J60,J300".utf8))?.offsetSeconds(at: leapDayNoon), 0)
        expectEqual(POSIXZoneRule(ArraySlice("AAA0BBB,59,300".utf8))?.offsetSeconds(at: leapDayNoon), 3_600)
        let permanent = try require(POSIXZoneRule(ArraySlice("EST5EDT,0/0,J365/25".utf8)))
        expectAll(0..<9_000) { permanent.offsetSeconds(at: leapDayNoon + $0 * 3_600) == -14_400 }
    }
}
