/// The configuration of a node's HTTP server.
public struct HTTPOptions: Sendable {
    /// The host name or IP address to listen on.
    public var host: String
    /// The port to listen on. 0 lets the system choose.
    public var port: Int
    /// The PEM certificate chain and key, or nil to serve without TLS.
    public var tls: TLSFiles?
    /// The maximum number of concurrent connections. Further ones get a 503 and are closed.
    public var connectionsLimit = 10_000
    /// The idle timeout, which also limits the time to receive a request head.
    public var idleSeconds: Int64 = 60
    /// The timeout for receiving a request, and for a client that stops reading a response. Each MiB of a request's
    /// body restarts it.
    public var transferSeconds: Int64 = 30
    /// Replaces ``transferSeconds`` during shutdown, if it is shorter.
    public var shutdownSeconds: Int64 = 5
    /// The memory budget for request bodies and large responses, across all clients.
    public var heldBytesLimit = 256 << 20
    /// How long a put or a delete of one key is retried before its outcome is reported as unknown. It applies to
    /// `/v1/kv` and to the fast path. Other writes to a namespace have their own timeout.
    public var writeTimeout: Duration = .seconds(5)

    /// The rate limit per user and node. It does not apply to the API keys of namespaces. The cluster setting
    /// `http.userRequestsPerSecond` replaces it while that is set.
    public var userRequestsPerSecond = 200
    /// The limit per client address and node, unless the cluster setting `http.signUpsPerMinute` is set.
    public var signUpsPerMinute = 600
    /// The reverse proxies that may name a request's client.
    package var trustedProxies = TrustedProxies()

    /// False turns off sign-up and the domain's routes and pages.
    package var hasSite = true

    /// Whether requests wait until the node has read the cluster's configuration.
    package var awaitsConfiguration = false

    /// Whether simple requests for keys, gifts and positions bypass the router. Tests compare both paths.
    package var usesFastPath = true

    /// The monotonic clock for rate limits, in nanoseconds.
    package var now: @Sendable () -> UInt64 = WallClock.monotonicNanoseconds

    /// A certificate chain and its key. Changed files are reloaded for new connections.
    public struct TLSFiles: Sendable {
        /// The path of the chain, leaf certificate first.
        public let certificateChain: String
        public let privateKey: String

        public init(certificateChain: String, privateKey: String) {
            self.certificateChain = certificateChain
            self.privateKey = privateKey
        }
    }

    /// Creates the default options for an address.
    public init(host: String, port: Int, tls: TLSFiles? = nil) {
        self.host = host
        self.port = port
        self.tls = tls
    }
}
