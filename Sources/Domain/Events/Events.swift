package import DomainAccounts
public import DomainCore
import DomainNotifications
public import KVStore

/// Creates, updates, closes and cancels events.
public struct Events: Sendable {
    let services: Services
    let organizers: any Organizers
    @Boxed var quotas: Quotas
    let dependents: Dependents
    private let requests: Requests
    private let observers: [any EventObserver.Type]

    package init(
        _ services: Services,
        organizers: any Organizers,
        capabilities: [any Capability.Type],
        quotas: Quotas = Quotas()
    ) {
        _quotas = Boxed(wrappedValue: quotas)
        self.services = services
        self.organizers = organizers
        requests = Requests(services)
        dependents = Dependents(capabilities: capabilities)
        observers = capabilities.compactMap { $0 as? any EventObserver.Type }
    }

    /// The parameters of a new event.
    public struct Draft: Sendable {
        /// The user who creates the event.
        public var owner: UserID
        /// The owning organization, or nil for a personal event.
        public var organization: OrganizationID?
        /// The currency of its donations.
        public var currency: Currency
        public var details: EventDetails
        /// Whether the event stays unpublished.
        package var isDraft = false
        /// Whether an event without a slug gets one from its name.
        package var derivesSlug = false

        public init(
            owner: UserID,
            organization: OrganizationID? = nil,
            currency: Currency,
            details: EventDetails
        ) {
            self.owner = owner
            self.organization = organization
            self.currency = currency
            self.details = details
        }
    }

    // MARK: Reading

    /// Returns an event by id. It checks no access, so the event may be hidden or a draft.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    public func event(_ id: EventID) async throws -> Stored<Event> {
        let snapshot = try await services.database.snapshot()
        guard let found: Stored<Event> = try await snapshot.record(at: EventKeys.event(id)) else {
            throw DomainError.notFound
        }
        return found
    }

    /// Returns several events from one snapshot. Unknown ids are omitted.
    public func events(_ ids: some Sequence<EventID>) async throws(TransactionError) -> [EventID: Stored<Event>] {
        let ids = Array(Set(ids))
        guard !ids.isEmpty else { return [:] }
        let keys = ids.map { EventKeys.event($0) }
        var events: [EventID: Stored<Event>] = [:]
        for (index, entry) in try await services.database.snapshot().entries(at: keys).enumerated() {
            if let entry { events[ids[index]] = try Stored(entry, at: keys[index].bytes) }
        }
        return events
    }

    /// The criteria for listing events. A nil criterion matches every event.
    public struct Filter: Hashable, Sendable {
        public var status: Event.Status?
        public var organization: OrganizationID?
        /// Matches events of any of these organizations. A personal event belongs to its owner's personal organization.
        public var organizations: Set<OrganizationID>?
        public var owner: UserID?
        /// Search terms that must all occur in the name, location or description, ignoring case, accents and
        /// punctuation. In the description, a term must be the beginning of a word.
        public var words: String?
        /// The listing states to match. Events that await approval are not listed, but are public.
        package var listings: Set<Listing> = [.listed, .awaitingApproval]

        package var includesCancelled = true

        /// Creates a filter that matches all events that are not hidden.
        public init() {}

        var dependsOnApproval: Bool { listings.contains(.listed) != listings.contains(.awaitingApproval) }

        /// Checks everything except ``words``.
        func matches(_ event: Event, approved: Set<OrganizationID>) -> Bool {
            guard listings.contains(Listing(event, isApproved: approved.contains(event.organizationID))) else {
                return false
            }
            if let status, event.status != status { return false }
            if let organization, event.organization != organization { return false }
            if let organizations, !organizations.contains(event.organizationID) { return false }
            if let owner, event.owner != owner { return false }
            return includesCancelled || event.status != .cancelled
        }
    }

    /// Lists events, newest first. With a filter, a page may be short or empty and still have a next page.
    public func list(
        _ page: PageRequest,
        _ filter: Filter = Filter()
    ) async throws(TransactionError) -> Page<Stored<Event>> {
        try await list(page, filter, in: services.database.snapshot())
    }

    package func list(
        _ page: PageRequest,
        _ filter: Filter,
        in snapshot: Snapshot
    ) async throws(TransactionError) -> Page<Stored<Event>> {
        if filter == Filter() {
            let all = try await snapshot.allEvents(page)
            if !all.items.contains(where: \.record.isHidden) { return all }
        }
        let organizations = filter.organizations ?? filter.organization.map { [$0] }
        let search = TextSearch(filter.words ?? "")
        if search.matchesNothing { return Page(items: [], places: [], next: nil) }
        var index: WordSearch?
        if !search.isEmpty, organizations == nil {
            index = try await WordSearch(search, scopes: [EventKeys.words], in: snapshot)
        }
        let matches = { (event: Event) in search.isEmpty || event.details.searchTerms.matches(search) }
        return try await select(page, filter, snapshot, where: matches) { part throws(TransactionError) in
            if let index { return try await snapshot.events(index.candidates(part).map { EventID(~$0) }) }
            guard let organizations else { return try await snapshot.allEvents(part) }
            return try await snapshot.events(of: organizations, part)
        }
    }

    func select(
        _ page: PageRequest,
        _ filter: Filter,
        _ snapshot: Snapshot,
        where isIncluded: (Event) -> Bool,
        from list: (PageRequest) async throws(TransactionError) -> Page<Stored<Event>>
    ) async throws(TransactionError) -> Page<Stored<Event>> {
        var approved: Set<OrganizationID> = []
        // Most events of an index match, so the first read is no larger than the page.
        var first: PageRequest? = PageRequest(
            limit: min(page.limit + 1, PageRequest.limits.upperBound),
            after: page.after
        )
        return try await page.select(
            where: { filter.matches($0.record, approved: approved) && isIncluded($0.record) },
            in: { part throws(TransactionError) in
                let found = try await list(first.take() ?? part)
                if filter.dependsOnApproval {
                    approved = try await snapshot.approvedOrganizers(of: found.items.map(\.record))
                }
                return found
            }
        )
    }

    // MARK: Updates

    /// Creates an event.
    ///
    /// - Parameter answer: Builds the response to record.
    /// - Throws: ``DomainError`` `invalid` or `forbidden`, or ``TransactionError``.
    public func make(
        _ draft: Draft,
        once key: RequestKey?,
        answer: (Event) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var errors = ValidationErrorCollector()
        draft.details.validate(&errors)
        try errors.finish()
        let id: EventID = try await services.ids.mint()
        return try await requests.run(key, .init(.event, id)) { txn in answer(try await make(draft, id: id, in: txn)) }
    }

    /// On the site of one charity, a draft without an organization becomes the charity's.
    ///
    /// - Parameter draft: Already validated.
    package func make(_ draft: Draft, id: EventID, in txn: Transaction) async throws -> Event {
        let charity = try await txn.siteCharity()
        var event = Event(
            id: id,
            owner: draft.owner,
            organization: draft.organization ?? charity,
            currency: draft.currency,
            details: draft.details
        )
        event.isDraft = draft.isDraft
        if let charity {
            guard event.organization == charity, try await organizers.mayOrganize(draft.owner, event, in: txn) else {
                throw DomainError.siteOfOneCharity
            }
        } else {
            try await checkOrganizer(draft.owner, of: event, in: txn)
        }
        event.isHiddenWithOrganization = try await txn.isHidden(event.organizationID)
        if draft.derivesSlug { try await EventSlug.derive(for: &event, in: txn) }
        try await EventSlug.claim(for: &event, in: txn)
        try await txn.insert(event)
        try open(event, in: txn)
        try await log(.eventCreated, of: event, by: draft.owner, in: txn)
        return event
    }

    /// Updates the details of an event.
    ///
    /// - Parameters:
    ///   - version: The version that the organizer last read.
    ///   - change: Returns the new details.
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `precondition-failed` if the event has changed since,
    ///   `illegal-transition` if it is cancelled, `invalid`, `capacity-below-sold`), or ``TransactionError``.
    public func change(
        _ id: EventID,
        seen version: Timestamp,
        by user: UserID,
        _ change: (Event) throws -> EventDetails
    ) async throws -> Stored<Event> {
        let committed = try await commitUpdate { txn in
            let stored = try await find(id, for: user, in: txn)
            guard stored.version == version else { throw DomainError.stale }
            var event = stored.record
            guard event.status != .cancelled else {
                throw DomainError.illegalTransition(from: event.status.name, possible: [])
            }
            event.details = try change(event)
            var errors = ValidationErrorCollector()
            event.details.validate(&errors)
            try errors.finish()
            try await event.keepAnnouncedDate(of: stored.record, in: txn)
            try await EventSlug.claim(for: &event, in: txn)
            event.made = event.made ?? stored.version.instant
            try await txn.save(event, replacing: stored.record)
            try await notifyObservers(of: event, previousStatus: stored.record.status, in: txn)
            let old = stored.record.details
            let new = event.details
            if (old.starts, old.ends, old.location) != (new.starts, new.ends, new.location) {
                for observer in observers {
                    try await observer.eventMoved(event, from: old, at: services.now, in: txn)
                }
            }
            try await notifyWebhooks(.eventUpdated, event, in: txn)
            if event.details != stored.record.details { try await log(.eventChanged, of: event, by: user, in: txn) }
            return event
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Runs an update that may reduce capacity, and throws `capacity-below-sold` if those places are already sold.
    private func commitUpdate(_ change: (Transaction) async throws -> Event) async throws -> Committed<Event> {
        do {
            return try await services.database.transact(change)
        } catch let error as TransactionError {
            for observer in observers {
                if let businessError = observer.businessError(for: error) { throw businessError }
            }
            throw error
        }
    }

    func notifyObservers(of event: Event, previousStatus: Event.Status, in txn: Transaction) async throws {
        for observer in observers {
            try await observer.eventChanged(event, previousStatus: previousStatus, at: services.now, in: txn)
        }
    }

    /// Closes or cancels an event, for one of its organizers. An event never reopens. Cancelling refunds its online
    /// ticket sales, but not its donations.
    ///
    /// - Parameter answer: Builds the response to record.
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`), or ``TransactionError``. An illegal transition is recorded
    ///   as the request's result.
    public func bring(
        _ id: EventID,
        to status: Event.Status,
        by user: UserID,
        once key: RequestKey?,
        answer: (Event) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await bring(id, to: status, by: Actor(user: user, roles: .donor), once: key, answer: answer)
    }

    /// Moves an event to a new status, for one of its organizers or an admin.
    package func bring(
        _ id: EventID,
        to status: Event.Status,
        by actor: Actor,
        once key: RequestKey?,
        answer: (Event) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await requests.run(key, .init(.event, id)) { txn in
            let stored = try await find(id, in: txn)
            guard try await organizers.mayOrganize(actor.user, stored.record, in: txn) || actor.isAdmin else {
                throw DomainError.forbidden
            }
            var event = stored.record
            guard event.status.next.contains(status) else {
                throw DomainError.illegalTransition(from: event.status.name, possible: event.status.next.map(\.name))
            }
            event.status = status
            event.made = event.made ?? stored.version.instant
            try await txn.save(event, replacing: stored.record)
            for home in try await txn.homes(of: id).all {
                txn.delete(EventKeys.openCause(id, event.currency, in: home))
            }
            try await notifyObservers(of: event, previousStatus: stored.record.status, in: txn)
            try await notifyWebhooks(status == .cancelled ? .eventCancelled : .eventUpdated, event, in: txn)
            try await log(status == .cancelled ? .eventCancelled : .eventClosed, of: event, by: actor.user, in: txn)
            return answer(event)
        }
    }

    /// Opens a new event for donations in every partition, up to a limit.
    private func open(_ event: Event, in txn: Transaction) throws(TransactionError) {
        let homes = services.database.firstHomes(of: event.id)
        for home in homes.all where event.acceptsDonations {
            try txn.insert(EventKeys.open, at: EventKeys.openCause(event.id, event.currency, in: home).bytes)
        }
        if homes != CauseHomes(of: event.id) { try txn.insert(homes, at: EventKeys.homes(event.id)) }
    }

    func notifyWebhooks(_ type: WebhookEvent, _ event: Event, in txn: Transaction) async throws {
        guard !event.isDraft else { return }
        try await txn.notifyWebhooks(type, EventPayload(event), of: event.organizationID, at: services.now)
    }

    func find(_ id: EventID, in txn: Transaction) async throws -> Stored<Event> {
        guard let stored: Stored<Event> = try await txn.record(at: EventKeys.event(id)) else {
            throw DomainError.notFound
        }
        return stored
    }

    func find(_ id: EventID, for user: UserID, in txn: Transaction) async throws -> Stored<Event> {
        let stored = try await find(id, in: txn)
        try await checkOrganizer(user, of: stored.record, in: txn)
        return stored
    }

    private func checkOrganizer(_ user: UserID, of event: Event, in txn: Transaction) async throws {
        guard try await organizers.mayOrganize(user, event, in: txn) else { throw DomainError.forbidden }
    }
}
