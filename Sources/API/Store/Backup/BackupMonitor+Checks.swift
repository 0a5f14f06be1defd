import APISharedServices
import DomainBackup
import KVStore

/// The findings of `galactl doctor` about backups and the latest verification. A problem with a backup is only a
/// warning, because the cluster itself works and an operator who repairs it waits for `doctor` to pass.
extension BackupMonitor.Reading {
    private static let backupRemedy =
        "run galactl backup create, and check gala-backup-follow.service or gala-backup.timer"
    private static let readLog = "read journalctl -u gala-backup-follow"
    private static let fullBackup = PeriodicWork("backup", "a full backup", limit: .days(2), remedy: backupRemedy)

    /// - Parameter isLive: Whether the site takes real money. A trial may do without a safe backup.
    func checks(isLive: Bool) -> [SetupCheck] {
        let checks = [backupCheck(isLive: isLive)] + destinations.map { check(of: $0) }
        return checks + overdueChecks + [verificationCheck].compactMap { $0 }
    }

    /// A continuous backup chooses its own time between full backups, and its own check reports one that fails.
    private func backupCheck(isLive: Bool) -> SetupCheck {
        if let time = (latest?.timestamp ?? origin)?.instant,
            let overdue = Self.fullBackup.warning(lastSuccess: time, at: now.instant)
        {
            return overdue.tolerated(if: !destinations.isEmpty)
        }
        guard let latest else {
            return SetupCheck("backup", .warning, "there is no backup: \(Self.backupRemedy)")
                .tolerated(if: !isLive || origin != nil || !destinations.isEmpty)
        }
        let time = latest.timestamp.instant
        guard latest.isOnDataDisk else { return SetupCheck("backup", .ok, "the latest backup is of \(time)") }
        let detail = "the latest backup, of \(time), is on the same disk as a node's data: choose another destination"
        return SetupCheck("backup", .warning, detail).tolerated(if: !isLive || destinations.count > 1)
    }

    private func check(of destination: BackupDestination) -> SetupCheck {
        let record = destination.record
        let health = destination.health(at: now)
        let works = health.state == .verified && record.error == nil
        var check = SetupCheck("continuous-backup", works ? .ok : .warning, health.detail)
        if health.isUnderWay {
            let name = "the read-back of \(record.name)"
            let readBack = PeriodicWork("continuous-backup", name, limit: .days(2), remedy: Self.readLog)
            check = warning(about: readBack, lastSuccess: record.lastReadBack) ?? check.tolerated()
        }
        return check.about("destination \(record.id)")
    }

    /// The checks that a continuous backup runs. One that is out of order has a warning of its own.
    private var overdueChecks: [SetupCheck] {
        let running = destinations.filter { $0.health(at: now).state == .verified }.map(\.record)
        let drills = running.compactMap { record -> SetupCheck? in
            let name = "the drill of \(record.name)"
            let drill = PeriodicWork("monthly-drill", name, limit: CheckSchedule.drillLimit, remedy: Self.readLog)
            return warning(about: drill, lastSuccess: record.lastDrill)?.about("destination \(record.id)")
        }
        let limit = CheckSchedule.verificationLimit
        let verification = PeriodicWork("daily-verification", "galactl verify", limit: limit, remedy: Self.readLog)
        let last = running.compactMap(\.lastVerification).max()
        return drills + [warning(about: verification, lastSuccess: last)].compactMap { $0 }
    }

    private func warning(about work: PeriodicWork, lastSuccess: Timestamp?) -> SetupCheck? {
        lastSuccess.flatMap { work.warning(lastSuccess: $0.instant, at: now.instant) }
    }

    private var verificationCheck: SetupCheck? {
        failure.map {
            let finding = "\($0.breaches) rules were broken as of \($0.timestamp.instant)"
            return SetupCheck("verification", .failed, "\(finding): run galactl verify --last-passing")
        }
    }
}
