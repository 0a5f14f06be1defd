import GalaCertificates
import GalaText
import NIOCore
import NIOPosix
import NIOSSL

/// Tries a node's certificate files in a TLS handshake with a peer.
///
/// In TLS 1.3, a client finishes before the server has checked its certificate. So the probe sends an invalid frame: a
/// peer that has accepted the certificate responds with an error frame, and any other with a TLS alert.
struct PeerProbe {
    private static let timeout = TimeAmount.seconds(10)

    private let context: NIOSSLContext

    init(_ files: NodeCertificateFiles) throws {
        var tls = TLSConfiguration.makeClientConfiguration()
        tls.certificateVerification = .noHostnameVerification
        tls.minimumTLSVersion = .tlsv13
        do {
            tls.certificateChain = try NIOSSLCertificate.fromPEMFile(files.certificate).map { .certificate($0) }
            tls.privateKey = .privateKey(try NIOSSLPrivateKey(file: files.key, format: .pem))
            tls.trustRoots = .certificates(try NIOSSLCertificate.fromPEMFile(files.authority))
            context = try NIOSSLContext(configuration: tls)
        } catch {
            throw Failure.failed("a node cannot load \(files.certificate), its key or \(files.authority): \(error)")
        }
    }

    /// Returns nil if both sides accept each other.
    func problem(with peer: HostAndPort) async -> String? {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let result = loop.makePromise(of: String?.self)
        let connection = ClientBootstrap(group: loop).connectTimeout(Self.timeout)
            .channelInitializer { [context] channel in
                loop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    try pipeline.addHandler(NIOSSLClientHandler(context: context, serverHostname: nil))
                    try pipeline.addHandler(Exchange(result))
                }
            }
            .connect(host: peer.host, port: peer.port)
        connection.whenFailure { result.succeed("it " + ClusterConnection.text($0)) }
        let deadline = loop.scheduleTask(in: Self.timeout) { result.succeed("it did not respond in time") }
        defer {
            deadline.cancel()
            connection.whenSuccess { $0.close(promise: nil) }
        }
        return try? await result.futureResult.get()
    }

    /// The first event decides the result.
    private final class Exchange: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        typealias OutboundOut = ByteBuffer

        private static let refusal = "it refuses this node's certificate"

        private let result: EventLoopPromise<String?>

        init(_ result: EventLoopPromise<String?>) { self.result = result }

        func channelActive(context: ChannelHandlerContext) {
            context.writeAndFlush(wrapOutboundOut(ByteBuffer(repeating: 0xFF, count: 64)), promise: nil)
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) { result.succeed(nil) }

        func channelInactive(context: ChannelHandlerContext) { result.succeed(Self.refusal) }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            // A host with several addresses may still be reached at another one.
            guard context.channel.isActive else { return }
            let isUntrusted = "\(error)".contains("CERTIFICATE_VERIFY_FAILED")
            result.succeed(isUntrusted ? "its certificate has expired, or is not from ca.pem" : Self.refusal)
        }
    }
}
