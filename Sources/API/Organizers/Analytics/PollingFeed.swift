import APIRequestHandling
import DomainCore

/// Drives a feed whose every event is a complete state, so that a client needs no cursor to resume.
///
/// A dashboard depends on about twenty key ranges for each event. Reading their counters costs less than following
/// them.
package enum PollingFeed {
    /// The maximum duration of a feed. The client then reconnects, which revalidates its token. A revoked session ends
    /// the feed earlier.
    private static let maxDuration = Duration.minutes(15)

    /// Calls `poll` until it throws, the task is cancelled, or the maximum duration has passed.
    package static func run(_ poll: () async throws -> Void) async throws {
        let clock = ContinuousClock()
        let end = clock.now + maxDuration
        while clock.now < end {
            let took = try await clock.measure { try await poll() }
            // A slow read must not keep the store busy all the time.
            try await Task.sleep(for: max(FeedUpdate.interval, took))
        }
    }
}
