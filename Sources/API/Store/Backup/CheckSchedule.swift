import APISharedServices
import DomainBackup
import KVStore

/// Says when the continuous backup of a destination must verify the cluster, and when it must run a drill.
///
/// The cluster keeps the schedule, so that it outlives restarts of the backup and counts an operator's own runs too.
struct CheckSchedule: Sendable {
    /// The times without a success after which the checks are overdue.
    static let verificationLimit = Duration.days(2)
    static let drillLimit = Duration.days(33)

    private static let verificationInterval = Duration.days(1)
    private static let drillInterval = Duration.days(30)
    /// Each further destination is due this much later, so that drills take turns and one verification serves all.
    private static let stagger = Duration.hours(2)

    let isVerificationDue: Bool
    let isDrillDue: Bool

    /// - Parameter position: The destination's index among all.
    init(_ destination: BackupDestination, position: Int, at now: Timestamp) {
        func hasPassed(_ interval: Duration, since last: Timestamp?) -> Bool {
            guard let last else { return false }
            return now.instant.duration(since: last.instant) >= interval + Self.stagger * position
        }
        let record = destination.record
        let isVerified = destination.health(at: now).state == .verified
        isVerificationDue = hasPassed(Self.verificationInterval, since: record.lastVerification)
        isDrillDue = isVerified && hasPassed(Self.drillInterval, since: record.lastDrill)
    }
}
