import API
import Domain
import EtcdGateway
import GalaText
import Logging

/// A node's validated configuration.
struct Configuration: Equatable {
    /// A certificate and its key, both PEM files.
    struct Certificate: Equatable {
        let chain: String
        let key: String
    }

    /// The certificate presented to peers and the CA that verifies theirs.
    struct Identity: Equatable {
        let certificate: Certificate
        /// The path of the cluster CA's certificate.
        let authority: String
    }

    /// Identical on every node. Nodes and tokens of other clusters are rejected.
    var clusterID: String
    /// The cluster ID on the wire: its bytes as one big-endian integer.
    var clusterNumber: UInt128 { clusterID.utf8.reduce(0) { $0 << 8 | UInt128($1) } }
    /// Other nodes and their peer addresses. The cluster's records decide which nodes there are.
    var peers: [UInt64: HostAndPort]
    /// This node's ID, starting at 1. A data directory is permanently bound to it.
    var nodeID: UInt64
    /// The listen address for peer connections.
    var nodeListen: HostAndPort
    /// The mutual TLS identity; nil only if all nodes are on the loopback interface.
    var identity: Identity?
    var httpListen: HostAndPort
    /// Nil to serve HTTP without TLS.
    var httpCertificate: Certificate?
    /// The maximum number of concurrent HTTP connections.
    var httpConnections: Int
    /// The rate limit per user, enforced on each node.
    var userRequestsPerSecond: Int
    /// The sign-up rate limit per client address, enforced on each node.
    var signUpsPerMinute: Int
    /// The reverse proxies that may name a request's client.
    var trustedProxies: TrustedProxies
    var dataDirectory: String
    /// The initial partition count of a new cluster; ignored afterwards.
    var partitions: Int
    /// How long old versions stay readable.
    var retentionSeconds: Int
    /// The greatest jump of the clocks that cluster time follows without a confirmation.
    var maxClockStepSeconds: Int
    /// The operator accounts file.
    var accountsFile: String
    /// The token signing keys file.
    var tokenKeysFile: String
    /// The lifetime of an access token issued at login.
    var tokenSeconds: Int
    var logLevel: Logger.Level
    var outgoing: Outgoing
    /// Nil if card payments are disabled.
    var gateway: Gateway?
    /// Timeouts of ticket holds.
    var tickets: TicketSettings
    var policy: SecurityPolicy
    /// The values of settings that apply while the cluster has none.
    var localValues: [String: SettingValue] = [:]
    /// The address at which other nodes reach this one; nil if the settings do not say.
    var ownAddress: HostAndPort?
    var zone: String?
    /// Whether the node was added to an existing cluster. It then starts without data, and never begins a cluster.
    var isJoining = false
    /// The silence after which a node's replicas are rebuilt on other nodes.
    var deadSeconds: Int
    /// The limit on the rate at which the node sends replicas to others.
    var placementBytesPerSecond: Int
    /// The number of partitions from which no more are split.
    var maxPartitions: Int
    /// The idle time after which an automatic split is undone; zero for never.
    var mergeSeconds: Int
    /// The size and the rate of requests from which a partition is split; zero for never.
    var splitBytes: Int
    var splitRequestsPerSecond: Int
    /// False if the node serves only the key-value service and the cluster's administration.
    var hasSite = true
    /// Nil unless the node serves etcd's clients.
    var etcd: EtcdOptions?
    /// Nil for the limit of the cgroup, or else the memory of the machine.
    var memoryBytes: Int?
}
