internal import APIPlatform
internal import DomainBackup
internal import KVStore

/// The findings of `galactl doctor`. Those about backups are warnings, because the cluster itself works: its repairs
/// wait for `doctor` to pass.
extension BackupMonitor.Reading {
    /// One nightly backup may fail.
    private static let maxAgeHours: Int64 = 48
    private static let maxLagMinutes: Int64 = 5

    var checks: [SetupCheck] { [backupCheck] + [lagCheck, verificationCheck].compactMap { $0 } }

    private var backupCheck: SetupCheck {
        let remedy = "run galactl backup create, and check gala-backup-follow.service or gala-backup.timer"
        guard let latest else { return SetupCheck("backup", .warning, "there is no backup: \(remedy)") }
        let time = latest.timestamp.instant
        if now.instant.duration(since: time) > .seconds(Self.maxAgeHours * 3_600) {
            let detail = "the latest backup is of \(time), more than \(Self.maxAgeHours) hours ago: \(remedy)"
            return SetupCheck("backup", .warning, detail)
        }
        guard latest.isOnDataDisk else { return SetupCheck("backup", .ok, "the latest backup is of \(time)") }
        let detail = "the latest backup, of \(time), is on the same disk as a node's data: choose another destination"
        return SetupCheck("backup", .warning, detail)
    }

    private var lagCheck: SetupCheck? {
        guard let follower, let lag else { return nil }
        let state =
            follower.restorable == .zero
            ? "history \(follower.history) has no complete full backup yet"
            : "history \(follower.history) can be restored up to \(follower.restorable.instant)"
        guard lag > .seconds(Self.maxLagMinutes * 60) else { return SetupCheck("continuous-backup", .ok, state) }
        let remedy = "read journalctl -u gala-backup-follow, or run galactl backup unfollow if it is off for good"
        let detail = "\(state), and is \(lag.components.seconds / 60) minutes behind: \(remedy)"
        return SetupCheck("continuous-backup", .warning, detail)
    }

    private var verificationCheck: SetupCheck? {
        failure.map {
            let finding = "\($0.breaches) rules were broken as of \($0.timestamp.instant)"
            return SetupCheck("verification", .failed, "\(finding): run galactl verify --last-passing")
        }
    }
}
