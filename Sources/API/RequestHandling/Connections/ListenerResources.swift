package import Logging
import NIOCore
package import NIOSSL

/// The certificate, timeouts, limit of connections and metrics that a node's HTTP listeners share.
package final class ListenerResources: Sendable {
    package let connections: ConnectionCount
    package let metrics: RequestMetrics
    package let options: HTTPOptions
    private let logger: Logger

    package init(_ options: HTTPOptions, metrics: RequestMetrics, logger: Logger) {
        connections = ConnectionCount(limit: options.connectionsLimit)
        self.metrics = metrics
        self.options = options
        self.logger = logger
    }

    /// Returns the handler that subjects one connection to the limit and the timeouts.
    package func connectionGuard() -> ConnectionGuard {
        ConnectionGuard(
            count: connections,
            transferTimeout: .seconds(options.transferSeconds),
            shutdownTimeout: .seconds(options.shutdownSeconds),
            idleTimeout: .seconds(options.idleSeconds)
        )
    }

    /// Loads the certificate. Returns nil if the node serves without TLS.
    package func tlsConfiguration() throws -> TLSConfiguration? {
        try options.tls.map { try ServerCertificate($0, logger: logger).configuration() }
    }
}
