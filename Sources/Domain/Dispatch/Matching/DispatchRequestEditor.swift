import DomainAccounts
package import DomainCore
package import KVStore

/// Changes a request in a transaction, together with its offer, its associate, its timer and its queue entry.
///
/// ``DispatchRequest`` describes the states.
struct DispatchRequestEditor {
    var request: DispatchRequest
    let now: Instant
    private let original: DispatchRequest?
    let txn: Transaction
    private var events: [(kind: DispatchEvent.Kind, associate: UserID?, actor: UserID?)] = []

    /// When the ``MatchingPass`` for a request that begins to wait is due.
    enum NextPass {
        case now
        /// The operation looks for an associate after the commit. The job only matters if that fails or finds nobody.
        case fallback
    }

    /// - Parameter earliest: A timer's due time, which is in the future if an operator has run the job early.
    init(_ id: DispatchRequestID, notBefore earliest: Instant? = nil, in txn: Transaction) async throws {
        guard let found = try await txn.dispatchRequest(id)?.record else { throw DomainError.notFound }
        let time = try await txn.now()
        request = found
        now = max(time, earliest ?? time)
        original = found
        self.txn = txn
    }

    init(new request: DispatchRequest, in txn: Transaction) {
        self.request = request
        now = request.createdAt
        original = nil
        self.txn = txn
    }

    // MARK: Searching

    mutating func beginSearch() throws {
        try take(.begin)
        request.searchFrom = now
    }

    mutating func searchAgain(after order: Order) throws {
        try take(.searchAgain)
        request.searchFrom = now
        request.order = nil
        request.asked = []
        request.excluded = request.excluded.suffix(MatchingLimits.offersPerSearch) + [order.associate]
        announce(order.awaitsMinutes ? .searchResumedAfterWork : .searchResumed)
    }

    mutating func giveUpIfLate() async throws {
        guard request.isWaiting, now >= request.searchUntil else { return }
        try await giveUp()
    }

    /// Ends a waiting search if its requester is blocked, its service is hidden, or its organization is suspended.
    mutating func giveUpIfBarred() async throws {
        guard request.isWaiting, try await txn.isBarred(request.terms, for: request.requester) else { return }
        events.removeAll { $0.kind == .searchResumed || $0.kind == .searchResumedAfterWork }
        try await giveUp()
    }

    /// Ends a request whose time passed while no timer ran. Managers can still assign it.
    mutating func giveUpAsMissed() async throws {
        try beginSearch()
        try await giveUp()
        try await closeAssignment(as: .assignmentRevoked, by: nil)
    }

    private mutating func giveUp() async throws {
        try take(.giveUp)
        try await txn.returnPromo(request.billing.promo, of: request.id.rawValue)
        announce(.unserved)
    }

    /// Cancels the request. Its order, if it has one, must be ended separately.
    mutating func cancel(by actor: UserID? = nil) async throws {
        try take(.cancel)
        announce(.requestCancelled, by: actor)
        try await closeAssignment(as: .assignmentRevoked, by: actor)
        if request.openOffer != nil { try await closeOffer(as: .withdrawn) }
        // An order settles the promo code's reservation itself.
        if request.order == nil { try await txn.returnPromo(request.billing.promo, of: request.id.rawValue) }
    }

    mutating func erase() {
        request.details.erase()
        request.requiredSkills = []
    }

    // MARK: Offers

    /// Makes an offer, unless the request or the associate has changed since the associate was chosen.
    ///
    /// - Returns: Whether the offer was made.
    mutating func makeOffer(_ id: DispatchOfferID, to user: UserID, meters: Int) async throws -> Bool {
        guard let search = AssociateSearch(request), search.isWaiting(at: now), search.mayAsk(user),
            var associate = try await txn.associate(user)?.record, associate.isFree,
            let engagement = try await txn.engagement(of: user, in: search.organization),
            Qualification(engagement).covers(search)
        else { return false }
        if try await txn.isBlocked(user) { return false }
        if try await txn.isBooked(associate, during: request, at: now) { return false }
        request.missed.removeAll { $0 == user }
        let offer = DispatchOffer(id, of: request, to: user, meters: meters, at: now)
        try txn.insert(offer, at: MatchingKeys.offer(id, to: user))
        associate.task = .offer(id)
        txn.put(associate, at: MatchingKeys.associate(user))
        request.openOffer = .init(id: id, associate: user, expiresAt: offer.expiresAt)
        request.asked.append(user)
        request.offers += 1
        announce(.offered, associate: user)
        return true
    }

    /// Ends the open offer without an order, and the search too if its time is over.
    @discardableResult
    mutating func endOffer(as status: DispatchOffer.Status) async throws -> DispatchOffer {
        let offer = try await closeOffer(as: status)
        if status == .expired { request.missed.append(offer.associate) }
        try await giveUpIfLate()
        return offer
    }

    /// Accepts the open offer. The order must be created in the same transaction.
    mutating func accept(as order: OrderID) async throws {
        try take(.accept)
        request.order = order
        request.missed = []
        request.droppedBy = nil
        try await closeOffer(as: .accepted)
    }

    @discardableResult
    mutating func closeOffer(as status: DispatchOffer.Status) async throws -> DispatchOffer {
        guard let open = request.openOffer, var offer = try await txn.dispatchOffer(open.id, to: open.associate),
            var associate = try await txn.associate(open.associate)?.record, associate.offer == open.id
        else { throw TransactionError.unreadable("request \(request.id) and its associate disagree about the offer") }
        request.openOffer = nil
        offer.status = status
        offer.order = request.order
        associate.task = request.order.map(Associate.Work.order) ?? Associate.Work.none
        if status == .expired { associate.expiries += 1 } else if status != .withdrawn { associate.expiries = 0 }
        if associate.expiries >= MatchingLimits.expiries {
            associate.isOnline = false
            announce(.wentOffline, associate: associate.user)
        }
        txn.put(offer, at: MatchingKeys.offer(offer.id, to: offer.associate))
        txn.put(associate, at: MatchingKeys.associate(associate.user))
        return offer
    }

    // MARK: Saving

    /// Notes an event, which ``save(nextPass:)`` schedules.
    mutating func announce(_ kind: DispatchEvent.Kind, associate: UserID? = nil, by actor: UserID? = nil) {
        events.append((kind, associate, actor))
    }

    mutating func take(_ event: DispatchRequest.Event) throws {
        let next = try DispatchRequest.lifeCycle.next(from: request.status, on: event) { $0.name }
        request.status = next ?? request.status
    }

    /// Writes the changes. Call it once.
    mutating func save(nextPass: NextPass = .now) async throws {
        guard request != original else { return }
        request.revision += 1
        if request.status == .searching, original?.status != .searching {
            request.avoided = try await txn.avoidedAssociates(of: request.requester)
        }
        if request.isOpen, request.details.startsAt != nil { request.searchesUntilStart = true }
        if let original { try await txn.save(request, replacing: original) } else { try await txn.insert(request) }
        if request.isWaiting, original?.isWaiting != true {
            let due = nextPass == .now ? now : MatchingPass.tick(after: now)
            try txn.schedule(MatchingPass(for: request), at: MatchingKeys.passHome, due: due)
        }
        if original == nil, request.status == .scheduled {
            announce(.booked, by: request.details.enteredBy ?? request.requester)
        }
        for (kind, associate, actor) in events {
            try txn.announce(DispatchEvent(kind, request, associate: associate, by: actor), due: now)
        }
    }
}

extension Transaction {
    /// Frees an associate for further offers. Does nothing unless they hold that order.
    ///
    /// This schedules no pass: as long as any request waits, a ``MatchingPass`` runs every second.
    package func releaseAssociate(_ user: UserID, from order: OrderID, at now: Instant) async throws {
        guard var found = try await associate(user)?.record, found.order == order else { return }
        found.task = .none
        found.lastOrderAt = now
        put(found, at: MatchingKeys.associate(user))
        try await wakeAssignments(of: found)
    }

    /// Begins a new search for a matched request whose associate has cancelled or has lost the order. The request of an
    /// erased requester is cancelled instead.
    func searchAgain(after order: Order, at now: Instant) async throws {
        var editor = try await DispatchRequestEditor(order.request, notBefore: now, in: self)
        guard editor.request.status == .matched else { return }
        if editor.request.details.place == nil {
            try await editor.cancel()
            // The order has left the promo code reserved for a search that will not happen.
            try await returnPromo(editor.request.billing.promo, of: order.request.rawValue)
        } else {
            try editor.searchAgain(after: order)
            try await editor.giveUpIfBarred()
        }
        try await editor.save()
    }
}
