package import APIRequestHandling
package import Logging
import NIOCore
import NIOExtras
import NIOHTTP1
import NIOHTTPTypesHTTP1
import NIOPosix
import NIOSSL
import ServiceLifecycle

/// Serves an ``EtcdAPI`` on a port of its own, in gRPC and in JSON. Run it as one of the process's services.
///
/// It shares the HTTP server's timeouts, limit of connections and metrics, and with a login its certificate. On graceful
/// shutdown it ends the streams, and responds to the other requests that have arrived.
package struct EtcdListener: Service, CustomStringConvertible {
    package let description = "EtcdListener"

    private let etcd: EtcdAPI
    private let resources: ListenerResources
    private let logger: Logger
    private let refusals: RefusalLog
    private let onServing: @Sendable (Int) -> Void

    /// - Parameter onServing: Called with the port once connections are accepted.
    package init(
        _ etcd: EtcdAPI,
        sharing resources: ListenerResources,
        logger: Logger,
        onServing: @escaping @Sendable (Int) -> Void
    ) {
        self.etcd = etcd
        self.resources = resources
        self.logger = logger
        self.onServing = onServing
        refusals = RefusalLog(logger)
    }

    package func run() async throws {
        let group = MultiThreadedEventLoopGroup.singleton
        let tls = etcd.options.namespace == nil ? try tlsContext() : nil
        let quiescing = ServerQuiescingHelper(group: group)
        let observer = EtcdObserver(metrics: resources.metrics, logger: logger)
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
            .bind(host: etcd.options.host, port: etcd.options.port).get()
        onServing(listener.localAddress?.port ?? etcd.options.port)
        try? await gracefulShutdown()
        let closed = group.any().makePromise(of: Void.self)
        quiescing.initiateShutdown(promise: closed)
        try await closed.futureResult.get()
    }

    private func tlsContext() throws -> NIOSSLContext? {
        guard var configuration = try resources.tlsConfiguration() else { return nil }
        // A proxy offers both protocols, and then forwards gRPC with the one that it got.
        configuration.applicationProtocols = ["h2", "http/1.1"]
        try ClientCertificates.accept(authority: etcd.options.clientAuthority, in: &configuration)
        return try NIOSSLContext(configuration: configuration)
    }

    private func configure(_ channel: any NIOCore.Channel, _ tls: NIOSSLContext?, _ observer: EtcdObserver) throws {
        let pipeline = channel.pipeline.syncOperations
        if let tls {
            try pipeline.addHandler(NIOSSLServerHandler(context: tls))
            try pipeline.addHandler(HandshakeObserver(refusals, address: channel.remoteAddress?.ipAddress ?? ""))
        }
        // It also counts a connection that has sent nothing yet, and times it out.
        let connectionGuard = resources.connectionGuard()
        let detector = ProtocolDetector { version in
            let peer = Peer(channel, budget: etcd.budget, refusals: refusals)
            switch version {
            case .http1:
                try Self.addHTTP1(to: pipeline, before: connectionGuard, isSecure: tls != nil)
                try pipeline.addHandler(JSONConnection(etcd, observer, peer))
            case .http2:
                pipeline.removeHandler(connectionGuard, promise: nil)
                try GRPCConnection(etcd, observer, peer, resources, on: channel.eventLoop).add(to: pipeline)
            }
        }
        try pipeline.addHandlers(detector, connectionGuard)
    }

    private static func addHTTP1(
        to pipeline: ChannelPipeline.SynchronousOperations,
        before next: ConnectionGuard,
        isSecure: Bool
    ) throws {
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = 8 << 10
        limits.maxHeaderListSize = 16 << 10
        limits.maxHeaderFieldCount = 100
        try pipeline.configureHTTPServerPipeline(
            position: .before(next),
            withPipeliningAssistance: false,
            withErrorHandling: false,
            withOutboundHeaderValidation: false,
            withEncoderConfiguration: .init(),
            withDecoderLimitConfiguration: limits
        )
        try pipeline.addHandler(HTTP1ToHTTPServerCodec(secure: isSecure), position: .before(next))
    }
}
