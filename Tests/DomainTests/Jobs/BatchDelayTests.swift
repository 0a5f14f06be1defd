import Domain
import TestAssertions
import Testing

@testable import DomainCore

/// Jobs wait for each other just long enough to share a commit of moderate size.
@Suite struct BatchDelayTests {
    private let start = Instant(milliseconds: 1_000_000)

    /// Returns the batch size after each of ten delays, and the last delay.
    private func gather(jobsPerSecond: Int) -> (counts: [Int], wait: Duration) {
        var batchDelay = BatchDelay(at: Home(31))
        var now = start
        batchDelay.committed(1, at: now)
        let counts = (0..<10).map { _ in
            let count = max(1, Int(batchDelay.wait * jobsPerSecond / Duration.seconds(1)))
            now = now.advanced(by: batchDelay.wait)
            batchDelay.committed(count, at: now)
            return count
        }
        return (counts, batchDelay.wait)
    }

    @Test(arguments: [80, 200, 900])
    func batchesReachTheTargetSizeAtHighRates(jobsPerSecond: Int) {
        let counts = gather(jobsPerSecond: jobsPerSecond).counts
        expectAll(counts.dropFirst(2)) { abs($0 - BatchDelay.targetBatchSize) <= 2 }
    }

    @Test func fewJobsWaitAboutASecond() {
        expectEqual(gather(jobsPerSecond: 2).wait, .milliseconds(996))
    }

    @Test func aBatchWaitsAtMostTwiceAndNotWhenFull() {
        var batchDelay = BatchDelay(at: Home(0))
        batchDelay.committed(1, at: start)
        let waits = [0, BatchDelay.targetBatchSize, 1, 1, 1].map { batchDelay.beginWait(for: $0) }
        expectEqual(waits, [false, false, true, true, false])
    }

    @Test func theFirstJobAfterIdlingDoesNotWait() {
        var batchDelay = BatchDelay(at: Home(0))
        let atFirst = batchDelay.beginWait(for: 1)
        batchDelay.committed(1, at: start)
        batchDelay.rest(ifIdleAt: start.advanced(by: .seconds(4)))
        let afterRest = batchDelay.beginWait(for: 1)
        expect(!atFirst)
        expect(!afterRest)
    }
}
