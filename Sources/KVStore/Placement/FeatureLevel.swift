/// A cluster-wide version that determines which entries, messages and storage formats may be written.
///
/// A program reads all formats up to the newest level that it supports, and writes only those that the cluster's level
/// allows. Programs from ``oldest`` on therefore interoperate during a rolling upgrade, and each node can be downgraded
/// until an operator raises the level with `galactl upgrade finalize`.
///
///     if database.level >= 9 { … the new format … } else { … wait, or refuse … }
///
/// No node takes part in a cluster below ``oldest``, so no code writes the formats of those levels; see
/// ``ClusterUpgrade``. Levels 1 to 8 are released, so their formats are fixed. A new format belongs to level 9.
public struct FeatureLevel: Hashable, Comparable, Sendable, ExpressibleByIntegerLiteral, CustomStringConvertible {
    /// At least 1.
    public let rawValue: UInt32

    /// The level of the first release, and of any node that advertises no levels.
    public static let first: FeatureLevel = 1
    /// The lowest level at which this program serves. Data of an earlier level is migrated first.
    public static let oldest: FeatureLevel = 8
    /// The newest level that this program supports.
    public static let newest: FeatureLevel = 9

    /// Creates a level. `rawValue` must be at least 1.
    public init(_ rawValue: UInt32) {
        precondition(rawValue > 0, "levels are counted from 1")
        self.rawValue = rawValue
    }

    public init(integerLiteral value: UInt32) { self.init(value) }

    public static func < (a: FeatureLevel, b: FeatureLevel) -> Bool { a.rawValue < b.rawValue }

    public var description: String { "\(rawValue)" }
}
