/// A node's estimate of cluster time: the last timestamp from the oracle plus the local time elapsed since.
///
/// It is used for deadlines, time-to-live and display. It may lag; correctness does not depend on it. After a long time
/// without an oracle, the next one resumes where the last one stopped. The estimate then steps back to match it, or the
/// intents of a crashed coordinator would outlive it by the length of the outage.
struct ClusterClock {
    private var observed = Timestamp.zero
    private var observedAt = MonotonicTime.zero
    /// The highest timestamp received from the oracle. Unlike the estimate, it is below all timestamps issued from now
    /// on.
    private(set) var greatest = Timestamp.zero
    /// When the last timestamp arrived.
    private(set) var receivedAt = MonotonicTime.zero
    var dateCheck = DateCheck()

    /// The maximum lead of the estimate over the oracle.
    private static let maxLead = Duration.seconds(2)

    /// Whether this incarnation has received a timestamp.
    var isSet: Bool { observed != .zero }

    /// Updates the estimate with a timestamp from the oracle.
    mutating func observe(_ timestamp: Timestamp, at now: MonotonicTime) {
        receivedAt = now
        // A delayed response must not move the clock back.
        let isNewest = timestamp > greatest
        greatest = max(greatest, timestamp)
        let estimate = self.now(now)
        guard timestamp > estimate || (isNewest && timestamp.advanced(by: Self.maxLead) < estimate) else { return }
        observed = timestamp
        observedAt = now
    }

    /// Returns the estimate, or zero if no timestamp has been received.
    func now(_ now: MonotonicTime) -> Timestamp {
        guard isSet, now > observedAt else { return observed }
        return observed.advanced(byMilliseconds: (now.nanoseconds - observedAt.nanoseconds) / 1_000_000)
    }
}
