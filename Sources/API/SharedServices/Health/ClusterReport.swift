package import APIRequestHandling
import GalaText

/// One node's current view of the cluster.
public struct ClusterReport: Hashable, Sendable {
    /// A node, as seen by the reporting node.
    public struct Node: Hashable, Sendable {
        /// A node's liveness, or its way into or out of the cluster.
        public enum State: String, Hashable, Sendable {
            /// The node was heard from recently.
            case up
            /// The node has not been heard from for a while.
            case down
            /// The node serves requests but gives up leadership, in preparation for stopping.
            case draining
            /// The node has not started yet, or is receiving its replicas.
            case joining
            /// The node's replicas are moving away.
            case leaving
            /// The node was decommissioned, replaced or declared lost.
            case gone
        }

        /// The node ID, at least 1.
        public let id: UInt64
        /// The peer address, as `HOST:PORT`.
        public let address: String
        public let state: State
        /// The newest feature level that the node supports. Nil if unknown, for example because the node is down.
        public let level: UInt32?
        /// The failure domain, if the node has one.
        package var zone: String?
        /// The free disk space that the node has last reported.
        package var freeBytes: Int?

        public init(id: UInt64, address: String, state: State, level: UInt32?) {
            self.id = id
            self.address = address
            self.state = state
            self.level = level
        }
    }

    /// The key range that a partition owns, and its epoch.
    public struct Keys: Hashable, Sendable {
        /// The inclusive lower bound.
        public let lower: [UInt8]
        /// The exclusive upper bound.
        public let upper: [UInt8]
        /// Increases with every change of the range.
        public let epoch: UInt64

        public init(lower: [UInt8], upper: [UInt8], epoch: UInt64) {
            self.lower = lower
            self.upper = upper
            self.epoch = epoch
        }
    }

    /// A partition, as seen by its replica on the reporting node, or by its leader if there is none.
    public struct Partition: Hashable, Sendable {
        public let id: UInt64
        /// The partition's range of user keys, or nil if it is empty or unknown.
        public let keys: Keys?
        /// The nodes whose replicas vote.
        public let replicas: [UInt64]
        /// The nodes whose replicas do not vote.
        package var learners: [UInt64] = []
        /// The estimated size of one replica.
        package var bytes: Int?
        /// The rate of the requests that reach the leader.
        package var requestsPerSecond: Int?
        /// The leader's node ID, if known.
        public let leader: UInt64?
        /// The leader's term.
        public let term: UInt64
        /// The index of the last log entry known to be committed.
        public let committedIndex: UInt64
        /// The index of the last log entry applied by the reporting node.
        public let appliedIndex: UInt64

        public init(
            id: UInt64,
            keys: Keys?,
            replicas: [UInt64],
            leader: UInt64?,
            term: UInt64,
            committedIndex: UInt64,
            appliedIndex: UInt64
        ) {
            self.id = id
            self.keys = keys
            self.replicas = replicas
            self.leader = leader
            self.term = term
            self.committedIndex = committedIndex
            self.appliedIndex = appliedIndex
        }
    }

    /// A newer feature level that the cluster can move to once nothing blocks it.
    public struct Upgrade: Hashable, Sendable {
        public let level: UInt32
        /// Whether finalization was requested and the nodes are writing the level to their logs.
        public let isUnderWay: Bool
        /// One sentence per blocker, including the remedy.
        public let obstacles: [String]

        public init(level: UInt32, isUnderWay: Bool, obstacles: [String]) {
            self.level = level
            self.isUnderWay = isUnderWay
            self.obstacles = obstacles
        }
    }

    /// The cluster ID.
    public let cluster: String
    /// The ID of the reporting node.
    public let answeredBy: UInt64
    /// All nodes that are not gone, ordered by ID.
    public let nodes: [Node]
    /// The nodes that are gone, ordered by ID.
    package var goneNodes: [Node] = []
    /// One line for each change of nodes or replicas that is under way, and for each problem with them. Nil if the
    /// cluster has no records of its nodes.
    package var underWay: [String]?
    /// All partitions known to the reporting node, ordered by ID.
    public let partitions: [Partition]
    /// The cluster's feature level, as known to the reporting node.
    public let level: UInt32
    /// The available upgrade, or nil if no node supports a newer level.
    public let upgrade: Upgrade?
    /// The progress of migrating an earlier release's data, or what it waits for. Nil if no migration is pending.
    package var migration: String?

    public init(
        cluster: String,
        answeredBy: UInt64,
        nodes: [Node],
        partitions: [Partition],
        level: UInt32,
        upgrade: Upgrade?
    ) {
        self.cluster = cluster
        self.answeredBy = answeredBy
        self.nodes = nodes
        self.partitions = partitions
        self.level = level
        self.upgrade = upgrade
    }
}

extension ClusterReport {
    /// `{"cluster", "answeredBy", "nodes": […], "partitions": […], "level", "upgrade"}`; 64-bit numbers are strings, keys are
    /// hexadecimal.
    package func json(isTestMode: Bool, configVersion: (_ node: UInt64) -> Int) -> JSON {
        let nodes = (nodes + goneNodes).sorted { $0.id < $1.id }
        var members: [(name: String, value: JSON)] = [
            ("cluster", .string(cluster)),
            ("answeredBy", .string(String(answeredBy))),
            ("nodes", .array(nodes.map { $0.json(configVersion: configVersion($0.id)) })),
            ("partitions", .array(partitions.map(\.json))),
            ("level", .int(Int(level))),
            ("upgrade", upgrade?.json ?? .null),
            ("testMode", .bool(isTestMode)),
        ]
        if let underWay { members.append(("underWay", .array(underWay.map { .string($0) }))) }
        if let migration { members.append(("migration", .string(migration))) }
        return .object(members)
    }
}

extension ClusterReport.Upgrade {
    fileprivate var json: JSON {
        .object([
            ("level", .int(Int(level))), ("underWay", .bool(isUnderWay)),
            ("obstacles", .array(obstacles.map { .string($0) })),
        ])
    }
}

extension ClusterReport.Keys {
    fileprivate var json: JSON {
        .object([
            ("lower", .string(lower.hexadecimal)), ("upper", .string(upper.hexadecimal)),
            ("epoch", .string(String(epoch))),
        ])
    }
}

extension ClusterReport.Node {
    fileprivate func json(configVersion: Int) -> JSON {
        var members: [(name: String, value: JSON)] = [
            ("id", .string(String(id))), ("address", .string(address)), ("state", .string(state.rawValue)),
            ("level", level.map { .int(Int($0)) } ?? .null), ("configVersion", .int(configVersion)),
        ]
        if let zone { members.append(("zone", .string(zone))) }
        if let freeBytes { members.append(("freeBytes", .int(freeBytes))) }
        return .object(members)
    }
}

extension ClusterReport.Partition {
    fileprivate var json: JSON {
        var members: [(name: String, value: JSON)] = [
            ("id", .string(String(id))),
            ("keys", keys?.json ?? .null),
            ("replicas", .array(replicas.map { .string(String($0)) })),
            ("leader", .optional(leader.map { String($0) })),
            ("term", .string(String(term))),
            ("committedIndex", .string(String(committedIndex))),
            ("appliedIndex", .string(String(appliedIndex))),
        ]
        if let bytes { members.append(("bytes", .int(bytes))) }
        if let requestsPerSecond { members.append(("requestsPerSecond", .int(requestsPerSecond))) }
        if learners.isEmpty { return .object(members) }
        return .object(members + [("learners", .array(learners.map { .string(String($0)) }))])
    }
}
