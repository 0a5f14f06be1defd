internal import DomainAccounts
package import DomainCore
internal import DomainEvents
internal import DomainNotifications
internal import KVStore

extension CharitiesCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("organizerNotifications", under: Table.organizerAlerts.rows(of:)) { (choice: AlertChoice) in
            ["organizationId": .init(choice.organization), "frequency": .text(choice.frequency.name)]
        },
        .delete(under: Table.organizerAlerts.rows(of:)),
        // A personal organization has the id of its user, so these are its rows. Other organizations keep their log,
        // which names people only by id.
        .export("activity", under: Table.activity.rows(of:)) { (entry: ActivityEntry) in
            ["action": .text(entry.action.name), "at": .init(entry.at), "eventId": .init(entry.event)]
        },
        .delete(under: Table.activity.rows(of:)),
        .concealed(statementNotifications),
        .tables([.organizationProfiles, .organizationSlugs], "an organization's own details; a personal one has none"),
        .tables([.teamInvitations], "an address that an owner typed, tied to no account and deleted within 14 days"),
        .tables([.organizerNews], "sums per event"),
        .tables([.statementMailings], "counts, and the ids of donors while a mailing runs"),
    ]

    /// A statement's total includes anonymous gifts.
    @Sendable private static func statementNotifications(
        _ user: UserID,
        _ snapshot: Snapshot
    ) async throws -> Set<UInt64> {
        var ids: Set<UInt64> = []
        try await snapshot.forEach(under: NotificationKeys.inbox(of: user)) { (notification: Notification) in
            if notification.notice == Notices.yearlyStatement.rawValue { ids.insert(notification.id.rawValue) }
        }
        return ids
    }
}
