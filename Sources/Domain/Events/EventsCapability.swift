internal import DomainAccounts
package import DomainCore
package import DomainNotifications
package import KVStore

/// Events, and their accounts as causes.
package enum EventsCapability: NotificationProvider {
    package static let templates = [
        Notices.eventHidden, Notices.eventShown, Notices.organizerApproved, Notices.organizationHidden,
        Notices.organizationShown,
    ]

    package static func register(in registry: inout ServiceRegistry) {
        let organizers = registry[(any Organizers).self]
        registry.add(
            Events(
                registry.services,
                organizers: organizers,
                capabilities: registry.capabilities,
                quotas: registry[Quotas.self]
            )
        )
    }

    package static func verificationRules() -> [any VerificationRule] {
        [EventRule(), PresentationRule()]
    }

    package static let requestSubjects = [
        RequestSubjectRule(.event, named: "event", record: Event.self) { id, _ in EventKeys.event(id) }
    ]
}

extension RequestSubject.Kind {
    package static let event = RequestSubject.Kind(3, isPreexisting: true)
}

/// A capability that updates its own records in the transaction that changes an event.
package protocol EventObserver: Capability {
    /// Called after the event's details or its status were written.
    static func eventChanged(
        _ event: Event,
        previousStatus: Event.Status,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError)

    /// Called after ``eventChanged(_:previousStatus:at:in:)``, if the date or the place is new.
    static func eventMoved(
        _ event: Event,
        from previous: EventDetails,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError)

    /// Returns the business error for a commit that failed because of the observer's writes, and otherwise nil.
    static func businessError(for error: TransactionError) -> DomainError?
}

extension EventObserver {
    package static func eventMoved(
        _ event: Event,
        from previous: EventDetails,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {}
}

extension EventObserver {
    package static func businessError(for error: TransactionError) -> DomainError? { nil }
}
