import DomainAccounts
public import DomainCore
import DomainEvents
import DomainPayments
import KVStore

/// Manages promo codes. A reservation does not check the version of its code, so a reservation that is made during a
/// change may get the earlier terms.
public struct PromoCodes: Sendable {
    let context: TicketContext
    let requests: Requests

    init(_ context: TicketContext) {
        self.context = context
        requests = Requests(context.services)
    }

    /// A promo code and its usage.
    public struct Used: Hashable, Sendable {
        public let code: PromoCode
        /// The event's currency.
        public let currency: Currency
        /// The sum of the discounts on held and sold places, in minor units. Refunded places still count.
        public let discount: Int64
        /// The number of discounted places. A table counts as one.
        public let tickets: Int64
    }

    /// Creates a promo code. Restricted to the event's organizers.
    ///
    /// - Parameter answer: Builds the response.
    /// - Returns: The outcome. Refusals: `promo-code-taken`.
    /// - Throws: ``DomainError``: `not-found`, also if the user is not an organizer, or `invalid`; or
    ///   ``TransactionError``.
    public func make(
        _ code: PromoCode,
        by user: UserID,
        once key: RequestKey?,
        answer: (Used) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try Self.validate(code)
        return try await requests.run(key, .init(.event, code.event)) { txn in
            let event = try await context.event(code.event, organizedBy: user, or: .notFound, in: txn)
            try await Self.requireTypes(of: code, in: txn)
            guard try await txn.promoCode(code.code, of: event.id) == nil else {
                throw DomainError(.conflict, "promo-code-taken", "The event already has this promo code.")
            }
            var made = code
            made.made = try await txn.now()
            txn.put(made, at: made.key)
            let owner = event.organizationID
            try await context.services.recordActivity(.promoCodeCreated, by: user, for: owner, event: event.id, in: txn)
            return answer(Used(code: made, currency: event.currency, discount: 0, tickets: 0))
        }
    }

    static func requireTypes(of code: PromoCode, in txn: Transaction) async throws {
        for (position, type) in code.types.enumerated()
        where try await txn.get(TicketKeys.type(type, of: code.event).bytes) == nil {
            let pointer = "/ticketTypeIds/\(position)"
            throw DomainError.invalid(pointer, "unknown-ticket-type", "must be a ticket type of the event")
        }
    }

    static func validate(_ code: PromoCode) throws(DomainError) {
        var faults = ValidationErrorCollector()
        faults.check("/code", code.code, characters: 1...40)
        if code.code.contains(where: \.isWhitespace) { faults.add("/code", "blank", "must not contain whitespace") }
        if let starts = code.starts, let ends = code.ends, ends < starts {
            faults.add("/endsAt", "before-start", "must not be before startsAt")
        }
        try faults.finish()
    }

    /// Returns whether a draft names a promo code that is currently valid and applies to one of its items. A code that
    /// is used up still counts as valid.
    package func isCodeValid(in draft: ReservationDraft) async throws -> Bool {
        guard let text = draft.promoCode else { return false }
        let found = try await context.services.database.snapshot().promoCode(text, of: draft.event)
        let now = try await context.now()
        return found?.applies(toAnyOf: draft.items.map(\.type), at: now) ?? false
    }

    /// Returns the number of a draft's places that its promo code can still discount, given the uses and the budget
    /// that are left. The smallest discounts are counted first.
    ///
    /// - Parameter replaced: The hold that the draft replaces. Its uses of the code are available again.
    package func coveredPlaces(in draft: ReservationDraft, replacing replaced: Reservation?) async throws -> Int {
        let snapshot = try await context.services.database.snapshot()
        guard let text = draft.promoCode, let code = try await snapshot.promoCode(text, of: draft.event),
            let offer = try await Offers.read(draft.event, snapshot)
        else { return 0 }
        let wanted = draft.items.compactMap { item in
            offer.type(item.type).map { Reservation.Item(item.quantity, of: $0) }
        }
        let step = context.payments.step(of: offer.sales.currency)
        let items = (try? code.discounted(wanted, step: step, at: snapshot.timestamp.instant)) ?? []
        var used = try await snapshot.uses(of: code)
        if let replaced, replaced.promoCode == PromoCode.keyText(code.code) {
            used.discount -= replaced.discount
            used.tickets -= replaced.discountedPlaces
        }
        var covered = 0
        for discount in items.flatMap({ Array(repeating: $0.discount, count: Int($0.quantity)) }).sorted()
        where discount > 0 {
            used = (used.discount + discount, used.tickets + 1)
            guard used.discount <= code.budget ?? .max, used.tickets <= code.ticketLimit ?? .max else { break }
            covered += 1
        }
        return covered
    }

    /// Returns the error for a draft that needs more uses or budget than its promo code has left.
    func refusal(of draft: ReservationDraft, replacing replaced: Reservation?) async throws -> DomainError {
        let covered = try await coveredPlaces(in: draft, replacing: replaced)
        guard covered > 0 else { return .promoExhausted }
        return DomainError(.conflict, "promo-exhausted", "The promo code covers only \(covered) of these places.")
    }

    /// Returns one promo code. Restricted to the event's organizers.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer; or ``TransactionError``.
    package func code(_ text: String, of event: EventID, for user: UserID) async throws -> Used {
        let snapshot = try await context.services.database.snapshot()
        let event = try await context.event(event, organizedBy: user, or: .notFound, in: snapshot)
        guard let code = try await snapshot.promoCode(text, of: event.id) else { throw DomainError.notFound }
        let counts = try await snapshot.uses(of: code)
        return Used(code: code, currency: event.currency, discount: counts.discount, tickets: counts.tickets)
    }

    /// Returns an event's promo codes in alphabetical order. Restricted to its organizers.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer; or ``TransactionError``.
    public func list(of event: EventID, for user: UserID, _ page: PageRequest) async throws -> Page<Used> {
        let snapshot = try await context.services.database.snapshot()
        let event = try await context.event(event, organizedBy: user, or: .notFound, in: snapshot)
        let found: Page<Stored<PromoCode>> = try await snapshot.records(
            under: TicketKeys.promoCodes(of: event.id),
            page
        )
        var items: [Used] = []
        for code in found.items.map(\.record) {
            let counts = try await snapshot.uses(of: code)
            items.append(Used(code: code, currency: event.currency, discount: counts.discount, tickets: counts.tickets))
        }
        return Page(items: items, places: found.places, next: found.next)
    }
}

extension RecordView {
    func promoCode(_ typed: String, of event: EventID) async throws(TransactionError) -> PromoCode? {
        let codes = TicketKeys.promoCodes(of: event)
        return try await record(PromoCode.self, under: codes, matching: typed, spelling: PromoCode.keyText)?.record
    }
}

extension Snapshot {
    fileprivate func uses(of code: PromoCode) async throws(TransactionError) -> (discount: Int64, tickets: Int64) {
        let text = PromoCode.keyText(code.code)
        let keys = [PromoCount.discount, .tickets].map { TicketKeys.uses($0, of: text, at: code.event).bytes }
        let counts = try await get(keys).map { entry in
            if case .counter(let count) = entry?.content { count } else { Int64(0) }
        }
        return (counts[0], counts[1])
    }
}

extension PromoCode {
    fileprivate func applies(toAnyOf wanted: [TicketTypeID], at now: Instant) -> Bool {
        isValid(at: now) && wanted.contains { types.isEmpty || types.contains($0) }
    }

    /// Returns `items` with this code's discount applied.
    ///
    /// - Parameter step: Discounted prices are rounded down to a multiple of this, so that a card can pay them.
    /// - Throws: `invalid` if the code is not valid at `now` or applies to none of the items.
    func discounted(_ items: [Reservation.Item], step: Int64, at now: Instant) throws(DomainError) -> [Reservation.Item]
    {
        guard applies(toAnyOf: items.map(\.type), at: now) else { throw .unknownPromoCode }
        return items.map { item in
            guard types.isEmpty || types.contains(item.type) else { return item }
            let exact = discount.of(price: item.price)
            return item.discounted(by: exact + (item.price - exact) % step)
        }
    }
}

extension DomainError {
    static let promoExhausted = DomainError(.conflict, "promo-exhausted", "The promo code is used up.")
    static let unknownPromoCode = DomainError.invalid(
        "/promoCode",
        "unknown-promo-code",
        "must be a currently valid code of the event that applies to at least one item"
    )
}
