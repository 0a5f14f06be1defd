import Testing

@testable import Domain

/// Jobs wait for each other just long enough to share a commit of moderate size.
@Suite struct GatheringTests {
    private let start = Instant(milliseconds: 1_000_000)

    /// How many jobs there are after each of ten waits, and the last wait.
    private func gather(jobsPerSecond: Int) -> (counts: [Int], wait: Duration) {
        var gathering = Gathering(at: Home(31))
        var now = start
        gathering.committed(1, at: now)
        let counts = (0..<10).map { _ in
            let count = max(1, Int(gathering.wait * jobsPerSecond / Duration.seconds(1)))
            now = now.advanced(by: gathering.wait)
            gathering.committed(count, at: now)
            return count
        }
        return (counts, gathering.wait)
    }

    @Test(arguments: [80, 200, 900])
    func commitsHaveTheWantedSizeAtAnyHighRate(jobsPerSecond: Int) {
        let counts = gather(jobsPerSecond: jobsPerSecond).counts
        #expect(counts.dropFirst(2).allSatisfy { abs($0 - Gathering.wantedJobs) <= 2 })
    }

    @Test func fewJobsWaitAboutASecond() {
        #expect(gather(jobsPerSecond: 2).wait == .milliseconds(996))
    }

    @Test func jobsWaitTwiceAtMostAndNotIfThereAreEnough() {
        var gathering = Gathering(at: Home(0))
        gathering.committed(1, at: start)
        let waits = [0, Gathering.wantedJobs, 1, 1, 1].map { gathering.beginWait(for: $0) }
        #expect(waits == [false, false, true, true, false])
    }

    @Test func theFirstJobAfterAQuietTimeDoesNotWait() {
        var gathering = Gathering(at: Home(0))
        let atFirst = gathering.beginWait(for: 1)
        gathering.committed(1, at: start)
        gathering.rest()
        let afterRest = gathering.beginWait(for: 1)
        #expect(!atFirst && !afterRest)
    }
}
