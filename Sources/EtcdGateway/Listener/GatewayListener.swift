package import APIKit
internal import HTTPTypes
package import Logging
internal import NIOCore
internal import NIOExtras
internal import NIOHTTP1
internal import NIOHTTPTypesHTTP1
internal import NIOPosix
internal import NIOSSL
internal import ServiceLifecycle

/// Serves a ``Gateway`` on a port of its own. Run it as one of the process's services.
///
/// It shares the HTTP server's timeouts, limit of connections and metrics, and with a login its certificate. On graceful
/// shutdown it ends the watches, and responds to the other requests that have arrived.
package struct GatewayListener: Service, CustomStringConvertible {
    package let description = "GatewayListener"

    private let gateway: Gateway
    private let resources: ListenerResources
    private let logger: Logger
    private let onServing: @Sendable (Int) -> Void

    /// - Parameter onServing: Called with the port once connections are accepted.
    package init(
        _ gateway: Gateway,
        sharing resources: ListenerResources,
        logger: Logger,
        onServing: @escaping @Sendable (Int) -> Void
    ) {
        (self.gateway, self.resources, self.logger, self.onServing) = (gateway, resources, logger, onServing)
    }

    package func run() async throws {
        let group = MultiThreadedEventLoopGroup.singleton
        let tls = gateway.options.namespace == nil ? try resources.tlsConfiguration().map(NIOSSLContext.init) : nil
        let quiescing = ServerQuiescingHelper(group: group)
        let observer = GatewayObserver(metrics: resources.metrics, logger: logger)
        let listener = try await ServerBootstrap(group: group)
            .serverChannelOption(.backlog, value: 1_024)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(quiescing.makeServerChannelHandler(channel: channel))
                }
            }
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            // An idle watch sends nothing, so only this notices a client whose machine has gone.
            .childChannelOption(.socketOption(.so_keepalive), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try configure(channel, tls, observer) }
            }
            .bind(host: gateway.options.host, port: gateway.options.port).get()
        onServing(listener.localAddress?.port ?? gateway.options.port)
        try? await gracefulShutdown()
        let closed = group.any().makePromise(of: Void.self)
        quiescing.initiateShutdown(promise: closed)
        try await closed.futureResult.get()
    }

    private func configure(_ channel: any NIOCore.Channel, _ tls: NIOSSLContext?, _ observer: GatewayObserver) throws {
        let pipeline = channel.pipeline.syncOperations
        if let tls { try pipeline.addHandler(NIOSSLServerHandler(context: tls)) }
        var limits = NIOHTTPDecoderLimitConfiguration()
        (limits.maxHeaderFieldSize, limits.maxHeaderListSize, limits.maxHeaderFieldCount) = (8 << 10, 16 << 10, 100)
        try pipeline.configureHTTPServerPipeline(
            withPipeliningAssistance: false,
            withErrorHandling: false,
            withOutboundHeaderValidation: false,
            withEncoderConfiguration: .init(),
            withDecoderLimitConfiguration: limits
        )
        try pipeline.addHandler(HTTP1ToHTTPServerCodec(secure: tls != nil))
        try pipeline.addHandler(resources.connectionGuard())
        try pipeline.addHandler(GatewayConnection(gateway, observer))
    }
}

/// Counts and logs requests like those of the HTTP server.
final class GatewayObserver: Sendable {
    private let series: [GatewayEndpoint?: RequestMetrics.Series]
    private let logger: Logger

    init(metrics: RequestMetrics, logger: Logger) {
        let observation = RequestObservation(metrics: metrics, labels: [:])
        var series: [GatewayEndpoint?: RequestMetrics.Series] = [nil: observation.series(.post, "/v3/other")]
        for endpoint in GatewayEndpoint.allCases {
            series[endpoint] = observation.series(endpoint == .version ? .get : .post, endpoint.rawValue)
        }
        (self.series, self.logger) = (series, logger)
    }

    func record(_ call: Gateway.Call, status: Int, since start: UInt64) {
        guard let series = series[call.endpoint] else { return }
        let outcome = RequestObservation.Outcome(series: series, status: status, since: start)
        outcome.count()
        if outcome.level >= logger.logLevel { outcome.log(client: call.address, requestID: "none", to: logger) }
    }
}
