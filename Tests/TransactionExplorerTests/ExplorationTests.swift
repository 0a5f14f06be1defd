import TestAssertions
import Testing

@testable import TransactionExplorer

@Suite struct ExplorationTests {
    /// Small enough for every run; the command visits all of each world.
    private static let budget = 1_500

    @Test(arguments: TransactionExplorer.entries.map(\.name))
    func theFirstStatesOfEveryWorldHaveNoViolation(name: String) throws {
        let report = try require(TransactionExplorer.explore(name, limit: Self.budget))
        expectNil(report.violation, "\(report.path.joined(separator: "\n"))")
        expectComparison(report.states, >, 10)
        expectComparison(report.ends, >, 0)
    }

    @Test func anExplorationAlwaysVisitsTheSameNumberOfStates() throws {
        let first = try require(TransactionExplorer.explore("write-skew", limit: Self.budget))
        let second = try require(TransactionExplorer.explore("write-skew", limit: Self.budget))
        expectEqual(first.states, second.states)
        expectEqual(first.transitions, second.transitions)
        expectEqual(first.depth, second.depth)
    }

    @Test func theStateLimitIsEnforcedAndReported() throws {
        let report = try require(TransactionExplorer.explore("two-writers", limit: 100))
        expectEqual(report.states, 100)
        expect(!report.isComplete)
    }

    @Test func anUnlistedNameHasNoWorld() { expectNil(TransactionExplorer.explore("nowhere")) }

    // MARK: The explorer itself

    /// Two counters that are each raised to three, and must not be two at once if that is forbidden.
    private struct Counters: ExplorableWorld {
        enum Choice: Hashable, CustomStringConvertible {
            case left
            case right
            var description: String { self == .left ? "left" : "right" }
        }

        var left = 0
        var right = 0
        var forbidden: Int?

        var choices: [Choice] { (left < 3 ? [.left] : []) + (right < 3 ? [.right] : []) }
        mutating func take(_ choice: Choice) { if choice == .left { left += 1 } else { right += 1 } }
        var fingerprint: Int { left * 10 + right }
        var violation: String? { left == forbidden && right == forbidden ? "both are \(left)" : nil }
        var isQuiet: Bool { choices.isEmpty }
        func violationAtTheEnd() -> String? { left + right == 6 ? nil : "it ends too soon" }
    }

    @Test func everyStateIsVisitedOnceWhicheverPathReachesIt() {
        let exploration = Exploration(of: Counters(), limit: .max)
        expectEqual(exploration.states, 16)
        expectEqual(exploration.transitions, 24)
        expectEqual(exploration.ends, 1)
        expect(exploration.isComplete)
        expectNil(exploration.violation)
    }

    @Test func aViolationIsReportedWithAPathToIt() throws {
        let violation = try require(Exploration(of: Counters(forbidden: 2), limit: .max).violation)
        var world = Counters(forbidden: 2)
        for choice in violation.path { world.take(choice) }
        expectEqual(world.violation, violation.rule)
    }
}
