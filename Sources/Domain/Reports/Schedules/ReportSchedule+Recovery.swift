import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// A recovery of its owner's account pauses a schedule, because an intruder may have chosen the recipients. Readers see
/// the pause at once. The timer of the next slot stores it, and tells the organization's owners.
extension RecordView {
    func hasEnded(_ schedule: ReportSchedule) async throws -> Bool {
        guard schedule.nextAt != nil else { return false }
        let grantedAt = schedule.changedAt ?? schedule.createdAt
        return try await hasEnded(.reportSchedule, of: schedule.owner, grantedAt: grantedAt)
    }

    /// Returns a schedule with the pause that its timer has not stored yet.
    func current(_ stored: Stored<ReportSchedule>) async throws -> Stored<ReportSchedule> {
        var schedule = stored.record
        if try await hasEnded(schedule) { schedule.pause(.recovered) }
        return Stored(schedule, version: stored.version)
    }
}

extension Transaction {
    func pauseAfterRecovery(_ schedule: inout ReportSchedule) async throws {
        schedule.pause(.recovered)
        try await notifyOwners(
            of: schedule.organization,
            Notices.schedulesPaused,
            about: NoticeSubject(ScheduleHandover.subjectType, schedule.organization.rawValue),
            facts: [.variant("recovered")],
            at: now()
        )
    }
}
