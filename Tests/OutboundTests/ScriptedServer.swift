import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import NIOSSL

/// Runs a script on every connection, then leaves the connection as it is.
final class ScriptedServer: Sendable {
    enum Step: Sendable {
        case say(String)
        /// Waits for this text and discards the input up to its end.
        case expect(String)
        /// Waits for the next line. If that is not this one, sends the reply and closes the connection.
        case require(String, else: String)
        case stopReading
        case startTLS
        /// The script is over, and the connection stays.
        case stall
        case close
    }

    struct Log: Sendable {
        var connections = 0
        var received = ""
    }

    private let channel: any Channel
    private let log: NIOLockedValueBox<Log>
    private let ends: AsyncStream<Void>

    var port: Int { channel.localAddress?.port ?? 0 }
    var seen: Log { log.withLockedValue { $0 } }

    private init(_ channel: any Channel, _ log: NIOLockedValueBox<Log>, _ ends: AsyncStream<Void>) {
        self.channel = channel
        self.log = log
        self.ends = ends
    }

    static func start(
        _ script: [Step],
        tls: NIOSSLContext? = nil,
        isTLSFromStart: Bool = false
    ) async throws -> ScriptedServer {
        let log = NIOLockedValueBox(Log())
        let (ends, end) = AsyncStream.makeStream(of: Void.self)
        let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if isTLSFromStart, let tls { try pipeline.addHandler(NIOSSLServerHandler(context: tls)) }
                    try pipeline.addHandler(ScriptHandler(script, tls, log) { end.yield() })
                }
            }
            .bind(host: "127.0.0.1", port: 0)
            .get()
        return ScriptedServer(channel, log, ends)
    }

    /// Waits until a script has come to its end.
    func hasEnded() async { for await _ in ends { return } }

    func stop() async { try? await channel.close() }
}

private final class ScriptHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private var script: ArraySlice<ScriptedServer.Step>
    private let tls: NIOSSLContext?
    private let log: NIOLockedValueBox<ScriptedServer.Log>
    private let end: () -> Void
    private var received: [UInt8] = []

    init(
        _ script: [ScriptedServer.Step],
        _ tls: NIOSSLContext?,
        _ log: NIOLockedValueBox<ScriptedServer.Log>,
        _ end: @escaping () -> Void
    ) {
        self.script = script[...]
        self.tls = tls
        self.log = log
        self.end = end
    }

    func channelActive(context: ChannelHandlerContext) {
        log.withLockedValue { $0.connections += 1 }
        act(context)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = Array(unwrapInboundIn(data).readableBytesView)
        received += bytes
        log.withLockedValue { $0.received += String(decoding: bytes, as: UTF8.self) }
        act(context)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    private func act(_ context: ChannelHandlerContext) {
        while let step = script.first {
            switch step {
            case .say(let text):
                context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: text)), promise: nil)
            case .expect(let text):
                guard let range = received.firstRange(of: Array(text.utf8)) else { return }
                received.removeFirst(range.upperBound)
            case .require(let line, let reply):
                guard received.contains(UInt8(ascii: "\n")) else { return }
                guard received.starts(with: line.utf8) else {
                    script = [.say(reply), .close]
                    continue
                }
                received.removeFirst(line.utf8.count)
            case .stopReading:
                context.channel.setOption(.autoRead, value: false).assumeIsolated().whenComplete { _ in }
            case .startTLS:
                guard let tls else { return }
                try? context.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: tls), position: .first)
            case .stall: end()
            case .close:
                end()
                context.close(promise: nil)
            }
            script.removeFirst()
        }
    }
}
