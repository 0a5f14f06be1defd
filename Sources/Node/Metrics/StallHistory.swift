import KVStore

/// The times at which a node could not keep up, since its start and in the last two minutes.
package struct StallReport: Hashable, Sendable {
    /// The sum of the loop's pauses of at least 100 ms.
    package internal(set) var pausedTime = Duration.zero
    package internal(set) var longestPause = Duration.zero
    /// How long committed entries have waited for the engine to accept writes.
    package internal(set) var writeStallTime = Duration.zero
    /// How long syncs and reads have been waiting for the disk, beyond the first 100 ms of each.
    package internal(set) var slowDiskTime = Duration.zero
    package internal(set) var lostQuorums = 0
    package internal(set) var longestRecentPause = Duration.zero
    /// The causes of the recent stalls if those have lasted, and otherwise empty.
    package internal(set) var lastingCauses: [Cause] = []

    package enum Cause: CaseIterable, Sendable {
        case loopPauses
        case writeStalls
        case slowDisk
        case lostQuorums
    }
}

/// Tells lasting stalls from single ones. Times are nanoseconds of the monotonic clock.
///
/// An interval of ten seconds is *stalled* if the loop, the writes or the disk stood still for a tenth of it, or if a
/// leader lost its quorum in it. Stalls are *lasting* while half of the last twelve intervals are stalled.
struct StallHistory {
    private struct Interval {
        var number: UInt64 = 0
        var longestPause: UInt64 = 0
        var paused: UInt64 = 0
        var writesStalled: UInt64 = 0
        var diskStalled: UInt64 = 0
        var hasLostQuorum = false

        func isStalled(by cause: StallReport.Cause) -> Bool {
            switch cause {
            case .loopPauses: paused >= StallHistory.intervalNanoseconds / 10
            case .writeStalls: writesStalled >= StallHistory.intervalNanoseconds / 10
            case .slowDisk: diskStalled >= StallHistory.intervalNanoseconds / 10
            case .lostQuorums: hasLostQuorum
            }
        }
    }

    private static let intervalNanoseconds: UInt64 = 10_000_000_000
    private static let intervalCount: UInt64 = 12
    /// A loop with shorter pauses is merely busy.
    private static let minStallNanoseconds: UInt64 = 100_000_000

    private let start: UInt64
    private var totals = StallReport()
    /// A ring, indexed by the interval's number.
    private var intervals = [Interval](repeating: Interval(), count: Int(intervalCount))
    /// Pauses overlap if a timer becomes due during a long round.
    private var countedThrough: UInt64 = 0

    /// - Parameter start: Earlier time is ignored.
    init(start: UInt64 = 0) { self.start = start }

    mutating func notePause(from begin: UInt64, to end: UInt64) {
        let begin = max(begin, start)
        guard end > begin else { return }
        let length = end - begin
        totals.longestPause = max(totals.longestPause, .nanoseconds(length))
        update(at: end) { $0.longestPause = max($0.longestPause, length) }
        guard length >= Self.minStallNanoseconds else { return }
        var position = max(begin, countedThrough)
        while position < end {
            let part = min(end - position, Self.intervalNanoseconds - position % Self.intervalNanoseconds)
            totals.pausedTime += .nanoseconds(part)
            update(at: position) { $0.paused += part }
            position += part
        }
        countedThrough = position
    }

    /// - Parameter total: The length of all write stalls so far.
    mutating func noteWriteStalls(total: Duration, at now: UInt64) {
        let added = total - totals.writeStallTime
        guard added > .zero else { return }
        totals.writeStallTime = total
        update(at: now) { $0.writesStalled += UInt64(added.nanoseconds) }
    }

    /// - Parameter total: The time for which the disk has been slow so far.
    mutating func noteSlowDisk(total: Duration, at now: UInt64) {
        let added = total - totals.slowDiskTime
        guard added > .zero else { return }
        totals.slowDiskTime = total
        update(at: now) { $0.diskStalled += UInt64(added.nanoseconds) }
    }

    mutating func noteLostQuorum(at now: UInt64) {
        totals.lostQuorums += 1
        update(at: now) { $0.hasLostQuorum = true }
    }

    func report(at now: UInt64) -> StallReport {
        let recent = intervals.filter { $0.number + Self.intervalCount > now / Self.intervalNanoseconds }
        let causes = StallReport.Cause.allCases
        let stalled = recent.filter { causes.contains(where: $0.isStalled) }
        var report = totals
        report.longestRecentPause = .nanoseconds(recent.map(\.longestPause).max() ?? 0)
        if stalled.count >= Self.intervalCount / 2 {
            report.lastingCauses = causes.filter { cause in stalled.contains { $0.isStalled(by: cause) } }
        }
        return report
    }

    private mutating func update(at time: UInt64, _ change: (inout Interval) -> Void) {
        let number = time / Self.intervalNanoseconds
        let index = Int(number % Self.intervalCount)
        if intervals[index].number < number { intervals[index] = Interval(number: number) }
        if intervals[index].number == number { change(&intervals[index]) }
    }
}
