import DomainCore
package import KVStore

/// The cluster's judgement of one destination. Only a verified one names a time that can be restored.
package struct BackupHealth: Hashable, Sendable {
    package enum State: String, CaseIterable, Sendable {
        /// A running continuous backup has read back everything that a restore needs. A record that was stored below
        /// level 5 has no read-back, and counts as verified while it has a recent restorable checkpoint.
        case verified
        /// The destination is neither late nor damaged, but its continuous backup is silent or failing, or has no
        /// complete or recent read-back. A failed attempt at a further full backup does not count.
        case unverified
        /// The destination is too far behind the cluster.
        case late
        /// The continuous backup has found damage in the destination, and has not replaced it yet.
        case damaged
    }

    package let state: State
    /// A sentence for `galactl doctor`.
    package let detail: String
    /// Whether the destination is unverified only because a full backup or a read-back has yet to finish.
    package fileprivate(set) var isUnderWay = false
}

extension ContinuousBackupRecord {
    static let maxLag = Duration.minutes(10)
    private static let maxLagWithoutReadBack = Duration.minutes(5)
    private static let maxCopyTime = Duration.days(1)
    private static let maxReadBackAge = Duration.days(2)

    private static let readLog = "read journalctl -u gala-backup-follow"
    private static let start = "start gala-backup-follow, or run galactl backup unfollow if it is off for good"

    package var name: String { destination.map { "the backup to \($0)" } ?? "history \(history)" }

    /// - Parameter continues: False if a restore or a recovery has ended the history.
    package func health(at now: Timestamp, continues: Bool) -> BackupHealth {
        func judged(_ state: BackupHealth.State, _ reason: String, _ remedy: String) -> BackupHealth {
            BackupHealth(state: state, detail: "\(name) is \(state.rawValue), because \(reason): \(remedy)")
        }
        func pending(_ reason: String, _ remedy: String) -> BackupHealth {
            var health = judged(.unverified, reason, remedy)
            health.isUnderWay = error == nil
            return health
        }
        func age(_ timestamp: Timestamp) -> Duration { now.instant.duration(since: timestamp.instant) }

        let lag = lag(at: now)
        let silence = age(reported ?? checkpoint)
        let isLive = continues && silence <= .seconds(30 + 2 * Int64(clamping: intervalSeconds ?? 0))
        if let damage {
            let remedy = isLive ? "the follower makes a new full backup; check the destination" : Self.start
            return BackupHealth(state: .damaged, detail: "\(name) is damaged (\(damage)): \(remedy)")
        }
        guard continues else {
            let reason = "no follower has run since the cluster was restored, recovered or copied"
            return judged(lag > Self.maxLag ? .late : .unverified, reason, Self.start)
        }
        guard intervalSeconds != nil else { return healthWithoutReadBack(lag: lag) }

        let failure = error.map { " (\($0))" } ?? ""
        let isCatchingUp = isLive && isCopying && error == nil && lag <= Self.maxCopyTime
        if lag > Self.maxLag, !isCatchingUp {
            let reason = "it is \(lag.components.seconds / 60) minutes behind\(failure)"
            return judged(.late, reason, isLive ? Self.readLog : Self.start)
        }
        guard isLive else {
            return judged(.unverified, "its follower has been silent for \(silence.components.seconds) s", Self.start)
        }
        if let error, verified == nil { return judged(.unverified, "its follower fails (\(error))", Self.readLog) }
        guard restorable != .zero, lag <= Self.maxLag else {
            return pending("it waits for a full backup\(failure)", "run galactl backup status later")
        }
        guard let verified else {
            return pending("its follower has stopped, or has not read it back yet", Self.readLog)
        }
        guard age(verified) <= Self.maxReadBackAge else {
            return judged(.unverified, "it was last read back at \(verified.instant)", Self.readLog)
        }
        let reach = "can be restored up to \(restorable.instant) (timestamp \(restorable.rawValue))"
        let attempt = error.map { "; the follower reports: \($0)" } ?? ""
        let detail = "\(name) was read back at \(verified.instant), and \(reach)\(attempt)"
        return BackupHealth(state: .verified, detail: detail)
    }

    /// A record that was stored below level 5 says only what its continuous backup has written.
    private func healthWithoutReadBack(lag: Duration) -> BackupHealth {
        if lag <= Self.maxLagWithoutReadBack {
            return restorable == .zero
                ? BackupHealth(state: .unverified, detail: "\(name) is unverified: it has no complete full backup yet")
                : BackupHealth(state: .verified, detail: "\(name) can be restored up to \(restorable.instant)")
        }
        let remedy = "\(Self.readLog), or run galactl backup unfollow if it is off for good"
        let detail = "history \(history) is late, and \(lag.components.seconds / 60) minutes behind: \(remedy)"
        return BackupHealth(state: .late, detail: detail)
    }
}
