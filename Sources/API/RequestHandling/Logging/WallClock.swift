import Glibc
import Synchronization

// Debug builds attribute `timespec` to whichever C module a batch of files has loaded first.
#if canImport(CNIOLinux)
import CNIOLinux
#endif

/// The system clocks: wall time for logs and tokens, and monotonic time for rate limits. The store depends on neither.
package enum WallClock {
    private static let correction = Atomic<Int64>(0)

    /// Returns the milliseconds since the Unix epoch.
    package static func now() -> Int64 {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Int64(time.tv_sec) * 1_000 + Int64(time.tv_nsec) / 1_000_000
    }

    /// Like ``now()``, but without the error that the other nodes have revealed. Tokens and signatures use it.
    package static func corrected() -> Int64 { now() + correction.load(ordering: .relaxed) }

    package static func correct(by milliseconds: Int64) { correction.store(milliseconds, ordering: .relaxed) }

    /// Returns the monotonic time in nanoseconds.
    package static func monotonicNanoseconds() -> UInt64 {
        var time = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
    }

    /// RFC 3339 with milliseconds: `2026-11-21T08:45:25.120Z`.
    package static func text(_ milliseconds: Int64) -> String {
        var seconds = time_t(milliseconds / 1_000)
        var parts = tm()
        gmtime_r(&seconds, &parts)
        func padded(_ number: Int32, _ digits: Int) -> String {
            let text = String(number)
            return String(repeating: "0", count: max(0, digits - text.utf8.count)) + text
        }
        return padded(parts.tm_year + 1900, 4) + "-" + padded(parts.tm_mon + 1, 2) + "-" + padded(parts.tm_mday, 2)
            + "T" + padded(parts.tm_hour, 2) + ":" + padded(parts.tm_min, 2) + ":" + padded(parts.tm_sec, 2)
            + "." + padded(Int32(milliseconds % 1_000), 3) + "Z"
    }
}
