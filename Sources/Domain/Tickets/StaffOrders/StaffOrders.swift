import DomainAccounts
package import DomainCore
import DomainEvents
import DomainNotifications
import DomainPayments
package import KVStore

/// Manages the tickets that organizers add for a guest. An order is free, paid offline, unpaid, or held until the guest
/// pays through a link.
///
/// Like complimentary tickets, orders use blocked places first, and ignore the sale period and the limit per user. The
/// holder is the guest user of the guest's email address, even if an account has that address. If the guest has no
/// address, the organization keeps the tickets.
package struct StaffOrders: Sendable {
    package struct Draft: Sendable {
        package enum Settlement: Sendable {
            case free
            /// The tickets are issued with an offline payment. What it leaves unpaid is due in two weeks.
            case offline(OfflineSale.Entry)
            /// The guest is emailed a link to pay. By default, the places are held for two weeks or until the event
            /// begins, whichever is sooner, but for at least one day.
            case link(payBy: Instant?)
            /// The tickets are issued unpaid, with an invoice. By default, the invoice is due in two weeks. Staff are
            /// notified when it is overdue, and the tickets stay valid.
            case invoice(payBy: Instant?)
        }

        let item: ReservationDraft.Item
        let name: String
        let email: String?
        package let settlement: Settlement
        package var billing: BillingDetails?

        package init(_ item: ReservationDraft.Item, name: String, email: String?, _ settlement: Settlement) {
            self.item = item
            self.name = name
            self.email = email
            self.settlement = settlement
        }
    }

    /// The default time that a guest has to pay.
    static let usualTerm = Duration.days(14)
    static let longestTerm = Duration.days(366)
    /// The number of orders for one place that a commit can hold, even if each creates the guest user of an address.
    package static let ordersPerCommit = 10

    let reservations: Reservations
    let observers: [any SaleObserver.Type]
    /// Whether the site can send emails.
    let hasMail: Bool

    var context: TicketContext { reservations.context }
    var services: Services { context.services }

    /// Whether guests can be sent a link to pay.
    package var offersLinks: Bool { hasMail && context.payments.hasGateway }

    /// Creates an order for a guest. The event may be a draft or closed, but not cancelled or hidden by an admin.
    ///
    /// - Returns: The outcome. Refusals: `sold-out`, and `event-closed` if the event is cancelled.
    /// - Throws: ``DomainError`` `not-found`, also if the caller is not an organizer, or `invalid`.
    package func add(
        _ draft: Draft,
        to eventID: EventID,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let order = try await prepare(draft, for: eventID)
        return try await Requests(services).run(key, .init(.reservation, order.id)) { txn in
            let event = try await sellingEvent(eventID, for: key.caller, in: txn)
            return answer(try await add(order, to: event, by: key.caller, in: txn))
        } explaining: { _, refusedKey in
            Reservations.refusal(at: refusedKey)
        }
    }

    /// Creates the orders of several guests in one commit, so that all of them get their tickets or none does. Each
    /// draft must be for one place.
    ///
    /// - Parameter answer: Builds the response from the orders' ids, which are in the order of the drafts.
    /// - Returns: The outcome, with the same refusals as for one order.
    package func add(
        all drafts: [Draft],
        to eventID: EventID,
        once key: RequestKey,
        answer: ([ReservationID]) -> RecordedResponse
    ) async throws -> IdempotentResult {
        precondition((1...Self.ordersPerCommit).contains(drafts.count), "one commit must hold all the orders")
        var orders: [NewOrder] = []
        for draft in drafts { orders.append(try await prepare(draft, for: eventID)) }
        return try await Requests(services).run(key, .init(.reservation, orders[0].id)) { txn in
            let event = try await sellingEvent(eventID, for: key.caller, in: txn)
            for order in orders { _ = try await add(order, to: event, by: key.caller, in: txn) }
            return answer(orders.map(\.id))
        } explaining: { _, refusedKey in
            Reservations.refusal(at: refusedKey)
        }
    }

    /// Records an offline payment of an unpaid order, or records the payment and issues the tickets of an order that
    /// awaits payment through its link. A part payment leaves the rest due. After the event's cancellation, this method
    /// records only the money. With ``OfflineSale/Entry/allowsExcess``, it also records money for a sale that is
    /// already paid, or for an order whose hold has ended.
    ///
    /// - Returns: The outcome. Refusals: `already-paid`, `payment-in-progress`, and `event-closed` if the event is
    ///   cancelled.
    /// - Throws: ``DomainError`` `not-found`, `hold-expired` or `invalid`.
    package func recordPayment(
        _ entry: OfflineSale.Entry,
        of id: ReservationID,
        once key: RequestKey,
        answer: (VisibleReservation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let known = try await reservations.find(id, for: key.caller, in: services.database.snapshot()).record
        guard known.staffOrder != nil || known.isPaidOnline && entry.allowsExcess else { throw DomainError.notFound }
        try await reservations.closeCheckout(of: id, by: key.caller)
        let homes = Array(repeating: Home(of: known.event), count: Int(known.places))
        let tickets = try await services.ids.mint(at: homes).sorted().map { TicketID($0) }
        return try await Requests(services).run(key, .init(.reservationChange, id)) { txn in
            guard let held = try await txn.reservation(id, of: known.holder) else { throw DomainError.notFound }
            let event = try await context.event(held.event, organizedBy: key.caller, or: .notFound, in: txn)
            let isExcess = entry.allowsExcess && (held.isLapsedOrder || held.isPricedSale)
            let isTooLate = event.status == .cancelled && !held.isSold
            if held.outstanding > 0 || isExcess || isTooLate {
                let newID = ReservationID(tickets[0].rawValue)
                let sale = try await addPayment(entry, to: held, newID: newID, by: key.caller, in: txn)
                try await log(.offlineSaleRecorded, held, amount: sale.money, of: event, by: key.caller, in: txn)
                return answer(VisibleReservation(try await txn.reservation(id, of: known.holder) ?? held))
            }
            try event.requireStaffSales()
            try held.requireHold(at: try await txn.now())
            return answer(try await issue(held, replacing: held, tickets, entry, of: event, by: key.caller, in: txn))
        }
    }

    /// Records an offline payment of an order that awaits payment through its link, and issues its tickets. The payment
    /// gets the order's id.
    package func payHold(
        _ held: Reservation,
        with entry: OfflineSale.Entry,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        let event = try await context.event(held.event, organizedBy: user, or: .notFound, in: txn)
        try event.requireStaffSales()
        try held.requireHold(at: try await txn.now())
        let homes = Array(repeating: Home(of: held.event), count: Int(held.places))
        let tickets = try await services.ids.mint(at: homes).sorted().map { TicketID($0) }
        _ = try await issue(held, replacing: held, tickets, entry, of: event, by: user, in: txn)
    }

    // MARK: Steps

    /// A valid draft with its ids. They are minted beforehand, because a transaction's closure may run several times.
    private struct NewOrder {
        let draft: Draft
        let places: ReservationDraft
        let id: ReservationID
        let tickets: [TicketID]
    }

    private func prepare(_ draft: Draft, for event: EventID) async throws -> NewOrder {
        try validate(draft)
        let places = ReservationDraft(event: event, items: [draft.item])
        try places.validate(context.settings)
        let tickets = try await reservations.mintTickets(for: places)
        let id = ReservationID(try await services.ids.mint(at: [Home(of: event)])[0])
        return NewOrder(draft: draft, places: places, id: id, tickets: tickets)
    }

    private func add(
        _ order: NewOrder,
        to event: Event,
        by user: UserID,
        in txn: Transaction
    ) async throws -> VisibleReservation {
        let draft = order.draft
        let tickets = order.tickets
        let now = try await txn.now()
        var holder = UserID.keeper(of: event.id)
        if let email = draft.email { holder = try await txn.guestUser(for: email, context.secrets).id }
        let block = try await txn.ticketType(draft.item.type, of: event.id)?.details.blocked ?? 0
        var held = Reservation(
            id: order.id,
            of: holder,
            to: event.id,
            try await reservations.take(order.places, in: txn),
            event.currency,
            made: now,
            expires: try Self.endOfHold(draft.settlement, of: event, at: now)
        )
        held.staffOrder = StaffOrder(name: holder.isGuest ? nil : draft.name)
        held.staffOrder?.blocked = min(block, draft.item.quantity)
        held.billing = draft.billing
        if holder.isGuest {
            let language = try await txn.noticePreferences(of: user)?.language
            held.guest = GuestMark(visit: order.id.rawValue, name: draft.name, language: language?.rawValue)
        }
        switch draft.settlement {
        case .free:
            held.staffOrder?.blocked = 0
            return try await issue(held, replacing: nil, tickets, nil, of: event, by: user, in: txn)
        case .offline(let entry):
            return try await issue(held, replacing: nil, tickets, entry, of: event, by: user, in: txn)
        case .invoice(let payBy):
            try held.requirePrice()
            let price = held.total.amount
            held.staffOrder?.price = price
            held.staffOrder?.payBy = try Self.checked(payBy, at: now) ?? now.advanced(by: Self.usualTerm)
            held.billing = draft.billing ?? BillingDetails()
            try txn.schedule(OrderMail(.request, held, by: user), at: services.now)
            return try await issue(held, replacing: nil, tickets, nil, of: event, by: user, in: txn)
        case .link:
            try await requestPayment(of: held, to: event, by: user, in: txn)
            return VisibleReservation(reservation: held, status: .held, tickets: [])
        }
    }

    @inline(never)
    private func validate(_ draft: Draft) throws(DomainError) {
        var errors = ValidationErrorCollector()
        errors.check("/name", draft.name, characters: 1...TicketAttendee.nameLimit)
        if let rule = draft.email.flatMap(Profile.violatedRule(ofNewAddress:)) {
            errors.add("/email", "no-address", rule)
        }
        draft.billing?.validate(&errors)
        if case .link = draft.settlement {
            if draft.email == nil { errors.add("/email", "missing", "is required to send a link") }
            if !offersLinks {
                errors.add("/payment", "unsupported", "cannot be a link: this site has no mail or no cards")
            }
        }
        try errors.finish()
    }

    func sellingEvent(_ id: EventID, for user: UserID, in txn: Transaction) async throws -> Event {
        let event = try await context.event(id, organizedBy: user, or: .notFound, in: txn)
        try event.requireStaffSales()
        return event
    }

    private static func endOfHold(_ settlement: Draft.Settlement, of event: Event, at now: Instant) throws -> Instant {
        guard case .link(let payBy) = settlement else { return now }
        let usual = now.advanced(by: usualTerm)
        // The default hold lasts at least one day, so that a guest who is added on the day can still pay at the door.
        return try checked(payBy, at: now)
            ?? min(usual, max(event.details.starts ?? usual, now.advanced(by: .days(1))))
    }

    static func checked(_ payBy: Instant?, at now: Instant) throws -> Instant? {
        guard let payBy else { return nil }
        guard now < payBy, payBy <= now.advanced(by: longestTerm) else {
            throw DomainError.invalid("/payBy", "out-of-range", "must be a time within the next year")
        }
        return payBy
    }

    private func requestPayment(
        of held: Reservation,
        to event: Event,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        try held.requirePrice()
        var errors = ValidationErrorCollector()
        context.payments.check(held.total, source: "/payment", amount: "/payment", currency: "/payment", &errors)
        try errors.finish()
        try await txn.insert(held)
        try txn.schedule(OrderMail(.request, held, by: user), at: services.now)
        try await log(.guestAdded, held, of: event, by: user, in: txn)
    }

    /// Turns held places into tickets for which the platform takes no money. `entry` is the first offline payment, or
    /// nil for a free or unpaid order. `old` is the stored hold, or nil for a new order.
    private func issue(
        _ held: Reservation,
        replacing old: Reservation?,
        _ ids: [TicketID],
        _ entry: OfflineSale.Entry?,
        of event: Event,
        by user: UserID,
        in txn: Transaction
    ) async throws -> VisibleReservation {
        let now = try await txn.now()
        var order = held
        order.items = held.items.map { $0.discounted(by: $0.price) }
        order.isComplimentary = true
        // Clear what is left of an online payment: the guest may have tried a card, or chosen a gift to pay with it.
        order.payment = nil
        order.addedGift = nil
        order.includesGift = false
        var tickets = order.makeTickets(ids)
        if order.isKeptByStaff { for index in tickets.indices { tickets[index].acceptedAt = now } }
        try order.take(.pay)
        if let entry {
            order.staffOrder?.price = held.total.amount
            let payBy = old?.expires ?? now.advanced(by: Self.usualTerm)
            try await takeFirstPayment(entry, of: &order, restBy: payBy, at: event, by: user, in: txn)
        }
        if let old { try await txn.save(order, replacing: old) } else { try await txn.insert(order) }
        try await order.sell(tickets, services, issuer: user, in: txn)
        try await issueInvoice(of: order, in: txn)
        try await log(old == nil ? .guestAdded : .offlineSaleRecorded, order, of: event, by: user, in: txn)
        let sales = try await txn.ticketSales(of: event.id)
        let shown = tickets.map { context.shown($0, to: order.isKeptByStaff ? order.holder : user, sales) }
        return VisibleReservation(reservation: order, status: .paid, tickets: shown)
    }

    /// Records the offline payment with which an order's tickets are issued, and asks the guest for any rest.
    private func takeFirstPayment(
        _ entry: OfflineSale.Entry,
        of order: inout Reservation,
        restBy payBy: Instant,
        at event: Event,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        let unpaid = order
        let sale = try await order.receive(entry, newID: order.id, for: event.organizationID, at: txn.now())
        try await save(sale, replacing: nil, in: txn)
        if order.isUnpaid {
            order.staffOrder?.payBy = payBy
            try txn.schedule(OrderMail(.request, order, by: user), at: services.now)
        } else if order.price == sale.money {
            // An order without a price of its own is reported as paid with its tickets. See `TicketsBought`.
            order.staffOrder?.price = nil
        } else {
            try await order.followChange(since: unpaid, by: user, at: services.now, in: txn)
        }
    }

    func log(
        _ action: ActivityAction,
        _ order: Reservation,
        amount: Money? = nil,
        of event: Event,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        try await services.recordActivity(
            action,
            by: user,
            for: event.organizationID,
            event: event.id,
            subject: order.id.rawValue,
            amount: amount ?? order.paidOffline,
            in: txn
        )
    }

    func save(_ sale: OfflineSale, replacing old: OfflineSale?, in txn: Transaction) async throws {
        if old == nil { try Postmark.check(sale.payment.postmarkedOn, receivedOn: sale.date) }
        try await txn.saveAndCount(sale, replacing: old)
        for observer in observers { try await observer.offlineSaleChanged(sale, from: old, in: txn) }
    }
}

extension Event {
    fileprivate func requireStaffSales() throws(DomainError) {
        if isHiddenByAdmin { throw .hiddenEvent }
        guard status != .cancelled else { throw .salesClosed(status) }
    }
}

extension Reservation {
    fileprivate func requirePrice() throws(DomainError) {
        if total.amount == 0 { throw .invalid("/payment", "free-places", "must be free: these tickets have no price") }
    }
}

extension ActivityAction {
    fileprivate static let guestAdded = ActivityAction("guest-added", "added a guest")
    static let offlineSaleRecorded = ActivityAction(
        "offline-sale-recorded",
        "recorded a payment for tickets"
    )
}
