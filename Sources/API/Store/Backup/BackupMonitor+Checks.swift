import APISharedServices
import DomainBackup
import KVStore

/// The findings of `galactl doctor` about backups and the latest verification. A problem with a backup is only a
/// warning, because the cluster itself works and an operator who repairs it waits for `doctor` to pass.
extension BackupMonitor.Reading {
    var checks: [SetupCheck] { [backupCheck] + destinationChecks + [verificationCheck].compactMap { $0 } }

    private var backupCheck: SetupCheck {
        let remedy = "run galactl backup create, and check gala-backup-follow.service or gala-backup.timer"
        guard let latest else { return SetupCheck("backup", .warning, "there is no backup: \(remedy)") }
        let time = latest.timestamp.instant
        if now.instant.duration(since: time) > BackupIncidents.maxBackupAge {
            let hours = BackupIncidents.maxBackupAge.components.seconds / 3_600
            let detail = "the latest backup is of \(time), more than \(hours) hours ago: \(remedy)"
            return SetupCheck("backup", .warning, detail)
        }
        guard latest.isOnDataDisk else { return SetupCheck("backup", .ok, "the latest backup is of \(time)") }
        let detail = "the latest backup, of \(time), is on the same disk as a node's data: choose another destination"
        return SetupCheck("backup", .warning, detail)
    }

    private var destinationChecks: [SetupCheck] {
        destinations.map { $0.health(at: now) }.map {
            SetupCheck("continuous-backup", $0.state == .verified ? .ok : .warning, $0.detail)
        }
    }

    private var verificationCheck: SetupCheck? {
        failure.map {
            let finding = "\($0.breaches) rules were broken as of \($0.timestamp.instant)"
            return SetupCheck("verification", .failed, "\(finding): run galactl verify --last-passing")
        }
    }
}
