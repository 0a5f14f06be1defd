/// Decides how long a lane's batchable jobs wait for more to arrive.
///
/// Large commits are cheapest, but requests wait while one is planned and applied. The delay therefore adapts to the
/// job rate: it is the time in which ``targetBatchSize`` arrive. The first job after an idle period does not wait.
struct BatchDelay {
    /// The number of jobs that should share a commit.
    static let targetBatchSize = 64
    /// The maximum number of waits between two commits.
    private static let maxWaits = 2
    /// The time without commits after which a lane counts as idle. It is longer than all waits for one batch.
    fileprivate static let idlePeriod = Duration.seconds(3)

    /// The longest wait, one second on average. It varies by home, so that homes do not all commit at the same time.
    private let maxWait: Duration
    private var waitsLeft = 0
    /// Nil after an idle period.
    private var lastCommit: Instant?
    /// The duration of the next wait.
    private(set) var wait = Duration.zero

    init(at home: Home) { maxWait = .milliseconds(748 + 8 * Int(home.number)) }

    /// Returns whether `count` due jobs should wait for more, and if so counts the wait.
    mutating func beginWait(for count: Int) -> Bool {
        guard waitsLeft > 0, 1..<Self.targetBatchSize / 2 ~= count else { return false }
        waitsLeft -= 1
        return true
    }

    /// Records a commit of one or more jobs.
    mutating func committed(_ count: Int, at now: Instant) {
        if let lastCommit {
            let expected = now.duration(since: lastCommit) * Self.targetBatchSize / count
            // Grow gradually, because one short interval is a poor estimate of the rate.
            wait = max(maxWait / 16, min(expected, wait * 2, maxWait))
        } else {
            wait = maxWait / 4
        }
        lastCommit = now
        waitsLeft = Self.maxWaits
    }

    /// Starts afresh if nothing has been committed for a while.
    mutating func rest(ifIdleAt now: Instant) {
        guard let lastCommit, now.duration(since: lastCommit) > Self.idlePeriod else { return }
        waitsLeft = 0
        self.lastCommit = nil
    }
}

/// Counts the jobs since the last idle period. On a quiet site, no job waits for others.
struct JobStreak {
    /// The number of jobs from which a streak is long. One gift causes fewer jobs than this.
    private static let longCount = 8

    private var count = 0
    private var until = Instant(milliseconds: 0)

    func isLong(at now: Instant) -> Bool { count >= Self.longCount && now < until }

    mutating func add(_ jobs: Int, at now: Instant) {
        count = (now < until ? count : 0) + jobs
        until = now.advanced(by: BatchDelay.idlePeriod)
    }
}
