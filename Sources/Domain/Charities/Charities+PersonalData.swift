import DomainAccounts
package import DomainCore
import DomainNotifications
import KVStore

/// Declares what a user's export contains, and what their erasure deletes. Organizations keep the documents that they
/// have issued and their Gift Aid declarations, so those are only exported. Private receipts, which are those of
/// anonymous donations, are deleted.
extension CharitiesCapability: PersonalDataProvider {
    package static let personalData = commonParts + Books.personalData

    private static let commonParts: [PersonalDataPart] = [
        .export("organizerNotifications", under: Table.organizerAlerts.rows(of:)) { (choice: AlertChoice) in
            ["organizationId": .init(choice.organization), "frequency": .text(choice.frequency.name)]
        },
        .delete(under: Table.organizerAlerts.rows(of:)),
        // A personal organization has the id of its user, so these rows are its activity log. Other organizations keep
        // their log, which names people only by id.
        .export("activity", under: Table.activity.rows(of:)) { (entry: ActivityEntry) in
            ["action": .text(entry.action.name), "at": .init(entry.at), "eventId": .init(entry.event)]
        },
        .delete(under: Table.activity.rows(of:)),
        .issuedReceipts, .ticketReceipts, .ticketInvoices, .privateReceipts, .giftAidDeclarations,
        .delete(under: Table.privateReceipts.rows(of:)),
        .concealed(statementNotifications),
    ]

    /// Returns the ids of a user's notifications about statements. An export for an admin omits them, because a
    /// statement's total may include anonymous gifts.
    @Sendable private static func statementNotifications(
        _ user: UserID,
        _ snapshot: Snapshot
    ) async throws -> Set<UInt64> {
        var ids: Set<UInt64> = []
        for try await stored in snapshot.notifications(of: user) {
            if stored.record.notice == Notices.yearlyStatement.rawValue { ids.insert(stored.record.id.rawValue) }
        }
        return ids
    }
}
