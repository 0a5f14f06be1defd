import DomainCore
import NIOConcurrencyHelpers

/// The deadline of a call: 30 s after it was requested, including time spent waiting for a thread.
///
/// At shutdown, a call that has not sent all its data is aborted at once, since it can be retried. A call that has gets
/// a grace period to receive its response.
struct CallDeadline: Sendable {
    /// A call that has waited this long for a thread is not started, because too little time would remain.
    static let maxQueueWait = Duration.seconds(10)

    let start: ContinuousClock.Instant
    let shutdown: ShutdownSignal
    private let timeout: Duration

    /// - Parameter timeout: Replaces the 30 s if it is shorter.
    init(_ shutdown: ShutdownSignal, timeout: Duration? = nil) {
        start = .now
        self.timeout = min(timeout ?? .seconds(OutboundLimits.callSeconds), .seconds(OutboundLimits.callSeconds))
        self.shutdown = shutdown
    }

    /// Returns the remaining time; 0 if the call must be aborted.
    func milliseconds(isAllSent: Bool, now: ContinuousClock.Instant = .now) -> Int {
        var end = start + timeout
        if let begun = shutdown.begun { end = min(end, isAllSent ? begun.time + begun.gracePeriod : begun.time) }
        let left = end - now
        return left <= .zero ? 0 : Int(left / .milliseconds(1)) + 1
    }

    var isTooLateToBegin: Bool { ContinuousClock.now - start > Self.maxQueueWait }
}

/// Signals shutdown to all calls.
final class ShutdownSignal: Sendable {
    struct Begun: Sendable {
        let time: ContinuousClock.Instant
        /// How long fully sent calls may still wait for their response.
        let gracePeriod: Duration
    }

    private let state = NIOLockedValueBox<Begun?>(nil)

    var begun: Begun? { state.withLockedValue { $0 } }

    func begin(gracePeriod: Duration) {
        state.withLockedValue { $0 = $0 ?? Begun(time: .now, gracePeriod: gracePeriod) }
    }
}
