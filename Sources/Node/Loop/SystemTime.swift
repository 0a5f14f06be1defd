import Glibc
public import KVStore

/// The time since the machine booted, including time spent suspended.
public final class SystemClock: MonotonicClock, Sendable {
    public init() {}

    /// `CLOCK_BOOTTIME`.
    public var now: MonotonicTime { MonotonicTime(nanoseconds: nanoseconds(of: CLOCK_BOOTTIME)) }
}

/// The machine's wall clock (`CLOCK_REALTIME`), which may jump.
public final class SystemCalendar: CalendarClock, Sendable {
    public init() {}

    /// Milliseconds since 1970.
    public var milliseconds: UInt64 { nanoseconds(of: CLOCK_REALTIME) / 1_000_000 }
}

/// Randomness from the kernel (`getrandom`).
public final class SystemEntropy: EntropySource, Sendable {
    public init() {}

    /// Blocks only briefly after boot, until the kernel's entropy pool is initialized.
    public func next() -> UInt64 {
        var generator = SystemRandomNumberGenerator()
        return generator.next()
    }
}

/// The clock used for timers. It pauses while the machine is suspended, and so do the loop's ticks.
func monotonicNanoseconds() -> UInt64 { nanoseconds(of: CLOCK_MONOTONIC) }

private func nanoseconds(of clock: clockid_t) -> UInt64 {
    var time = timespec()
    let status = clock_gettime(clock, &time)
    precondition(status == 0, "the machine has no clock \(clock)")
    return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
}
