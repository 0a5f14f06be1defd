import DomainAccounts
import DomainCore
import KVStore

extension Events {
    /// Adds a change of an event to its organization's activity log.
    func log(_ action: ActivityAction, of event: Event, by user: UserID, in txn: Transaction) async throws {
        try await services.recordActivity(action, by: user, for: event.organizationID, event: event.id, in: txn)
    }
}

extension ActivityAction {
    static let eventCreated = ActivityAction("event-created", "created an event")
    static let eventChanged = ActivityAction("event-changed", "changed an event")
    static let eventMovedIn = ActivityAction("event-moved-in", "moved an event to this organization")
    static let eventClosed = ActivityAction("event-closed", "closed an event")
    static let eventCancelled = ActivityAction("event-cancelled", "cancelled an event")
}
