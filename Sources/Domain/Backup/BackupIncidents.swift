import DomainCore
import KVStore

/// The incidents of single events that `galactl` reports. A lasting state, such as a late backup, is a check of
/// `galactl doctor` instead, and becomes an incident as all checks do.
extension Incident.Kind {
    fileprivate static let backupDamaged = Self(
        "backup-damage",
        .warning,
        title: "The continuous backup is damaged",
        remedy: "Ask the operator to find out what has changed or removed files in the destination, and to check with "
            + "galactl backup status that a new full backup is verified."
    )
    fileprivate static let settingsMissing = Self(
        "backup-settings",
        .warning,
        title: "The latest backup lacks the settings",
        remedy: "Ask the operator to remove the cause, and to make another backup.",
        // Longer than the time between two nightly backups.
        lifetime: .days(2)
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

extension Transaction {
    /// - Parameter error: Nil if the drill has passed.
    func reportDrill(of destination: String, error: String?) async throws {
        let detail = error.map { "The backup in \(destination) did not pass its drill: \($0)" }
        try await report(.drillFailed, subject: destination, detail)
    }

    /// - Parameter error: Nil if the settings were stored.
    func reportSettings(in folder: String, error: String?) async throws {
        try await report(.settingsMissing, subject: folder, error.map { "\(folder) was not backed up: \($0)" })
    }

    func reportDamage(of record: ContinuousBackupRecord) async throws {
        let detail = record.damage.map { "The follower of \(record.name) has found damage: \($0)" }
        try await report(.backupDamaged, subject: record.id, detail)
    }

    func resolveIncidents(of record: ContinuousBackupRecord) async throws(TransactionError) {
        try await resolve(.backupDamaged, subject: record.id)
        if let destination = record.destination { try await resolve(.drillFailed, subject: destination) }
    }

    /// Raises an incident, or resolves it if there is no detail.
    private func report(_ kind: Incident.Kind, subject: String, _ detail: String?) async throws {
        guard let detail else { return try await resolve(kind, subject: subject) }
        try await raise(Incident(kind, subject: subject, detail, at: now()))
    }
}
