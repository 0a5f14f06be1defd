import DomainAccounts
package import DomainCore
import DomainEvents
package import KVStore

/// Moves amounts in and out of a promo code's budget.
///
///     request made     reserves `maxDiscount`
///     work ended       keeps only the discount of the bill
///     bill raised      reserves the higher discount, as far as the budget allows
///     order closed     the discount is used
///     otherwise        everything returns
extension Transaction {
    /// Reserves a code's maximum discount for a request. The code may be in upper or lower case.
    ///
    /// - Throws: ``DomainError`` `unknown-promo-code` or `promo-exhausted`; or ``TransactionError``.
    package func reservePromo(
        _ code: String,
        for request: UInt64,
        under terms: RequestTerms,
        at now: Instant
    ) async throws -> PromoTerms {
        var promo = try Self.usable(try await dispatchPromo(code, for: terms.organization), under: terms, at: now)
        promo.reserved += promo.terms.maxDiscount
        put(promo, at: BillingKeys.promo(promo.terms.code))
        let use = PromoUse(code: promo.terms.code, request: request, amount: promo.terms.maxDiscount)
        try insert(use, at: BillingKeys.use(of: use.code, by: request))
        return promo.terms
    }

    /// Returns a request's reservation to the budget, unless it has been returned or used.
    package func returnPromo(_ terms: PromoTerms?, of request: UInt64) async throws {
        try await keepPromo(terms, of: request, amount: 0)
    }

    /// Lowers a request's reservation to an amount.
    ///
    /// - Parameter order: The order that uses the amount for good, or nil to keep it reserved.
    func keepPromo(_ terms: PromoTerms?, of request: UInt64, amount: Int64, usedBy order: UInt64? = nil) async throws {
        guard let code = terms?.code else { return }
        let key = BillingKeys.promo(code)
        let useKey = BillingKeys.use(of: code, by: request)
        guard var use = try await record(PromoUse.self, at: useKey)?.record, use.order == nil else { return }
        guard var promo = try await record(DispatchPromo.self, at: key)?.record, amount <= use.amount else {
            throw TransactionError.unreadable("request \(request) has an invalid reservation of a promo code")
        }
        promo.reserved -= use.amount
        if order == nil { promo.reserved += amount } else { promo.used += amount }
        put(promo, at: key)
        use.amount = amount
        use.order = order
        if amount == 0 { delete(useKey) } else { put(use, at: useKey) }
    }

    /// Raises a request's reservation to an amount, or as far as the budget allows, and returns what is reserved then.
    func raisePromo(_ terms: PromoTerms, of request: UInt64, to amount: Int64) async throws -> Int64 {
        let key = BillingKeys.promo(terms.code)
        let useKey = BillingKeys.use(of: terms.code, by: request)
        let reserved = try await record(PromoUse.self, at: useKey)?.record.amount ?? 0
        guard var promo = try await record(DispatchPromo.self, at: key)?.record else {
            throw TransactionError.unreadable("the promo code of request \(request) is missing")
        }
        let added = min(amount - reserved, promo.remaining)
        guard added > 0 else { return reserved }
        promo.reserved += added
        put(promo, at: key)
        put(PromoUse(code: terms.code, request: request, amount: reserved + added), at: useKey)
        return reserved + added
    }

    /// Returns nil also if the seller's services do not take the code. See ``DispatchPromo/organization``.
    private func dispatchPromo(_ code: String, for seller: OrganizationID) async throws -> DispatchPromo? {
        guard let promo = try await dispatchPromo(code) else { return nil }
        if let organization = promo.organization { return organization == seller ? promo : nil }
        if try await siteCharity() == seller { return promo }
        return try await isApproved(seller) ? promo : nil
    }

    @inline(never)
    private static func usable(
        _ promo: DispatchPromo?,
        under terms: RequestTerms,
        at now: Instant
    ) throws -> DispatchPromo {
        guard let promo, promo.currency == terms.currency, promo.isValid(at: now) else {
            let detail = "must be a promo code that is valid now and for this service"
            throw DomainError(
                .invalid,
                "unknown-promo-code",
                "The promo code does not exist, or is not valid for this request.",
                faults: [.init("/promoCode", "unknown-promo-code", detail)]
            )
        }
        guard promo.remaining >= promo.terms.maxDiscount else {
            throw DomainError(.conflict, "promo-exhausted", "The promo code is used up.")
        }
        return promo
    }
}

extension RecordView {
    func dispatchPromo(_ typed: String) async throws(TransactionError) -> DispatchPromo? {
        let spelling = DispatchPromo.normalized
        return try await record(DispatchPromo.self, under: BillingKeys.promos, matching: typed, spelling: spelling)?
            .record
    }
}

extension DispatchPromo {
    /// Returns a code as it is stored: without whitespace, and with ASCII letters in upper case.
    static func normalized(_ code: String) -> String {
        let bytes = code.filter { !$0.isWhitespace }.utf8.prefix(200)
        return String(decoding: bytes.map { (0x61...0x7A).contains($0) ? $0 - 0x20 : $0 }, as: UTF8.self)
    }
}
