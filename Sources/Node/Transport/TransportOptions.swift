public import GalaCertificates
import GalaText
import KVStore

/// A node's host and port.
public struct NodeAddress: Hashable, Sendable, CustomStringConvertible {
    /// A host name or IP address.
    public let host: String
    /// The port. In a listen address, 0 lets the system choose one.
    public let port: Int

    public init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Parses `host:port` or `[address]:port`; nil for anything else.
    public init?(_ text: String) {
        guard let address = HostAndPort(text, ports: 0...65_535) else { return nil }
        self.init(host: address.host, port: address.port)
    }

    /// The address in the form that `init(_:)` parses.
    public var description: String { HostAndPort(host: host, port: port).description }
}

/// How nodes authenticate each other.
public enum TransportSecurity: Hashable, Sendable {
    /// Mutual TLS. Changed files are reloaded, and end the connections of peers that are no longer trusted.
    case mutualTLS(NodeCertificateFiles)
    /// No encryption or authentication. Only for tests on one machine.
    case plaintextForTests
}

/// Timeouts and limits of peer connections.
public struct TransportOptions: Hashable, Sendable {
    /// The timeout for establishing a connection, including the TLS and protocol handshakes.
    public var greetingTimeout = Duration.seconds(5)
    /// The idle timeout of a consensus connection. Live nodes send heartbeats several times per second.
    public var silenceTimeout = Duration.seconds(5)
    /// The idle time after which the dialing side gracefully closes any other connection.
    public var bulkIdleTimeout = Duration.seconds(30)
    /// How long pending writes may make no progress before the connection is aborted.
    public var stallTimeout = Duration.seconds(5)
    /// The initial and maximum reconnect delay. Each delay is jittered to 50–100% of its value.
    public var backoff = Duration.milliseconds(50)...Duration.seconds(2)
    /// Maximum queued bytes per peer and traffic class, or eight times that for large requests and responses. Further
    /// messages are dropped.
    public var queueBytes = 32 << 20
    /// Maximum incoming connections.
    public var maxConnections = 256
    /// Maximum log lines per minute about refused connections.
    public var refusalLinesPerMinute = 60

    /// Creates the default options.
    public init() {}
}

extension TransportOptions {
    /// The responses to one namespace's reads in progress must not displace those of others.
    func queueLimit(of traffic: TrafficClass) -> Int { traffic == .requests ? 8 * queueBytes : queueBytes }
}
