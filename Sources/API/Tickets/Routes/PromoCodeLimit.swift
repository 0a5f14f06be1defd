import APIGiving
package import APIRequestHandling
package import APISiteServices

/// Limits how fast a user can guess promo codes.
///
/// Only wrong codes use up the quota. Once it is used up, that user's correct codes get 429 too; otherwise the response
/// would still tell them which guess is right. A code is wrong if it is unknown, is not valid now, or applies to none
/// of the items. A code that has no uses left is not wrong.
package struct PromoCodeLimit: Sendable {
    /// A second limit for all guests of one event in one network, because a guest can start a new visit at no cost. It
    /// allows another try every two seconds, so typing errors in a full hall delay guests only briefly.
    private static let guestPolicy = RateLimiter.Policy(name: "wrong-guest-promo-code", quota: 30, windowSeconds: 60)

    private let codes: PromoCodes
    private let wrongCodes: RateLimiter
    private let wrongGuestCodes: RateLimiter

    package init(_ services: APIServices, _ platform: Platform) {
        codes = platform.tickets.promoCodes
        wrongCodes = services.wrongPromoCodes
        wrongGuestCodes = services.limiter(Self.guestPolicy)
    }

    /// Counts the draft's promo code if it is wrong. Call it before reserving, which reports the wrong code.
    ///
    /// - Throws: `rate-limited`, or a store error.
    package func check(_ draft: ReservationDraft, by caller: APIContext) async throws {
        guard draft.promoCode != nil else { return }
        // Look the code up first. Taking a token and returning it later would limit concurrent correct codes.
        let isValid = try await codes.isCodeValid(in: draft)
        // A guest's wrong codes are counted per visit, so that a stranger who types the same email address cannot block
        // its owner.
        let user = try caller.guestMark?.keyScope ?? caller.user().description
        var limits = [(wrongCodes, user)]
        if caller.guestMark != nil {
            limits.append((wrongGuestCodes, "\(draft.event) \(ClientNetwork.name(of: caller.remoteAddress ?? ""))"))
        }
        for (limiter, name) in limits {
            let allowance = isValid ? limiter.peek(name) : limiter.take(name)
            guard allowance.isGranted else { throw Problem.rateLimited(allowance) }
        }
    }
}
