public import Raft

/// A cluster's permanent identifier. Nodes of different clusters refuse to connect to each other.
public struct ClusterID: Hashable, Sendable, CustomStringConvertible {
    public let rawValue: UInt128

    public init(_ rawValue: UInt128) { self.rawValue = rawValue }

    /// The ID in hexadecimal.
    public var description: String { String(rawValue, radix: 16) }
}

/// The purpose of a connection. Each class has its own connection, so that a snapshot cannot delay a heartbeat.
public enum TrafficClass: UInt8, Hashable, Sendable, CaseIterable {
    /// Raft messages other than snapshots, and small messages of any other kind.
    case consensus = 1
    /// Snapshots.
    case bulk = 2
    /// Large forwarded requests and large responses.
    case requests = 3
}

/// The first frame in each direction: a node's identity and capabilities.
///
///     lowest version: 1 │ highest version: 1 │ cluster: 16 │ node: number │ incarnation: 8 │ traffic class: 1 │
///     later fields
///
///     later field 1   levels, see ``NodeLevels``; absent in the first release
///     later field 2   the node's disk and what it remembers of the peer's, see ``Introduction``
public struct Hello: Hashable, Sendable {
    /// The protocol versions that the node supports.
    public let versions: ClosedRange<UInt8>
    public let cluster: ClusterID
    public let node: NodeID
    /// A random number chosen each time the node's process starts.
    public let incarnation: UInt64
    public let traffic: TrafficClass
    /// The feature levels that the node reports.
    public let levels: NodeLevels
    /// Nil if the node does not check disks.
    package var introduction: Introduction?

    /// The protocol versions that this binary supports.
    public static let knownVersions: ClosedRange<UInt8> = 1...1

    public init(
        versions: ClosedRange<UInt8> = Self.knownVersions,
        cluster: ClusterID,
        node: NodeID,
        incarnation: UInt64,
        traffic: TrafficClass,
        levels: NodeLevels = .first
    ) {
        precondition(versions.lowerBound > 0, "versions are counted from 1")
        self.versions = versions
        self.cluster = cluster
        self.node = node
        self.incarnation = incarnation
        self.traffic = traffic
        self.levels = levels
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.append(versions.lowerBound)
        bytes.append(versions.upperBound)
        bytes.appendFixed(cluster.rawValue)
        bytes.appendNumber(node.rawValue)
        bytes.appendFixed(incarnation)
        bytes.append(traffic.rawValue)
        levels.encodeField(into: &bytes)
        if let introduction {
            bytes.appendNumber(2)
            bytes.appendString(introduction.encoded[...])
        }
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        let lowest = try reader.byte("lowest version")
        guard lowest > 0 else { throw FieldError("lowest version", "must not be 0") }
        let highest = try reader.byte("highest version")
        guard highest >= lowest else { throw FieldError("highest version", "must not be below the lowest") }
        versions = lowest...highest
        cluster = ClusterID(try reader.fixed("cluster", as: UInt128.self))
        node = NodeID(try reader.number("node"))
        incarnation = try reader.fixed("incarnation", as: UInt64.self)
        guard let traffic = TrafficClass(rawValue: try reader.byte("traffic class")) else {
            throw FieldError("traffic class", "must be from 1 to \(TrafficClass.allCases.count)")
        }
        self.traffic = traffic
        levels = try reader.levelsField()
        if let field = try reader.laterField(2) { introduction = try Introduction(encoded: field) }
    }
}
