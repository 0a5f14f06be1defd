import DomainConfiguration
import DomainCore
import KVStore

/// Records missed targets, closes a case that has been pending for too long, and archives a closed one. A pending case
/// waits for its requester. An archived case cannot be reopened.
enum SupportTimer {
    static func handler(_ settings: ClusterSettings) -> JobHandler {
        SupportCase.timer.handler(
            key: { SupportKeys.supportCase(SupportCaseID($0)) },
            fire: { found, due, txn in try await fire(found, due, settings, txn) }
        )
    }

    private static func fire(
        _ found: SupportCase,
        _ due: Instant,
        _ settings: ClusterSettings,
        _ txn: Transaction
    ) async throws {
        var editor = try await SupportCaseEditor(found, settings, notBefore: due, in: txn)
        try editor.recordMisses()
        if editor.current.status == .pending, editor.isStatusDue {
            try editor.record(.expired, by: nil)
            try editor.announce(.closed, by: nil, to: .everybody)
        }
        // With `support.archiveDays` of 0, this follows the step above at once.
        if editor.current.status == .closed, editor.isStatusDue { try editor.record(.archived, by: nil) }
        try await editor.save()
    }
}

extension SupportCaseEditor {
    fileprivate var isStatusDue: Bool { current.statusDue.map { $0 <= now } ?? false }
}
