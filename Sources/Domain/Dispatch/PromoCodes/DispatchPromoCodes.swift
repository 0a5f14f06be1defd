package import DomainAccounts
package import DomainCore
import KVStore

/// A request to create a promo code. Amounts are in minor units.
package struct DispatchPromoDraft: Hashable, Sendable {
    package static let codeCharacters = 1...40

    package var code: String
    /// See ``DispatchPromo/organization``.
    package var organization: OrganizationID
    package var currency: Currency
    package var reduction: PromoTerms.Reduction
    /// Nil is allowed for a fixed amount, and then means that amount.
    package var maxDiscount: Int64?
    package var budget: Int64
    package var startsAt: Instant?
    package var endsAt: Instant?

    package init(
        code: String,
        organization: OrganizationID,
        currency: Currency,
        _ reduction: PromoTerms.Reduction,
        maxDiscount: Int64?,
        budget: Int64,
        startsAt: Instant? = nil,
        endsAt: Instant? = nil
    ) {
        self.code = code
        self.organization = organization
        self.currency = currency
        self.reduction = reduction
        self.maxDiscount = maxDiscount
        self.budget = budget
        self.startsAt = startsAt
        self.endsAt = endsAt
    }

    @inline(never) fileprivate func validated() throws(DomainError) -> PromoTerms {
        var faults = ValidationErrorCollector()
        func check(_ pointer: String, _ value: Int64, upTo limit: Int64 = Money.greatestAmount) {
            if !(1...limit).contains(value) { faults.add(pointer, "out-of-range", "must be from 1 to \(limit)") }
        }
        faults.check("/code", code, characters: Self.codeCharacters)
        if code.contains(where: \.isWhitespace) { faults.add("/code", "blank", "must not contain whitespace") }
        var limit = maxDiscount
        switch reduction {
        case .percent(let percent): check("/percentOff", percent, upTo: 100)
        case .amount(let amount):
            check("/amountOff", amount)
            limit = limit ?? amount
        }
        check("/budget", budget)
        if let maxDiscount { check("/maxDiscount", maxDiscount) }
        if limit == nil { faults.add("/maxDiscount", "missing", "is required with percentOff") }
        if let limit, limit > budget, budget > 0 {
            faults.add("/budget", "out-of-range", "must be at least maxDiscount, which each request reserves")
        }
        if let startsAt, let endsAt, endsAt <= startsAt {
            faults.add("/endsAt", "before-start", "must be after startsAt")
        }
        try faults.finish()
        return PromoTerms(code: DispatchPromo.normalized(code), reduction, maxDiscount: limit ?? 0)
    }
}

/// Creates and lists the promo codes for orders. For admins, because the platform pays the discounts.
package struct DispatchPromoCodes: Sendable {
    let services: Services

    /// - Returns: The outcome. Refusal: `promo-code-taken`.
    /// - Throws: ``DomainError`` `forbidden`, `invalid`; or a store error.
    package func create(
        _ draft: DispatchPromoDraft,
        by actor: Actor,
        once key: RequestKey?,
        answer: (DispatchPromo) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let terms = try admit(draft, by: actor)
        let id: DispatchPromoID = try await services.ids.mint()
        return try await Requests(services).run(key, .init(.dispatchPromo, id)) { txn in
            guard try await txn.displayName(of: draft.organization) != nil else {
                throw DomainError.invalid("/organizationId", "unknown", "must be the id of an organization")
            }
            guard try await txn.dispatchPromo(terms.code) == nil else {
                throw DomainError(.conflict, "promo-code-taken", "This promo code exists already.")
            }
            let budget = Money(draft.budget, draft.currency)
            var promo = DispatchPromo(
                id,
                terms,
                budget: budget,
                startsAt: draft.startsAt,
                endsAt: draft.endsAt,
                createdAt: try await txn.now()
            )
            promo.organization = draft.organization
            txn.put(promo, at: BillingKeys.promo(terms.code))
            return answer(promo)
        }
    }

    /// Ends a code now, unless it has ended. Requests that have reserved its discount keep it.
    ///
    /// - Throws: ``DomainError`` `forbidden`, `not-found`; or a store error.
    package func end(
        _ code: String,
        by actor: Actor,
        once key: RequestKey?,
        answer: (DispatchPromo) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try actor.require(.admin)
        let id: DispatchPromoID = try await services.ids.mint()
        return try await Requests(services).run(key, .init(.dispatchPromo, id)) { txn in
            guard var promo = try await txn.dispatchPromo(code) else {
                throw DomainError.notFound
            }
            let now = try await txn.now()
            promo.endsAt = min(promo.endsAt ?? now, now)
            txn.put(promo, at: BillingKeys.promo(promo.terms.code))
            return answer(promo)
        }
    }

    /// Lists the codes alphabetically.
    ///
    /// - Throws: `forbidden`, or a store error.
    package func list(for actor: Actor, _ page: PageRequest) async throws -> Page<DispatchPromo> {
        try actor.require(.admin)
        let found: Page<Stored<DispatchPromo>> = try await services.database.snapshot().records(
            under: BillingKeys.promos,
            page
        )
        return Page(items: found.items.map(\.record), places: found.places, next: found.next)
    }

    /// Returns whether a code exists and is valid now, even if it is used up.
    package func isValid(_ code: String) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        return try await snapshot.dispatchPromo(code)?.isValid(at: snapshot.timestamp.instant) ?? false
    }

    @inline(never) private func admit(_ draft: DispatchPromoDraft, by actor: Actor) throws(DomainError) -> PromoTerms {
        try actor.require(.admin)
        return try draft.validated()
    }
}
