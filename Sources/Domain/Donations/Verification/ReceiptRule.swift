import DomainCore
import DomainNotifications

/// Checks that no donation has two receipts. A user's notifications are adjacent, so only one user's are kept in memory.
struct ReceiptRule: VerificationRule {
    private var user: UserID?
    private var donations: Set<UInt64> = []

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .notifications else { return nil }
        let notification: Notification = try item.record()
        guard notification.notice == Notices.donationReceipt.rawValue else { return [] }
        if notification.user != user {
            user = notification.user
            donations = []
        }
        if !donations.insert(notification.subject.id).inserted {
            report.breach("told-once", "donation \(notification.subject.id) has two receipts")
        }
        return []
    }
}
