import DomainAccounts
package import DomainCore
package import DomainNotifications
package import KVStore

/// Events: what people donate to or attend. An event in its role as the recipient of gifts is called a *cause*.
///
/// - An ``Event`` belongs to an organization. ``Events`` creates, edits, publishes, closes and moderates events.
/// - A ``CauseAccount`` creates all ledger transfers to and from an event's gifts. The balance is spread over several
///   *homes* (shards of the key space), which ``CauseHomes`` lists, so that a gift can commit in its donor's partition.
/// - An ``OfflineTotal`` counts the gifts that the organizers received directly. They are not in the ledger.
/// - An ``EventSlug`` is the readable part of a short URL. An ``EventPicture`` describes the event's picture.
/// - An ``OrganizerApproval`` lets an organization's events appear on the start page. See ``Listing``.
///
/// A donation does not read its event. Its commit checks an *open-cause marker* instead, a key that exists in each of
/// the event's homes while the event accepts donations. The transaction that closes, cancels or hides the event deletes
/// all markers, so no donation can begin afterwards.
///
/// Higher capabilities follow the changes of an event as an ``EventObserver``, in the same transaction. Work for each
/// of many users, such as pausing their recurring gifts, follows in a ``FanOut`` job.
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
    /// Called after the event's details, status, visibility or organization were written.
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
