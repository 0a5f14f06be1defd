public import KVStore
public import Raft

/// A node's startup configuration.
public struct NodeConfiguration: Sendable {
    /// The node's ID, which is permanently bound to one data directory.
    public var node: NodeID
    public var cluster: ClusterID
    /// The data directory. Its parent must exist.
    public var directory: String
    /// The listen address for peer connections.
    public var listen: NodeAddress
    /// The addresses of the cluster's other nodes.
    public var peers: [NodeID: NodeAddress]
    /// How nodes authenticate each other.
    public var security: TransportSecurity
    /// Timeouts and limits of peer connections.
    public var transport = TransportOptions()
    /// Timeouts and limits of the store loop.
    public var loop = StoreLoopOptions()
    /// Engine options, whose directory is ignored; nil for the defaults.
    public var engine: RocksOptions?

    /// Creates a configuration with default timeouts and limits.
    public init(
        node: NodeID,
        cluster: ClusterID,
        directory: String,
        listen: NodeAddress,
        peers: [NodeID: NodeAddress],
        security: TransportSecurity
    ) {
        self.node = node
        self.cluster = cluster
        self.directory = directory
        self.listen = listen
        self.peers = peers
        self.security = security
        loop.store.toleratedLogBytes = 2 * loop.log.segmentBytes
    }

    /// The effective engine options. All nodes write the same data, so by default each starts with a different buffer
    /// size to keep them from flushing at the same time.
    var engineOptions: RocksOptions {
        if let engine { return engine }
        var options = RocksOptions(directory: directory)
        // The fractional parts of multiples of the golden ratio are well spread for any number of nodes.
        options.firstBufferPercent = Int(node.rawValue % 100 * 62 % 100) + 1
        return options
    }

    func validate() throws(NodeStartFailure) {
        if peers[node] != nil { throw .configuration(field: "peers", rule: "must not contain the node itself") }
        if ([node] + peers.keys).contains(where: { $0.generation != 0 }) {
            throw .configuration(field: "node", rule: "and its peers must be at most \(UInt32.max)")
        }
        if directory.isEmpty { throw .configuration(field: "directory", rule: "must not be empty") }
        if !(0...65_535).contains(listen.port) {
            throw .configuration(field: "listen", rule: "must have a port up to 65535")
        }
    }
}

/// The reason why a node failed to start. Nothing is left running.
public enum NodeStartFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// A configuration field is invalid.
    case configuration(field: String, rule: String)
    /// The store cannot be opened.
    case store(StoreLoopError)
    /// The certificate files cannot be used.
    case transport(ConnectionFailure)
    /// The node cannot listen at its address.
    case listen(NodeAddress, String)

    /// Whether the data requires a newer binary.
    public var isOutdated: Bool { if case .store(.log(.unknownLevel)) = self { true } else { false } }

    /// The process's exit code. It is 1 if the cause may pass, so that a supervisor starts the node again.
    package var exitCode: Int32 {
        switch self {
        case .configuration, .store(.logMissing): Node.refusedCode
        case .store(let error) where error.isDamage: Node.failureCode
        default: isOutdated ? Node.outdatedCode : 1
        }
    }

    public var description: String {
        switch self {
        case .configuration(let field, let rule): "\(field) \(rule)"
        case .store(let error) where error.isDamage:
            "stored data is damaged: \(error). Next, \(EngineQuarantine.adviceWithoutRebuild)"
        case .store(let error): "\(error)"
        case .transport(let failure): "\(failure)"
        case .listen(let address, let reason): "cannot listen at \(address): \(reason)"
        }
    }
}

/// The node is stopping, has stopped or has failed, so the request gets no response.
public struct NodeStopped: Error, Hashable, Sendable {
    public init() {}
}
