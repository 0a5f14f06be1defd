/// A node's judgement of whether cluster time is *late*: it has stood still, and the clocks say that this lasted longer
/// than the greatest step that it makes up by itself.
///
///     start, or a long time without an oracle ──▶ unverified ── most clocks agree with cluster time, ──▶ verified
///                                                      │        or a peer has verified it
///                                                      └─ late while the clocks are far ahead
///
/// Cluster time runs with a monotonic clock, so once it was right, it stays right for as long as an oracle runs. If the
/// clocks leave a verified time, they have jumped, and the time is not late. A node that restarts in a running cluster
/// takes over its peers' verification. Nothing is stored, so the verification ends when all nodes are off.
struct DateCheck {
    /// How long the time still counts as late after it has stepped. Work that has read the old time must not commit.
    private static let settlingTime = Duration.seconds(3)

    private(set) var isVerified = false
    private var areClocksAhead = false
    private var settledAt = MonotonicTime.zero

    func isLate(at now: MonotonicTime) -> Bool { areClocksAhead || now < settledAt }

    /// Handles a new timestamp on a node that has not verified the time.
    mutating func update(_ report: ClockReport, hasVerifiedPeer: Bool, at now: MonotonicTime) {
        if areClocksAhead { settledAt = now + Self.settlingTime }
        let agreeing = report.clocks.count { $0.skew.magnitude <= report.maxStep }
        isVerified = hasVerifiedPeer || agreeing > report.nodes / 2
        // Until a majority has reported, any clock may turn out to be the median.
        let skew = report.hasMajority ? report.medianSkew : report.clocks.map(\.skew).max() ?? 0
        areClocksAhead = !isVerified && skew > report.maxStep
    }

    /// Handles the end of a long time without an oracle, during which cluster time may have stood still.
    mutating func revokeVerification() { isVerified = false }
}
