import Glibc
import Synchronization

/// Handles Ctrl-C and similar signals. The first ends the run gracefully. The second exits immediately and leaves the
/// cleanup to the kernel.
enum Interruption {
    private static let wasRequested = Atomic<Bool>(false)

    static var isRequested: Bool { wasRequested.load(ordering: .relaxed) }

    /// Installs the signal handlers.
    static func prepare() {
        // Made before a handler can need it.
        wasRequested.store(false, ordering: .relaxed)
        for number in [SIGINT, SIGTERM, SIGHUP] {
            signal(number) { _ in
                if Interruption.wasRequested.exchange(true, ordering: .relaxed) { _exit(130) }
            }
        }
        signal(SIGPIPE, SIG_IGN)
    }
}

/// Waits, in steps short enough for an interruption; true when the whole time has passed.
@discardableResult
func pause(_ time: Duration, unless isOver: () -> Bool = { false }) async -> Bool {
    let end = ContinuousClock.now + time
    while ContinuousClock.now < end {
        if Interruption.isRequested || isOver() { return false }
        try? await Task.sleep(for: min(.milliseconds(50), end - ContinuousClock.now))
    }
    return true
}
