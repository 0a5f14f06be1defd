import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainCore

@Suite struct BackgroundPacerTests {
    private let time = VirtualTime()

    /// Runs workers for 30 seconds, and returns the second at which each step of 10 ms has ended.
    ///
    /// - Parameter slow: The seconds in which the store takes 50 ms to respond.
    private func steps(
        workers: Int,
        slow: Range<Double>,
        requestsPerSecond: Double = 1_000,
        slowShare: Double = 1
    ) throws -> [[Double]] {
        let now = { @Sendable in time.elapsed / .seconds(1) }
        let pacer = time.pacer(requestsPerSecond: requestsPerSecond, slowShare: slowShare) {
            if slow.contains(now()) { try await time.sleep(.milliseconds(50)) }
        }
        return try time.run(within: .seconds(60)) {
            try await withThrowingTaskGroup(of: [Double].self) { group in
                for _ in 0..<workers {
                    group.addTask {
                        var ends: [Double] = []
                        while now() < 30 {
                            await pacer.pause()
                            try await time.sleep(.milliseconds(10))
                            ends.append(now())
                        }
                        return ends
                    }
                }
                var all: [[Double]] = []
                for try await ends in group { all.append(ends) }
                return all
            }
        }
    }

    @Test func workSlowsWhileRequestsQueueAndThenRecovers() throws {
        let ends = try steps(workers: 4, slow: 1..<15).joined()
        let counts = [0.0..<1, 5..<15, 25..<26].map { period in ends.count { period.contains($0) } }
        expectComparison(counts[0], >, 350)
        expectComparison(counts[2], >, 350)
        expect((35...45).contains(counts[1]), "\(counts[1])")
    }

    @Test func noWorkerStarvesUnderLastingLoad() throws {
        for ends in try steps(workers: 50, slow: 1..<40) {
            let longest = zip(ends, ends.dropFirst()).map { $1 - $0 }.max()
            expect((1.9...2.2).contains(try require(longest)))
        }
    }

    @Test func workIsNotSlowedWithoutRequests() throws {
        try expectComparison(steps(workers: 1, slow: 1..<40, requestsPerSecond: 5)[0].count, >, 2_800)
    }

    @Test func aBusyStoreDoesNotSlowWorkWhileRequestsAreServedInTime() throws {
        try expectComparison(steps(workers: 1, slow: 1..<40, slowShare: 0)[0].count, >, 2_800)
    }

    @Test func aNodeWithoutRequestsYieldsWhileThoseOfAnotherQueue() throws {
        let notice = OverloadNotice(Database(time.model))
        let front = time.pacer(notice: notice) {
            if time.elapsed < .seconds(10) { throw TransactionError.overloaded }
        }
        let back = time.pacer(requestsPerSecond: 0, notice: notice) {}
        let pauses = try time.run(within: .seconds(30)) {
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { await front.run() }
                defer { group.cancelAll() }
                var pauses: [Duration] = []
                for end in [8, 18] {
                    while time.elapsed < .seconds(end) {
                        await back.pause()
                        try await time.sleep(.milliseconds(10))
                    }
                    pauses.append(await back.pause())
                }
                return pauses
            }
        }
        expectComparison(pauses[0], >=, .milliseconds(100))
        expectEqual(pauses[1], .zero)
    }

    @Test func aSlowNetworkIsNotMistakenForLoad() throws {
        // A fifth of the time goes to probes.
        try expectComparison(steps(workers: 1, slow: 0..<40)[0].count, >, 2_200)
    }

    @Test(arguments: [false, true]) func onlyYieldingCallsAreSlowedAndAllOfThemRun(yields: Bool) throws {
        let called = NIOLockedValueBox<Set<UInt64>>([])
        let handler = JobHandler.call(JobTests.ExternalCall.self, limit: 8) { job, _ in
            try await time.sleep(.milliseconds(100))
            called.withLockedValue { _ = $0.insert(job.subject) }
            return .done
        } conclude: { _, _, _, _ in
            .over
        }
        var services = Services(database: Database(time.model), ids: CountingIDs())
        services.pacer = time.pacer { throw TransactionError.overloaded }
        let handlers = JobHandlers([yields ? handler.yieldingToRequests() : handler])
        let workers = JobWorkers(services, handlers, .init { try await time.sleep($0) })
        let elapsed = try time.run(within: .seconds(120)) { [services] in
            _ = try await services.database.transact { txn in
                for number in 1...300 as ClosedRange<UInt64> {
                    try txn.schedule(JobTests.ExternalCall(number), at: Home(UInt8(number % 12)), due: services.now)
                }
            }
            return try await time.running(workers) {
                while called.withLockedValue({ $0.count }) < 300 { try await time.sleep(.milliseconds(100)) }
                return time.elapsed
            }
        }
        expectEqual(elapsed > .seconds(18), yields)
    }
}
