import Domain
import Foundation
import TestAssertions
import Testing

/// Compares random rules with what python-dateutil made of them. `Tests/EndToEnd/Calendar/random_rules.py` writes the
/// cases, and `RECURRENCE_CASES` names another file of them.
@Suite struct DateutilComparisonTests {
    private static let maxOccurrences = 40

    private static var file: URL {
        let tests = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../..")
        return ProcessInfo.processInfo.environment["RECURRENCE_CASES"].map { URL(filePath: $0) }
            ?? tests.appending(path: "EndToEnd/Calendar/random_rules.txt")
    }

    @Test func randomRulesHaveTheSameOccurrences() throws {
        let lines = try String(contentsOf: Self.file, encoding: .utf8).split(separator: "\n").dropFirst()
        expectComparison(lines.count, >=, 1_000)
        for line in lines {
            let fields = line.split(separator: " ").map(String.init)
            let start = try require(LocalDateTime(fields[0]))
            let zone = try require(NamedTimeZone(fields[1]))
            let rule = try RecurrenceRule(parsing: fields[2])
            try expectEqual(RecurrenceRule(parsing: rule.description), rule, "\(line)")
            let series = try require(try? OccurrenceSeries(start: start, zone: zone, rule: rule), "\(line)")
            let found = Array(series.occurrences().prefix(Self.maxOccurrences))
            let digest = found.reduce(0) { ($0 * 1_000_003 + $1.instant.milliseconds / 1_000) % 4_294_967_291 }
            let last = series.last?.local.date.description ?? "endless"
            expectEqual(["\(found.count)", "\(digest)", last], Array(fields[3...]), "\(line)")

            guard found.count > 1 else { continue }
            let earlier = found[found.count / 2 - 1]
            let later = found[found.count / 2]
            expectEqual(series.first(after: earlier.instant), later, "\(line)")
            expectEqual(series.last(before: later.instant), earlier, "\(line)")
            let nextDay = earlier.local.adding(days: 1)
            expect(series.contains(later.local), "\(line)")
            expectEqual(series.contains(nextDay), nextDay == later.local, "\(line)")
        }
    }
}
