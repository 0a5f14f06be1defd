/// A position in the total order of transactions. Only the cluster's oracle issues timestamps.
///
///     63 ……………………………… 18 │ 17 ………… 0
///     cluster time in ms   │ number within it
///
/// Timestamps never decrease, even across failovers. The upper part tracks wall-clock time closely enough for deadlines
/// and display; correctness does not depend on it.
public struct Timestamp: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    /// Creates the first timestamp of a millisecond since 1970. `milliseconds` must be below 2⁴⁶, which is in the year
    /// 4199.
    public init(milliseconds: UInt64) { rawValue = milliseconds << Self.counterBits }

    /// Below every issued timestamp.
    public static let zero = Timestamp(0)
    /// Above every issued timestamp.
    public static let max = Timestamp(.max)

    static let counterBits: UInt64 = 18

    /// An upper bound on issued timestamps, in the year 2527. It leaves enough headroom that additions cannot overflow.
    static let mintedEnd = Timestamp(1 << 62)

    /// Cluster time, in milliseconds since 1970.
    public var milliseconds: UInt64 { rawValue >> Self.counterBits }

    /// The next timestamp.
    public var next: Timestamp { Timestamp(rawValue + 1) }

    /// Returns the timestamp that is `count` positions later.
    func advanced(byCommits count: Int) -> Timestamp { Timestamp(rawValue + UInt64(count)) }

    /// Returns a timestamp that is `duration` later, in whole milliseconds.
    public func advanced(by duration: Duration) -> Timestamp {
        advanced(byMilliseconds: UInt64(Swift.max(0, duration.nanoseconds / 1_000_000)))
    }

    func advanced(byMilliseconds milliseconds: UInt64) -> Timestamp {
        Timestamp(rawValue + milliseconds << Self.counterBits)
    }

    /// Returns a timestamp that is `duration` earlier, in whole milliseconds, clamped at zero.
    public func retreated(by duration: Duration) -> Timestamp {
        let less = UInt64(Swift.max(0, duration.nanoseconds / 1_000_000)) << Self.counterBits
        return Timestamp(rawValue - Swift.min(less, rawValue))
    }

    public static func < (a: Timestamp, b: Timestamp) -> Bool { a.rawValue < b.rawValue }

    /// The number, in decimal.
    public var description: String { "\(rawValue)" }
}
