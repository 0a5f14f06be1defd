/// Detects poison jobs after a leader change, since the previous leader may have crashed on one of the home's jobs.
///
///     takeover │ pause: 5 s │ caution, up to a minute             │ normal operation
///              │            │ jobs that were due at the takeover  │
///              │            │ are claimed before they run         │
///
/// A node that crashes in this period leaves claims, which identify the batch to the next leader. Its jobs are due
/// again when the claims expire a minute later, by which time the crashed nodes have restarted and there is a quorum.
/// They then run one at a time. ``JobRecord/lostClaims`` counts these claims, and a job becomes a dead letter after
/// the third crash. Call jobs are always claimed.
///
/// Claims are also lost if a node is killed for another reason. A node runs only one last attempt at a time, so that a
/// job is not blamed for another job's crash.
struct Takeover {
    /// How long commit jobs that were due before the takeover wait. A supervisor restarts a crashed process within this
    /// time.
    static let pause = Duration.seconds(5)
    /// How long after the takeover those jobs count as suspects, and are claimed before they run.
    static let caution = Duration.seconds(60)

    /// The time at which the home's jobs were first loaded.
    let at: Instant

    /// Returns whether a job may have caused the leader change.
    func suspects(_ job: StoredJob, _ now: Instant) -> Bool { job.due <= at && now < at.advanced(by: Self.caution) }

    /// Returns whether suspect jobs may run.
    func isPauseOver(_ now: Instant) -> Bool { now >= at.advanced(by: Self.pause) }
}

extension JobRecord {
    /// The number of abandoned claims, assuming that no node is working on the job now.
    var abandonedClaims: UInt64 { lostClaims + (isClaimed ? 1 : 0) }
}
