import NIOConcurrencyHelpers
import Synchronization

/// A per-node token bucket rate limiter. Each bucket holds `quota` tokens and refills evenly over the window.
///
/// A bucket is full after one idle window. At the bucket limit, full buckets are evicted. If too many remain, so is the
/// half closest to full, because names are cheap to invent.
package final class RateLimiter: Sendable {
    /// The decision for one request, and the remaining quota.
    package struct Allowance: Sendable {
        package let isGranted: Bool
        package let policy: Policy
        /// The number of tokens left.
        let remaining: Int
        /// The seconds until the next token if the request was denied, otherwise until the bucket is full. At least 1.
        package let seconds: Int
    }

    /// A limit, as advertised to clients.
    package struct Policy: Hashable, Sendable {
        package let name: String
        /// The number of requests per window.
        let quota: Int
        let windowSeconds: Int

        package init(name: String, quota: Int, windowSeconds: Int) {
            self.name = name
            self.quota = quota
            self.windowSeconds = windowSeconds
        }

        /// The time in which one token is refilled.
        fileprivate var nanosecondsEach: UInt64 { max(1, UInt64(windowSeconds) * 1_000_000_000 / UInt64(quota)) }
    }

    private struct State {
        /// The time at which each bucket is full again, in nanoseconds.
        var fullAt: [String: UInt64] = [:]
    }

    private static let bucketLimit = 100_000

    private let initial: Policy
    private let quota: Synchronization.Atomic<Int>
    private let now: @Sendable () -> UInt64
    private let state = NIOLockedValueBox(State())
    private let windowNanoseconds: UInt64

    /// - Parameter now: A monotonic clock in nanoseconds.
    package init(_ policy: Policy, now: @escaping @Sendable () -> UInt64 = WallClock.monotonicNanoseconds) {
        precondition(policy.quota > 0 && policy.windowSeconds > 0, "the quota and the window must be positive")
        initial = policy
        quota = Synchronization.Atomic(policy.quota)
        self.now = now
        windowNanoseconds = UInt64(policy.windowSeconds) * 1_000_000_000
    }

    /// The limit in force.
    package var policy: Policy {
        Policy(name: initial.name, quota: quota.load(ordering: .relaxed), windowSeconds: initial.windowSeconds)
    }

    /// Changes the quota; nil restores the initial one. Each bucket stays as full as it is, in proportion.
    package func setQuota(_ quota: Int?) { self.quota.store(max(1, quota ?? initial.quota), ordering: .relaxed) }

    /// The number of tracked buckets.
    var buckets: Int { state.withLockedValue { $0.fullAt.count } }

    /// Takes a token from the named bucket, if one is available.
    package func take(_ name: String) -> Allowance {
        let now = now()
        let policy = policy
        let nanosecondsEach = policy.nanosecondsEach
        return state.withLockedValue { state in
            // Look up the index once, because hashing strings is slow.
            let index = state.fullAt.index(forKey: name)
            if index == nil { evictIfFull(&state, now) }
            let missing = max(index.map { state.fullAt.values[$0] } ?? now, now) - now
            guard missing + nanosecondsEach <= windowNanoseconds else {
                return allowance(
                    false,
                    policy,
                    missing: missing,
                    waitNanoseconds: missing + nanosecondsEach - windowNanoseconds
                )
            }
            let fullAt = now + missing + nanosecondsEach
            if let index { state.fullAt.values[index] = fullAt } else { state.fullAt[name] = fullAt }
            return allowance(
                true,
                policy,
                missing: missing + nanosecondsEach,
                waitNanoseconds: missing + nanosecondsEach
            )
        }
    }

    /// Returns whether the named bucket has a token, without taking it.
    package func peek(_ name: String) -> Allowance {
        let now = now()
        let policy = policy
        let nanosecondsEach = policy.nanosecondsEach
        let missing = max(state.withLockedValue { $0.fullAt[name] } ?? now, now) - now
        guard missing + nanosecondsEach <= windowNanoseconds else {
            return allowance(
                false,
                policy,
                missing: missing,
                waitNanoseconds: missing + nanosecondsEach - windowNanoseconds
            )
        }
        return allowance(true, policy, missing: missing, waitNanoseconds: missing)
    }

    /// Returns a token for a request that should not count.
    package func giveBack(_ name: String) {
        let nanosecondsEach = policy.nanosecondsEach
        state.withLockedValue { state in
            guard let known = state.fullAt[name] else { return }
            state.fullAt[name] = known > nanosecondsEach ? known - nanosecondsEach : 0
        }
    }

    private func allowance(_ isGranted: Bool, _ policy: Policy, missing: UInt64, waitNanoseconds: UInt64) -> Allowance {
        Allowance(
            isGranted: isGranted,
            policy: policy,
            remaining: Int((windowNanoseconds - min(missing, windowNanoseconds)) / policy.nanosecondsEach),
            seconds: max(1, Int((waitNanoseconds + 999_999_999) / 1_000_000_000))
        )
    }

    private func evictIfFull(_ state: inout State, _ now: UInt64) {
        guard state.fullAt.count >= Self.bucketLimit else { return }
        state.fullAt = state.fullAt.filter { $0.value > now }
        guard state.fullAt.count >= Self.bucketLimit else { return }
        let middle = state.fullAt.values.sorted()[Self.bucketLimit / 2]
        state.fullAt = state.fullAt.filter { $0.value > middle }
    }
}
