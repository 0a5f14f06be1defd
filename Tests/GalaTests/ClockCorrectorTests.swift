import TestAssertions
import Testing

@testable import GalaServer

@Suite struct ClockCorrectorTests {
    private static let hour: Int64 = 3_600_000

    private func corrections(for errors: [Int64]) -> [Int64] {
        var filter = ClockCorrector.ErrorFilter()
        return errors.map { filter.confirmed($0) }
    }

    @Test func aJumpOfAllClocksIsNotCorrected() {
        expectEqual(corrections(for: [0, Self.hour, 0, 0]), [0, 0, 0, 0])
    }

    @Test func aLastingErrorIsCorrectedUntilItEnds() {
        expectEqual(corrections(for: [0, Self.hour, Self.hour, 0]), [0, 0, Self.hour, 0])
        expectEqual(corrections(for: [-Self.hour, -Self.hour]), [-Self.hour, -Self.hour])
    }
}
