import APIRequestHandling
import APISiteServices

extension APIServices {
    /// Limits sign-ups per client address.
    var signUps: RateLimiter {
        limiter(
            .init(name: "sign-up", quota: options.signUpsPerMinute, windowSeconds: 60),
            quotaFrom: .signUpsPerMinute
        )
    }

    /// Limits password reset requests and completions per client address.
    var passwordResets: RateLimiter { limiter(.init(name: "password-reset", quota: 30, windowSeconds: 60)) }
}
