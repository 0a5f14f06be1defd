import DomainCore
import KVStore

/// A hold's change to one bounded counter: free places, a user's quota or a promo code's budget.
///
/// The bound is checked at commit, so concurrent claims on one counter do not block each other.
struct PlaceClaim: Sendable {
    let key: DomainKey
    let delta: Int64
    var floor: Int64?
    var ceiling: Int64?

    func take(in txn: Transaction) throws(TransactionError) {
        try txn.add(delta, to: key.bytes, floor: floor, ceiling: ceiling)
    }

    /// Returns whether the claim keeps a counter with `value` within its bounds.
    fileprivate func fits(_ value: Int64) -> Bool {
        let (sum, overflows) = value.addingReportingOverflow(delta)
        return !overflows && sum >= floor ?? .min && sum <= ceiling ?? .max
    }
}

extension Reservation {
    /// Returns the changes to counters that hold the reservation's places.
    ///
    /// - Parameter code: The promo code applied, if any.
    func claims(_ offer: Offer, _ code: PromoCode?) -> [PlaceClaim] {
        var claims = [PlaceClaim(key: TicketKeys.places(.free, of: event), delta: -places, floor: 0)]
        for item in items {
            let type = TicketKeys.places(.free, of: event, item.type)
            claims.append(PlaceClaim(key: type, delta: -item.places, floor: 0))
            guard countsForHolder else { continue }
            let own = TicketKeys.places(of: holder, item.type)
            let limit = offer.type(item.type)?.details.placesLimitPerUser ?? 0
            // Anybody can type a guest's address, so a guest's limit is checked per visit, in `requireGuestLimit`.
            claims.append(PlaceClaim(key: own, delta: item.places, ceiling: holder.isGuest ? nil : limit))
        }
        if let code, let promoCode {
            let money = TicketKeys.uses(.discount, of: promoCode, at: event)
            let uses = TicketKeys.uses(.tickets, of: promoCode, at: event)
            claims.append(PlaceClaim(key: money, delta: discount, ceiling: code.budget))
            claims.append(PlaceClaim(key: uses, delta: discountedPlaces, ceiling: code.ticketLimit))
        }
        return claims
    }

    /// Returns the claims that renew an expired hold, or nil if they no longer fit.
    ///
    /// Each claim is checked again at commit.
    func renewedClaims(in snapshot: Snapshot) async throws(TransactionError) -> [PlaceClaim]? {
        guard let offer = try await Offers.read(event, snapshot) else { return nil }
        var code: PromoCode?
        if let promoCode {
            code = try await snapshot.record(PromoCode.self, at: TicketKeys.promoCode(promoCode, of: event))?.record
        }
        let claims = claims(offer, code)
        let counts = try await snapshot.counters(claims.map(\.key))
        return zip(claims, counts).allSatisfy { $0.fits($1) } ? claims : nil
    }
}
