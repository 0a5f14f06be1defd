import Domain
import KVStore
import TestAssertions
import Testing

@testable import APISharedServices
@testable import APISiteServices
@testable import APIStore

@Suite struct ClockRouteTests {
    private static let day: Int64 = 86_400_000

    /// At noon on 15 January 2027, in cluster time.
    private func check(_ skews: [Int64], isLate: Bool = false) -> SetupCheck {
        let clocks = skews.enumerated().map { ClockReport.Clock(node: UInt64($0 + 1), skew: $1) }
        let time = Timestamp(milliseconds: 1_800_014_400_000)
        return ClockRoutes.check(ClockReport(time: time, clocks: clocks, maxStep: Self.day, nodes: 3, isLate: isLate))
    }

    @Test func doctorFailsUntilAJumpIsConfirmed() {
        let found = check([7 * Self.day, 7 * Self.day, 0])
        expectEqual(found.status, .failed)
        expectContains(found.detail, "cluster time is at 2027-01-15")
        expectSuffix(found.detail, "galactl clock confirm 2027-01-22")
        expectContains(found.detail, "timers and expiry do not follow")
        expectContains(check([7 * Self.day, 7 * Self.day, 0], isLate: true).detail, "no payment starts")
    }

    @Test func doctorWarnsOfOtherSkew() {
        expectEqual(check([-3_000, 100, 20_000]).status, .ok)
        expectContains(check([0, -600_000, 0]).detail, "node 2 is 10 min behind")
        expectPrefix(check([3_600_000, 3_600_000, 3_600_000]).detail, "cluster time is 60 min behind")
        let ahead = check([-700 * Self.day, -700 * Self.day, -700 * Self.day])
        expectEqual(ahead.status, .warning)
        expectContains(ahead.detail, "cannot go back")
    }

    @Test func aSkewThatPassesWithinAnHourIsNoIncident() {
        expectNil(CheckCatalog.rule(for: check([-60_000, -60_000, -60_000])))
        expectEqual(CheckCatalog.rule(for: check([-600_000, -600_000, -600_000]))?.name, "clock")
    }

    @Test func onlyAClockThatTheOthersContradictIsCorrected() {
        let hour: Int64 = 3_600_000
        let cases: [([Int64], Int64)] = [
            ([hour, 0, 0], hour), ([-hour, 10], -hour), ([900, 0, 0], 0), ([hour], 0), ([hour, hour, hour], 0),
        ]
        for (skews, error) in cases {
            let clocks = skews.enumerated().map { ClockReport.Clock(node: UInt64($0 + 1), skew: $1) }
            let report = ClockReport(time: .zero, clocks: clocks, maxStep: Self.day, nodes: 3, isLate: false)
            expectEqual(report.error(of: 1), error, "\(skews)")
        }
    }

    @Test func aDateHoldsInEveryTimeZone() throws {
        let span = ClockRoutes.span(of: try require(CalendarDate("2027-01-15")))
        let noon: UInt64 = 1_800_014_400_000
        let hour: UInt64 = 3_600_000
        expectEqual(span.lowerBound, noon - 26 * hour)
        expectEqual(span.upperBound, noon + 24 * hour)
        expectEqual(ClockRoutes.span(of: try require(CalendarDate("0001-01-01"))), 0...0)
    }
}
