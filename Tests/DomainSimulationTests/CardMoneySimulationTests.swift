import DomainSimulation
import Glibc
import Simulation
import TestTier
import Testing

/// The even seeds of `galasim run --workload payments`.
@Suite("Card money in simulated clusters")
struct CardMoneySimulationTests {
    /// `GALA_TEST_SEEDS=20,22` runs other seeds, without an optimized build.
    private static let seeds =
        getenv("GALA_TEST_SEEDS").map { String(cString: $0).split(separator: ",").compactMap { UInt64($0) } }
        ?? TestTier.choose(short: [2, 4, 6, 8], long: [2, 4, 6, 8, 10, 12, 14, 16])

    private static func simulate(_ seed: UInt64, seconds: Int = 8, timelineLength: Int? = nil) -> SimulationRun {
        SimulationRun(seed: seed, faultSeconds: seconds, timelineLength: timelineLength) { CardMoneyWorkload(seed: $0) }
    }

    @Test("The ledger agrees with the gateway, and nobody is repaid twice", arguments: seeds)
    func invariantsHold(seed: UInt64) {
        guard let violation = Self.simulate(seed).violation else { return }
        Issue.record("seed \(seed): \(violation); again: galasim run --workload payments --seconds 8 --seed \(seed)")
    }

    /// A second dispute is booked before the return of the first.
    @Test(arguments: [98, 154] as [UInt64]) func disputesOfOnePaymentAreBookedOutOfOrder(seed: UInt64) {
        #expect(Self.simulate(seed, seconds: 10).violation == nil)
    }

    @Test("The same seed produces the same trace")
    func isDeterministic() {
        #expect(
            Self.simulate(102, seconds: 2).traceHash == Self.simulate(102, seconds: 2, timelineLength: 100).traceHash
        )
    }

    @Test("Every operation is covered")
    func coverage() {
        let names = [
            "checkout payments", "abandoned sessions", "dashboard refunds", "partial disputes", "partial returns",
            "converted transactions", "expired keys", "times that callbacks were lost", "foreign charges",
            "reconciliations", "payouts paid", "events cancelled", "write-offs", "debts", "withheld refunds",
            "reclaimed refunds", "two-part charges with deducted fees", "two-part charges with one dispute",
            "two-part charges with one dashboard refund", "converted fees", "returned fees", "paused accounts",
            "restricted keys", "unfunded refunds", "funds added", "stored server errors",
            "requests for a recurring gift", "turns taken", "turns given up", "gifts in slices",
        ]
        var coverage = SimulationCoverage()
        func has(_ name: String) -> Bool { coverage.figures.contains { $0.name == name && $0.count > 0 } }
        for number: UInt64 in 101...200 where !names.allSatisfy(has) {
            coverage.add(Self.simulate(2 * number).coverage)
        }
        for name in names { #expect(has(name), "\(name): none") }
    }
}
