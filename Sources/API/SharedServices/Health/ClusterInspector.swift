public import APIRequestHandling

/// Provides the HTTP layer with the status of the node and its cluster. All methods return promptly.
public protocol ClusterInspector: Sendable {
    /// Returns this node's view of the cluster.
    func report() async -> ClusterReport

    /// Returns the readiness checks other than partition leadership, such as whether the node has started, is not
    /// shutting down, and has free disk space.
    func readiness() async -> [ReadinessCheck]

    /// Returns the node's metrics, for `/metrics`.
    func metrics() async -> [MetricFamily]
}

/// A condition that must be true before a node receives requests.
public struct ReadinessCheck: Hashable, Sendable {
    /// A name without spaces, such as `partition-1-leader`.
    public let name: String
    /// Whether the check passes.
    public let holds: Bool
    /// A one-line explanation. May be empty.
    public let detail: String

    public init(_ name: String, holds: Bool, detail: String = "") {
        self.name = name
        self.holds = holds
        self.detail = detail
    }
}

/// Administrative operations on a cluster.
public protocol ClusterOperator: Sendable {
    /// Transfers a partition's leadership to `node`, or to the best candidate if `node` is nil.
    func transferLeadership(of partition: UInt64, to node: UInt64?) async throws(ClusterOperationError)

    /// Starts or stops draining a node. A draining node transfers all leaderships and accepts no new ones, so that it
    /// can be stopped without an outage.
    func setDraining(_ isDraining: Bool, node: UInt64) async throws(ClusterOperationError)

    /// Irreversibly raises the cluster's feature level to the newest one. Fails unless every node is up and supports
    /// it.
    func finalizeUpgrade() async throws(ClusterOperationError)

    /// Like ``finalizeUpgrade()``, but first declares nodes that are down to be gone for good.
    func finalizeUpgrade(lost: [UInt64]) async throws(ClusterOperationError)

    /// Gives a number to a new node. A repetition with the same ticket returns the same node.
    func addNode(_ origin: NewNode.Origin, ticket: UInt64) async throws(ClusterOperationError) -> NewNode

    /// Starts or cancels moving a node's replicas away, after which it is gone.
    func setLeaving(_ isLeaving: Bool, node: UInt64) async throws(ClusterOperationError)

    /// Starts to move a partition's replica from one node to another.
    func moveReplica(of partition: UInt64, from source: UInt64, to target: UInt64) async throws(ClusterOperationError)

    /// Starts to split a partition at a key or, if `cut` is nil, in the middle of its data.
    func split(_ partition: UInt64, at cut: [UInt8]?) async throws(ClusterOperationError) -> PartitionPair

    /// Starts to give a partition the keys of its right neighbour.
    func merge(_ partition: UInt64) async throws(ClusterOperationError) -> PartitionPair

    /// Starts to undo the split or merge in which a partition takes part.
    func abandonChange(of partition: UInt64) async throws(ClusterOperationError) -> PartitionPair
}

extension ClusterOperator {
    /// The default implementation refuses.
    public func abandonChange(of partition: UInt64) async throws(ClusterOperationError) -> PartitionPair {
        throw .refused("This node cannot abandon a split or merge.")
    }
}

/// The two neighbouring partitions of a split or merge.
public struct PartitionPair: Hashable, Sendable {
    public let left: UInt64
    public let right: UInt64
    /// The first key of the right one.
    public let boundary: [UInt8]

    public init(left: UInt64, right: UInt64, boundary: [UInt8]) {
        self.left = left
        self.right = right
        self.boundary = boundary
    }
}

/// A node that has been given a number, and what it needs to know in order to start.
public struct NewNode: Hashable, Sendable {
    public enum Origin: Hashable, Sendable {
        /// An additional node. `address` is the one that other nodes connect to, `http` a listen address.
        case joining(address: String, http: String, zone: String?)
        /// The successor of a node that is lost, with its addresses and zone.
        case replacing(UInt64)
    }

    public let id: UInt64
    public let cluster: String
    /// The `HOST:PORT` of every node that is not gone, including the new one.
    public let peers: [UInt64: String]
    /// The listen address for HTTP, if known.
    public let http: String?
    public let zone: String?
    /// Whether the nodes authenticate each other with certificates.
    public let usesCertificates: Bool

    public init(
        id: UInt64,
        cluster: String,
        peers: [UInt64: String],
        http: String?,
        zone: String?,
        usesCertificates: Bool
    ) {
        self.id = id
        self.cluster = cluster
        self.peers = peers
        self.http = http
        self.zone = zone
        self.usesCertificates = usesCertificates
    }
}

/// The failure of an administrative operation.
public enum ClusterOperationError: Error, Hashable, Sendable {
    /// There is no such node or partition.
    case notFound(String)
    /// The cluster's state does not allow the operation, for the given reason. Nothing was changed.
    case refused(String)
    /// The responsible leader is currently unknown. Retry.
    case noLeader
    /// The operation started but timed out. Check the cluster's state for the outcome.
    case outcomeUnknown
}
