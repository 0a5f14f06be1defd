import DomainCore
import KVStore

/// The names are those of `doctor`'s checks.
extension Incident.Kind {
    fileprivate static let backupLate = Self(
        "continuous-backup",
        .warning,
        title: "The continuous backup is late",
        remedy: "A disaster now could lose all changes since its last checkpoint. Ask the operator to repair it, "
            + "and to check the result with galactl backup status."
    )
    fileprivate static let backupDamaged = Self(
        "continuous-backup",
        .warning,
        title: "The continuous backup is damaged",
        remedy: "Ask the operator to find out what has changed or removed files in the destination, and to check with "
            + "galactl backup status that a new full backup is verified."
    )
    fileprivate static let backupUnverified = Self(
        "continuous-backup",
        .warning,
        title: "The continuous backup may not be restorable",
        remedy: "Ask the operator to remove the cause, and to check with galactl backup status that it is verified."
    )
    fileprivate static let settingsMissing = Self(
        "backup-settings",
        .warning,
        title: "The latest backup lacks the settings",
        remedy: "Ask the operator to remove the cause, and to make another backup.",
        lifetime: BackupIncidents.maxBackupAge
    )
    fileprivate static let backupOld = Self(
        "backup",
        .warning,
        title: "There is no recent backup",
        remedy: "Ask the operator to run galactl backup create, and to check gala-backup.timer."
    )
    fileprivate static let drillFailed = Self(
        "backup-drill",
        .warning,
        title: "A rehearsal of the restore has failed",
        remedy: "Ask the operator to remove the cause, and to run galactl backup drill --report again.",
        // Longer than the time between two monthly drills.
        lifetime: .days(45)
    )
}

/// Turns the state of the backups into incidents, which are mailed to the admins. Each node reviews it periodically.
///
/// On a copy of the data, a review raises nothing. A copy must stay silent, and the email would wait for the release
/// of its effects, by which time the operator may have started the continuous backup.
package actor BackupIncidents {
    /// One nightly backup may fail.
    package static let maxBackupAge = Duration.hours(48)
    /// Lets a continuous backup catch up after the whole cluster was off.
    package static let gracePeriod = Duration.seconds(60)
    /// How old the text of an open incident may become.
    private static let refreshInterval = Duration.hours(1)

    private struct Finding {
        let kind: Incident.Kind
        let subject: String
        /// Nil if all is well.
        let detail: String?
        var gracePeriod = BackupIncidents.gracePeriod
    }

    private let continuousBackups: ContinuousBackups
    /// When each problem that this node sees becomes an incident, by subject.
    private var deadlines: [String: Instant] = [:]

    package init(_ continuousBackups: ContinuousBackups) { self.continuousBackups = continuousBackups }

    /// Raises and resolves incidents. It writes only if something has changed, or to refresh an open incident once an
    /// hour.
    package func review(isCopy: Bool) async throws {
        let snapshot = try await continuousBackups.database.snapshot()
        let now = snapshot.timestamp
        let problems = try await Self.findings(continuousBackups, in: snapshot, at: now).filter { $0.detail != nil }
        let pairs = problems.map { ($0.subject, deadlines[$0.subject] ?? now.instant.advanced(by: $0.gracePeriod)) }
        deadlines = Dictionary(pairs) { first, _ in first }
        let due = Set(deadlines.filter { !isCopy && now.instant >= $0.value }.keys)
        try await Self.apply(continuousBackups, raising: due)
    }

    private static func apply(_ continuousBackups: ContinuousBackups, raising due: Set<String>) async throws {
        _ = try await continuousBackups.database.transact { txn in
            txn.allowDiskReserve()
            let now = try await txn.startTimestamp()
            for finding in try await findings(continuousBackups, in: txn, at: now) {
                guard let detail = finding.detail else {
                    try await txn.resolve(finding.kind, subject: finding.subject)
                    continue
                }
                guard due.contains(finding.subject) else { continue }
                let incident = Incident(finding.kind, subject: finding.subject, detail, at: now.instant)
                let known = try await txn.incident(finding.kind, subject: finding.subject)
                if let known, incident.until < known.until.advanced(by: refreshInterval) { continue }
                try await txn.raise(incident)
            }
        }
    }

    private static func findings(
        _ continuousBackups: ContinuousBackups,
        in view: some RecordView,
        at now: Timestamp
    ) async throws(TransactionError) -> [Finding] {
        let destinations = try await continuousBackups.destinations(in: view)
        let age = destinations.isEmpty ? try await excessiveAge(in: view, at: now) : nil
        return [Finding(kind: .backupOld, subject: "", detail: age)]
            + destinations.flatMap { destination in
                // Damage that is not repaired in time makes the backup late as well.
                var record = destination.record
                record.damage = nil
                let health = record.health(at: now, continues: destination.continues)
                let isLate = health.state == .late && record.lag(at: now) > ContinuousBackupRecord.maxLag
                let isFailing = health.state == .unverified && record.error != nil
                return [
                    Finding(
                        kind: .backupUnverified,
                        subject: record.unverifiedSubject,
                        detail: isFailing ? health.sentence : nil,
                        // A destination that takes no checkpoints either is late before this time is over.
                        gracePeriod: ContinuousBackupRecord.maxLag + gracePeriod
                    ),
                    Finding(kind: .backupLate, subject: record.lateSubject, detail: isLate ? health.sentence : nil),
                    Finding(kind: .backupDamaged, subject: record.damageSubject, detail: destination.record.damageText),
                ]
            }
    }

    /// A cluster that has never had a backup expects none. A restored one has had the one that it came from.
    private static func excessiveAge(
        in view: some RecordView,
        at now: Timestamp
    ) async throws(TransactionError) -> String? {
        let latest = try await view.record(LatestBackup.self, at: LatestBackup.key)?.record.timestamp
        let origin = try await view.record(RestoreState.self, at: RestoreState.key)?.record.source?.timestamp
        guard let time = (latest ?? origin)?.instant, now.instant.duration(since: time) > maxBackupAge else {
            return nil
        }
        return "The latest backup is of \(time), and no continuous backup is set up."
    }

    /// Records the result of a rehearsed restore.
    ///
    /// - Parameter error: Nil if it has passed.
    package func recordDrill(of destination: String, error: String?) async throws {
        let detail = error.map { "The backup in \(destination) did not pass its drill: \($0)" }
        try await record(.drillFailed, subject: destination, detail)
    }

    /// Records whether a single backup has stored the settings of a folder.
    package func recordSettings(in folder: String, error: String?) async throws {
        try await record(.settingsMissing, subject: folder, error.map { "\(folder) was not backed up: \($0)" })
    }

    private func record(_ kind: Incident.Kind, subject: String, _ detail: String?) async throws {
        _ = try await continuousBackups.database.transact { txn in
            txn.allowDiskReserve()
            guard let detail else { return try await txn.resolve(kind, subject: subject) }
            try await txn.raise(Incident(kind, subject: subject, detail, at: txn.now()))
        }
    }
}

extension BackupHealth {
    fileprivate var sentence: String { detail.prefix(1).uppercased() + detail.dropFirst() }
}

extension ContinuousBackupRecord {
    fileprivate var lateSubject: String { "late \(id)" }
    fileprivate var unverifiedSubject: String { "unverified \(id)" }
    fileprivate var damageSubject: String { "damaged \(id)" }
    fileprivate var damageText: String? { damage.map { "The follower of \(name) has found damage: \($0)" } }
}

extension Transaction {
    /// Raises or resolves the incident about a destination's damage.
    func reportDamage(of record: ContinuousBackupRecord) async throws {
        guard let text = record.damageText else {
            return try await resolve(.backupDamaged, subject: record.damageSubject)
        }
        try await raise(Incident(.backupDamaged, subject: record.damageSubject, text, at: now()))
    }

    func resolveIncidents(of record: ContinuousBackupRecord) async throws(TransactionError) {
        try await resolve(.backupLate, subject: record.lateSubject)
        try await resolve(.backupUnverified, subject: record.unverifiedSubject)
        try await resolve(.backupDamaged, subject: record.damageSubject)
        if let destination = record.destination { try await resolve(.drillFailed, subject: destination) }
    }
}
