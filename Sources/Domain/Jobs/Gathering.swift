/// Decides how long the jobs of a home wait for each other, if they cost less together.
///
/// Large commits are cheapest, but requests wait while one is planned and applied. So the wait follows the rate of jobs: it is
/// the time in which ``wantedJobs`` arrive. The first job after a quiet time does not wait.
struct Gathering {
    /// How many jobs should share a commit.
    static let wantedJobs = 64
    /// How often the same jobs may wait.
    private static let mostWaits = 2

    /// A second on average. Homes differ in it, so that they do not all commit at the same moment.
    private let longestWait: Duration
    private var waitsLeft = 0
    /// Nil after a quiet time.
    private var lastCommit: Instant?
    /// How long the next wait is.
    private(set) var wait = Duration.zero

    init(at home: Home) { longestWait = .milliseconds(748 + 8 * Int(home.number)) }

    /// Whether so many jobs wait for more. If so, the wait is counted.
    mutating func beginWait(for count: Int) -> Bool {
        guard waitsLeft > 0, 1..<Self.wantedJobs / 2 ~= count else { return false }
        waitsLeft -= 1
        return true
    }

    /// Notes a commit of one or more jobs.
    mutating func committed(_ count: Int, at now: Instant) {
        if let lastCommit {
            let expected = now.duration(since: lastCommit) * Self.wantedJobs / count
            // It grows in steps: a short gap says little about the rate.
            wait = max(longestWait / 16, min(expected, wait * 2, longestWait))
        } else {
            wait = longestWait / 4
        }
        lastCommit = now
        waitsLeft = Self.mostWaits
    }

    /// Notes that no job has arrived for a while.
    mutating func rest() {
        waitsLeft = 0
        lastCommit = nil
    }
}
