import DomainCore
import DomainEvents
import Synchronization  // impure: a briefly held lock, so that the fast path does not suspend for the cache

/// What one node knows about the causes that get donations from split homes.
///
/// A slice is the part of a split home that is in one partition. Each slice of a cause makes reading its totals
/// permanently more expensive, so only a busy cause gets any. A cause never loses a slice, so this cache can only be
/// incomplete, which costs a two-phase commit.
package final class BusyCauses: Sendable {
    /// A cause is busy once this many donations within ``window`` have lacked a slice.
    package static let threshold = 8
    static let window = Duration.seconds(60)
    private static let capacity = 10_000

    private struct Cause {
        var homes: CauseHomes?
        var misses = 0
        var since = Instant(milliseconds: 0)
    }

    private let causes = Mutex<[EventID: Cause]>([:])

    package init() {}

    func isKnown(_ event: EventID, toHave slice: Home) -> Bool {
        causes.withLock { $0[event]?.homes?.contains(slice) == true }
    }

    /// Counts a donation, and returns whether the slice should be opened for it.
    func wants(_ slice: Home, for event: EventID, at now: Instant) -> Bool {
        causes.withLock { causes in
            var cause = causes[event] ?? Cause()
            guard cause.homes?.canInsert(slice) ?? true else { return false }
            if cause.since.advanced(by: Self.window) <= now {
                cause.misses = 0
                cause.since = now
            }
            cause.misses += 1
            if causes.count >= Self.capacity { causes = [:] }
            causes[event] = cause
            return cause.misses >= Self.threshold
        }
    }

    func remember(_ homes: CauseHomes, of event: EventID) { causes.withLock { $0[event]?.homes = homes } }
}
