internal import DomainCore
internal import KVStore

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
        lifetime: .seconds(45 * 86_400)
    )
}

/// Turns the state of the backups into incidents, which are mailed to the admins. Each node reviews it periodically.
///
/// While effects are held, a review raises nothing. A copy of the data must stay silent, and the mail would wait for
/// the release, by which time the operator may have started the follower.
package actor BackupIncidents {
    /// One nightly backup may fail.
    package static let maxBackupAge = Duration.seconds(48 * 3_600)
    /// Lets a follower catch up after the whole cluster was off.
    package static let gracePeriod = Duration.seconds(60)
    /// How old the text of an open incident may become.
    private static let refreshInterval = Duration.seconds(3_600)

    private struct Finding {
        let kind: Incident.Kind
        let subject: String
        /// Nil if all is well.
        let detail: String?
    }

    private let followers: BackupFollowers
    /// Since when this node has seen each problem, by subject.
    private var seen: [String: Instant] = [:]

    package init(_ followers: BackupFollowers) { self.followers = followers }

    /// Raises and resolves incidents. It writes only if something has changed.
    package func review(holdsEffects: Bool) async throws {
        guard followers.hasDestinations else { return }
        let snapshot = try await followers.database.snapshot()
        let now = snapshot.timestamp
        let problems = try await Self.findings(followers, in: snapshot, at: now).filter { $0.detail != nil }
        seen = Dictionary(problems.map { ($0.subject, seen[$0.subject] ?? now.instant) }) { first, _ in first }
        let due = Set(seen.filter { !holdsEffects && now.instant >= $0.value.advanced(by: Self.gracePeriod) }.keys)
        try await Self.apply(followers, raising: due)
    }

    private static func apply(_ followers: BackupFollowers, raising due: Set<String>) async throws {
        _ = try await followers.database.transact { txn in
            let now = try await txn.startTimestamp()
            for finding in try await findings(followers, in: txn, at: now) {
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
        _ followers: BackupFollowers,
        in view: some RecordView,
        at now: Timestamp
    ) async throws(TransactionError) -> [Finding] {
        let destinations = try await followers.destinations(in: view)
        let age = destinations.isEmpty ? try await excessiveAge(in: view, at: now) : nil
        return [Finding(kind: .backupOld, subject: "", detail: age)]
            + destinations.flatMap { destination in
                // Damage that is not repaired in time makes the backup late as well.
                var record = destination.record
                record.damage = nil
                let health = record.health(at: now, continues: destination.continues)
                let isLate = health.state == .late && record.lag(at: now) > FollowerRecord.maxLag
                return [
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
        guard followers.hasDestinations else { throw DomainError.upgradeNotFinished }
        _ = try await followers.database.transact { txn in
            guard let error else { return try await txn.resolve(.drillFailed, subject: destination) }
            let detail = "The backup in \(destination) did not pass its drill: \(error)"
            try await txn.raise(Incident(.drillFailed, subject: destination, detail, at: txn.now()))
        }
    }
}

extension BackupHealth {
    fileprivate var sentence: String { detail.prefix(1).uppercased() + detail.dropFirst() }
}

extension FollowerRecord {
    fileprivate var lateSubject: String { "late \(id)" }
    fileprivate var damageSubject: String { "damaged \(id)" }
    fileprivate var damageText: String? { damage.map { "The follower of \(name) has found damage: \($0)" } }
}

extension Transaction {
    /// Raises or resolves the incident about a destination's damage.
    func reportDamage(of record: FollowerRecord) async throws {
        guard let text = record.damageText else {
            return try await resolve(.backupDamaged, subject: record.damageSubject)
        }
        try await raise(Incident(.backupDamaged, subject: record.damageSubject, text, at: now()))
    }

    func resolveIncidents(of record: FollowerRecord) async throws(TransactionError) {
        try await resolve(.backupLate, subject: record.lateSubject)
        try await resolve(.backupDamaged, subject: record.damageSubject)
        if let destination = record.destination { try await resolve(.drillFailed, subject: destination) }
    }
}
