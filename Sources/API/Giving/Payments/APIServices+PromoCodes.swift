package import APIRequestHandling
package import APISiteServices

extension APIServices {
    /// Limits wrong promo codes per user or guest's visit, on each node. Tickets and dispatch share the quota.
    package var wrongPromoCodes: RateLimiter { limiter(.init(name: "wrong-promo-code", quota: 10, windowSeconds: 600)) }
}
