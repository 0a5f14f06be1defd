import DomainAccounts
package import DomainCore
package import KVStore

/// Changes an order within a transaction.
///
/// ``take(_:by:)`` changes only the editor's copy. ``save()`` then writes the record and all that derives from it:
/// history, facts, index entries, the timer and the associate's release. They can therefore not disagree.
///
/// No reader therefore sees a paid order without its invoice. A refused step commits nothing, so an attempt to enter
/// the order's code is counted in an earlier commit.
package struct OrderEditor {
    package var order: Order
    package let now: Instant
    package let txn: Transaction
    package let context: DispatchContext
    /// The order as it is stored, or nil if it is new.
    private var stored: Order?
    private var unsaved: [OrderHistoryEntry] = []

    /// - Parameter earliest: A lower bound for ``now``: an operator may run a timer before it is due.
    package init(
        _ order: Order,
        _ context: DispatchContext,
        notBefore earliest: Instant = Instant(milliseconds: 0),
        in txn: Transaction
    ) async throws(TransactionError) {
        self.order = order
        now = max(try await txn.now(), earliest)
        self.txn = txn
        self.context = context
        stored = order
        // This also disarms the timer of an order that was stored below level 8.
        if order.endedAt == nil { self.order.endsOnlyByHand = true }
    }

    // MARK: Events

    /// Applies an event.
    ///
    /// - Parameter actor: Nil if no user took the step.
    /// - Throws: `illegal-transition`.
    package mutating func take(_ event: Order.Event, by actor: UserID?) throws(DomainError) {
        guard let next = Order.status(after: event, from: order.status) else {
            throw order.illegalTransition(for: actor.flatMap(order.party))
        }
        if event.changesStatus, !unsaved.contains(where: \.event.changesStatus) { order.lastEvent = event }
        order.status = next
        setTimes(after: event)
        append(event, by: actor)
    }

    /// Applies an event that ends the work, or the wait for it, and bills the order.
    mutating func end(with event: Order.Event, by actor: UserID?) async throws {
        try take(event, by: actor)
        // The request keeps its promo code for the next associate.
        if event.searchesAgain { order.billing.bill = OrderBill(order.bill.currency) } else { try await settleEnd() }
    }

    private mutating func setTimes(after event: Order.Event) {
        switch event {
        case .arrived: order.arrivedAt = now
        case .started: order.startedAt = now
        case .stopped, .finished:
            order.outcome = .completed
            order.endedAt = now
            order.minutes = order.terms.prices.billedMinutes(from: order.startedAt ?? now, to: now)
        case .cancelled, .expired, .reassigned, .requestCancelled, .requestCancelledWithFee, .noShow, .interrupted,
            .replaced:
            order.outcome = event == .noShow ? .noShow : .cancelled
            order.endedAt = now
            order.releasedAt = now
            order.isFeeDue = event == .requestCancelledWithFee || event == .noShow
        case .billed:
            order.billedAt = now
            if order.minutes != nil { order.outcome = .completed }
        case .paid, .paymentSucceeded, .waived:
            order.closedAt = now
            setReleaseTime()
        case .released: setReleaseTime()
        case .archived: order.isArchived = true
        case .doorSeen: order.unansweredDoor = .seen
        case .accepted, .paymentBegan, .paymentDeclined, .cashOffered, .cashDisputed, .refunded, .disputeChanged,
            .corrected:
            break
        }
    }

    private mutating func setReleaseTime() {
        if order.releasedAt == nil { order.releasedAt = min(now, order.paymentDueAt ?? now) }
    }

    private mutating func append(_ event: Order.Event, by actor: UserID?) {
        order.revision += 1
        unsaved.append(OrderHistoryEntry(order.revision, event, status: order.status, actor: actor, at: now))
    }

    // MARK: Saving

    package mutating func save() async throws {
        order.trackDebt(at: now)
        if let stored { try await txn.save(order, replacing: stored) } else { try await txn.insert(order) }
        for entry in unsaved {
            txn.put(entry, at: OrderKeys.history(of: order.id).appending(entry.sequence))
            try await announce(entry)
        }
        if order.awaitsStart, stored?.awaitsStart != true, let startBy = order.startBy {
            try txn.announce(DispatchEvent(.notStarted, order), due: max(now, startBy))
        }
        if stored?.needsCode == true, !order.needsCode { txn.delete(OrderKeys.codeTries(of: order.id)) }
        if stored?.releasedAt == nil, order.releasedAt != nil {
            try await txn.releaseAssociate(order.associate, from: order.id, at: now)
        }
        if unsaved.contains(where: \.event.searchesAgain) { try await txn.searchAgain(after: order, at: now) }
        stored = order
        unsaved = []
    }

    private func announce(_ entry: OrderHistoryEntry) async throws {
        switch entry.event {
        case .accepted: try txn.announce(DispatchEvent(.late, order), due: order.arriveBy)
        case .started: try txn.announce(DispatchEvent(.overrun, order), due: order.overrunAt ?? now)
        case .cashDisputed: try txn.announce(DispatchEvent(.cashContested, order, by: entry.actor), due: now)
        default: break
        }
        let reversal = stored.flatMap { OrderReversal(from: $0, to: order) }
        guard reversal != nil || entry.event.isAnnounced else { return }
        let fact = OrderFact(order, entry, reversal: reversal)
        try await txn.schedule(fact, inLine: order.id.rawValue, at: Home(namedBy: order.id), due: now)
    }
}

// MARK: Changes that begin with the request

extension OrderEditor {
    /// Creates the order of an accepted offer or assignment.
    package static func create(
        _ id: OrderID,
        from request: DispatchRequest,
        associate: UserID,
        _ context: DispatchContext,
        in txn: Transaction
    ) async throws -> Order {
        let code = Digits.text(Int(context.secrets.random(7).reduce(0) { $0 << 8 | UInt64($1) } % 10_000), 4)
        let order = Order(id, from: request, associate: associate, code: code, at: try await txn.now())
        var editor = try await OrderEditor(order, context, in: txn)
        editor.stored = nil
        editor.append(.accepted, by: associate)
        try await editor.save()
        return editor.order
    }

    /// Ends the order of a request that is being cancelled. Only the requester's own cancellation can cost the fee.
    ///
    /// - Throws: `illegal-transition` once the order has ended or, for the requester, has started; or a store error.
    @discardableResult
    package static func cancelWithRequest(
        _ id: OrderID,
        by user: UserID?,
        _ context: DispatchContext,
        in txn: Transaction
    ) async throws -> Order {
        guard let order = try await txn.order(id)?.record else {
            throw TransactionError.unreadable("order \(id) of a matched request is missing")
        }
        if order.status == .started, user == order.requester {
            throw order.illegalTransition(for: user.flatMap(order.party))
        }
        var editor = try await OrderEditor(order, context, in: txn)
        if user == order.requester {
            try await editor.cancelByRequester()
        } else {
            try await editor.end(with: .requestCancelled, by: user)
        }
        try await editor.save()
        return editor.order
    }

    private mutating func cancelByRequester() async throws {
        let fee = order.cancellationFee(at: now)
        if try await interrupt(fee: fee, by: order.requester) { return }
        try await end(with: fee == nil ? .requestCancelled : .requestCancelledWithFee, by: order.requester)
    }

    /// Cancels the request of an order that has ended by another event than the request's own cancellation.
    func cancelRequest(by actor: UserID?) async throws {
        var request = try await DispatchRequestEditor(order.request, in: txn)
        try await request.cancel(by: actor)
        try await request.save()
    }
}

extension Order {
    /// Whether the order is ongoing and its work, which needs the requester's code, has not started.
    var needsCode: Bool { status == .accepted || status == .arrived }

    fileprivate var awaitsStart: Bool { status == .arrived && endsOnlyByHand }
}

extension Order.Event {
    /// Whether the order ends while its request goes on with another associate.
    var searchesAgain: Bool { self == .cancelled || self == .expired || self == .reassigned || self == .replaced }

    /// Whether the event gets an ``OrderFact`` even without an ``OrderReversal``.
    fileprivate var isAnnounced: Bool {
        changesStatus || self == .cashOffered || self == .corrected || self == .cashDisputed
    }
}
