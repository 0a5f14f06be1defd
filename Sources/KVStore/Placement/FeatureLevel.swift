/// A cluster-wide version that determines which entries, messages and storage formats may be written.
///
/// A program reads all formats up to the newest level that it supports, and writes only those that the cluster's level
/// allows. Programs of adjacent levels therefore interoperate during a rolling upgrade, and each node can be downgraded
/// until an operator raises the level with `galactl upgrade finalize`.
///
///     if database.level >= 2 { … the new format … } else { … the old one … }
///
/// | level | since |
/// | --- | --- |
/// | 1 | the first release |
/// | 2 | records of the cluster's level |
/// | 3 | hosted checkout, reconciliation, debts, confirmed addresses, second factors, moderation, erasure |
/// | 4 | primary commits, declared tables, donor records, receipts, books, dinners, the continuous backup |
/// | 5 | namespaces, API keys, feeds of every write, reverse scans |
/// | 6 | reads without values, the index by time, counted puts, closed leases, large values |
/// | 7 | changes of sizes, usage ledgers, due times in the marks of TTLs |
/// | 8 | guests on waitlists |
///
/// Levels 1 to 7 are released, so their formats are fixed. A new format belongs to level 8.
public struct FeatureLevel: Hashable, Comparable, Sendable, ExpressibleByIntegerLiteral, CustomStringConvertible {
    /// At least 1.
    public let rawValue: UInt32

    /// The level of the first release, and of any node that advertises no levels.
    public static let first: FeatureLevel = 1
    /// The lowest level at which this program serves. Data of an earlier level is migrated first.
    public static let oldest: FeatureLevel = 8
    /// The newest level that this program supports.
    public static let newest: FeatureLevel = 8
    /// The level from which a primary commits without preparing, prepared parts are packed, and cleanup is batched.
    static let primaryCommits: FeatureLevel = 4
    /// The level of the key-value service, and of the requests between nodes that it needs.
    package static let namespaces: FeatureLevel = 5

    /// Creates a level. `rawValue` must be at least 1.
    public init(_ rawValue: UInt32) {
        precondition(rawValue > 0, "levels are counted from 1")
        self.rawValue = rawValue
    }

    public init(integerLiteral value: UInt32) { self.init(value) }

    public static func < (a: FeatureLevel, b: FeatureLevel) -> Bool { a.rawValue < b.rawValue }

    public var description: String { "\(rawValue)" }
}
