import DomainAccounts
import DomainConfiguration
package import DomainCore
import DomainEvents
import DomainPositions
import KVStore

/// A request, and whether its reader may see the commission.
package struct DispatchRequestView: Sendable {
    package let request: DispatchRequest
    /// False for the requester, even if they are a manager too.
    package let isForManager: Bool

    init(_ request: DispatchRequest, for reader: UserID) {
        var request = request
        isForManager = request.requester != reader
        // Managers get the number with the order. They always see a caller's number, because a caller gets no
        // notifications.
        if isForManager, !request.details.isForCaller { request.details.contactPhone = nil }
        self.request = request
    }
}

/// Makes, reads and cancels requests, for their requesters and the managers of the service's organization.
package struct DispatchRequests: Sendable {
    private let matcher: Matcher
    private let context: DispatchContext
    var services: Services { matcher.services }

    init(_ matcher: Matcher, _ context: DispatchContext) {
        self.matcher = matcher
        self.context = context
    }

    /// Makes a request and, if an associate is free, its first offer. The response is recorded before that offer.
    ///
    /// With a `callerName`, the user must manage the service, and the requester is a new id without an account.
    ///
    /// - Parameter seen: The service's `updatedAt` when the requester read its prices, or nil to accept any.
    /// - Throws: ``DomainError`` (`invalid`, `unknown-service`, `terms-changed`, `outside-zones`, `unknown-promo-code`,
    ///   `promo-exhausted`, `unpaid-order`, `too-many-open-requests`, `service-paused`, `forbidden`), or a store
    ///   error.
    package func create(
        _ details: RequestDetails,
        service: DispatchServiceID,
        seen: Instant? = nil,
        by user: UserID,
        once key: RequestKey?,
        answer: (DispatchRequestView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var details = details
        details.enteredBy = details.callerName == nil ? nil : user
        let requester: UserID = details.isForCaller ? try await services.ids.mint() : user
        let id = DispatchRequestID(try await services.ids.mint(at: [Home(of: requester)])[0])
        // Counted outside the transaction, which would otherwise conflict with all the user's other requests.
        let open = try await services.database.snapshot().allEntries(under: MatchingKeys.openRequests(by: user))
            .collect(atMost: MatchingLimits.openRequests - 1)
        let result = try await Requests(services).run(key, .init(.dispatchRequest, id)) { txn in
            guard open != nil else { throw DomainError.tooManyOpenRequests }
            let request = try await newRequest(id, details, service: service, seen: seen, by: requester, txn)
            var editor = DispatchRequestEditor(new: request, in: txn)
            if request.searchFrom <= editor.now { try editor.beginSearch() }
            try await editor.save(nextPass: .fallback)
            return answer(DispatchRequestView(editor.request, for: user))
        }
        if !result.isReplay { await matcher.follow(request: id) }
        return result
    }

    private func newRequest(
        _ id: DispatchRequestID,
        _ details: RequestDetails,
        service serviceID: DispatchServiceID,
        seen: Instant?,
        by user: UserID,
        _ txn: Transaction
    ) async throws -> DispatchRequest {
        let now = try await txn.now()
        try details.check(at: now)
        guard let service = try await txn.dispatchService(serviceID)?.record,
            try await txn.isOffered(service, under: matcher.policy)
        else { throw DomainError.unknownService }
        if let manager = details.enteredBy,
            try await !context.organizers.mayOrganize(manager, for: service.organization, in: txn)
        {
            throw DomainError(.forbidden, "forbidden", "Only the service's managers can make a request for a caller.")
        }
        if service.details.isPaused { throw DomainError.servicePaused }
        if let seen, seen != service.updatedAt { throw DomainError.termsChanged }
        guard let zone = details.place.flatMap(service.zone(around:)) else { throw DomainError.outsideZones }
        if let event = details.event, try await txn.event(event)?.isHidden != false {
            throw DomainError.invalid("/eventId", "unknown", "must be the id of an event")
        }
        if try await txn.hasOverdueOrder(of: user, at: now) { throw DomainError.unpaidOrder }
        let terms = RequestTerms(service, in: zone, commissionBasisPoints: matcher.settings[.dispatchCommission])
        var promo: PromoTerms?
        if let code = details.promoCode {
            promo = try await txn.reservePromo(code, for: id.rawValue, under: terms, at: now)
        }
        let billing = OrderBilling(terms.prices, minutes: details.minutes, promo: promo)
        let skills = service.details.skills + details.skills
        return DispatchRequest(id, by: user, terms, details, billing, requiredSkills: skills, at: now)
    }

    /// Cancels a request with its offer or order. Repeating it changes nothing. The requester's own cancellation may
    /// cost a fee. A manager who is not the requester can also cancel work that has started, which is then not billed.
    ///
    /// - Throws: ``DomainError`` (`not-found`; `illegal-transition` once the order has ended or, for the requester, has
    ///   started, and for an unserved request), or a store error.
    package func cancel(
        _ id: DispatchRequestID,
        by user: UserID,
        once key: RequestKey?,
        answer: (DispatchRequestView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, .init(.changedDispatchRequest, id)) { txn in
            var editor = try await DispatchRequestEditor(id, in: txn)
            let before = try await view(of: editor.request, for: user, txn)
            if editor.request.status == .cancelled { return answer(before) }
            if let order = editor.request.order {
                _ = try await OrderEditor.cancelWithRequest(order, by: user, context, in: txn)
            }
            try await editor.cancel(by: user)
            try await editor.save()
            return answer(DispatchRequestView(editor.request, for: user))
        }
    }

    // MARK: Reading

    package func request(_ id: DispatchRequestID, for user: UserID) async throws -> DispatchRequestView {
        let snapshot = try await services.database.snapshot()
        guard let found = try await snapshot.dispatchRequest(id)?.record else { throw DomainError.notFound }
        return try await view(of: found, for: user, snapshot)
    }

    /// Returns a user's scheduled and searching requests, newest first.
    package func open(of user: UserID) async throws -> [DispatchRequest] {
        let snapshot = try await services.database.snapshot()
        let open = snapshot.all(DispatchRequest.openOfUser, under: MatchingKeys.openRequests(by: user))
        return try await open.collect().reversed().map(\.record).filter { $0.requester == user }
    }

    package enum Scope: Sendable {
        /// The user's own requests, and those to all organizations that they manage.
        case readable
        case own
        case organization(OrganizationID)
    }

    /// Lists requests, newest first.
    ///
    /// - Throws: `not-found` for an organization that the user does not manage, or a store error.
    package func list(_ scope: Scope, for user: UserID, _ page: PageRequest) async throws -> Page<DispatchRequestView> {
        let snapshot = try await services.database.snapshot()
        let entries = try await snapshot.entries(under: try await lists(scope, for: user, snapshot), page)
        var keys = [DomainKey]()
        var places = [[UInt8]]()
        // A manager's own request is in two lists.
        for (item, place) in zip(entries.items, entries.places) where place != places.last {
            let id = try Stored<MatchingEntry>(item.entry, at: item.key).record.id
            keys.append(MatchingKeys.request(DispatchRequestID(id)))
            places.append(place)
        }
        let requests: [Stored<DispatchRequest>] = try await snapshot.records(at: keys)
        let items = requests.map { DispatchRequestView($0.record, for: user) }
        return Page(items: items, places: places, next: entries.next)
    }

    private func lists(_ scope: Scope, for user: UserID, _ snapshot: Snapshot) async throws -> [DomainKey] {
        switch scope {
        case .own: return [MatchingKeys.requests(by: user)]
        case .organization(let id):
            try await services.requireManager(user, of: id, snapshot)
            return [MatchingKeys.requests(to: id)]
        case .readable:
            let managed = try await [.personal(user)] + snapshot.managedOrganizations(of: user)
            return [MatchingKeys.requests(by: user)] + managed.map(MatchingKeys.requests(to:))
        }
    }

    private func view(
        of request: DispatchRequest,
        for user: UserID,
        _ records: some RecordView
    ) async throws -> DispatchRequestView {
        if request.requester != user {
            try await services.requireManager(user, of: request.terms.organization, records)
        }
        return DispatchRequestView(request, for: user)
    }
}

extension DomainError {
    fileprivate static let unknownService = DomainError(
        .invalid,
        "unknown-service",
        "There is no such service.",
        faults: [Fault("/serviceId", "unknown-service", "must be the id of a service")]
    )

    fileprivate static let outsideZones = DomainError(
        .invalid,
        "outside-zones",
        "The service is not offered at this place.",
        faults: [Fault("/place", "outside-zones", "must be in one of the service's zones")]
    )

    fileprivate static let tooManyOpenRequests = DomainError(
        .conflict,
        "too-many-open-requests",
        "A user may have \(MatchingLimits.openRequests) scheduled or searching requests."
    )

    fileprivate static let servicePaused = DomainError(
        .conflict,
        "service-paused",
        "The service takes no requests at present."
    )

    fileprivate static let termsChanged = DomainError(
        .conflict,
        "terms-changed",
        "The service has changed. Read its prices again."
    )

    fileprivate static let unpaidOrder = DomainError(.conflict, "unpaid-order", "An earlier order must be paid first.")
}
