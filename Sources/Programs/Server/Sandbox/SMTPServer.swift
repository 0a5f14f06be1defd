import GalaText
import MailParsing
import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import ServiceLifecycle

/// Receives mail over SMTP and stores it in an outbox. Runs until graceful shutdown.
struct SMTPServer: Service {
    private static let maxConnections = 200
    private static let idleTimeout = TimeAmount.minutes(5)

    let channel: any Channel
    private let connections: Connections

    /// Starts listening. Port 0 picks a free port.
    ///
    /// - Parameter onKept: Called for each mail after it is stored and acknowledged.
    static func start(
        on address: HostAndPort,
        outbox: Outbox,
        threads: NIOThreadPool,
        throttle: MailThrottle? = nil,
        onKept: @escaping @Sendable (SMTPSession.Mail) -> Void = { _ in }
    ) async throws -> SMTPServer {
        let connections = Connections()
        let channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers(
                        IdleStateHandler(allTimeout: idleTimeout),
                        SMTPHandler(
                            session: SMTPSession { throttle?.admit(at: .now) ?? true },
                            outbox: outbox,
                            threads: threads,
                            connections: connections,
                            onKept: onKept
                        )
                    )
                }
            }
            .bind(host: address.host, port: address.port)
            .get()
        return SMTPServer(channel: channel, connections: connections)
    }

    func run() async throws {
        try? await gracefulShutdown()
        await close()
    }

    /// Stops accepting and closes all connections. Writes in progress complete.
    func close() async {
        try? await channel.close()
        for open in connections.all { try? await open.close() }
    }

    /// The open connections.
    final class Connections: Sendable {
        private let channels = NIOLockedValueBox<[ObjectIdentifier: any Channel]>([:])

        var all: [any Channel] { channels.withLockedValue { Array($0.values) } }

        /// Returns false if the connection limit is reached.
        func add(_ channel: any Channel) -> Bool {
            channels.withLockedValue { channels in
                guard channels.count < SMTPServer.maxConnections else { return false }
                channels[ObjectIdentifier(channel)] = channel
                return true
            }
        }

        func remove(_ channel: any Channel) {
            channels.withLockedValue { $0[ObjectIdentifier(channel)] = nil }
        }
    }
}

/// Performs the actions of an ``SMTPSession``.
private final class SMTPHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let outbox: Outbox
    private let threads: NIOThreadPool
    private let connections: SMTPServer.Connections
    private let onKept: @Sendable (SMTPSession.Mail) -> Void
    private var session: SMTPSession

    init(
        session: SMTPSession,
        outbox: Outbox,
        threads: NIOThreadPool,
        connections: SMTPServer.Connections,
        onKept: @escaping @Sendable (SMTPSession.Mail) -> Void
    ) {
        self.session = session
        self.outbox = outbox
        self.threads = threads
        self.connections = connections
        self.onKept = onKept
    }

    func channelActive(context: ChannelHandlerContext) {
        guard connections.add(context.channel) else {
            perform([.reply("421 4.7.0 too many connections"), .close], context)
            return
        }
        perform([.reply(SMTPSession.greeting)], context)
    }

    func channelInactive(context: ChannelHandlerContext) { connections.remove(context.channel) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        perform(session.receive(unwrapInboundIn(data).readableBytesView), context)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event is IdleStateHandler.IdleStateEvent else { return context.fireUserInboundEventTriggered(event) }
        perform([.reply("421 4.4.2 idle timeout"), .close], context)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    private func perform(_ actions: [SMTPSession.Action], _ context: ChannelHandlerContext) {
        for action in actions {
            switch action {
            case .reply(let line):
                context.write(wrapOutboundOut(context.channel.allocator.buffer(string: line + "\r\n")), promise: nil)
            case .keep(let mail): keep(mail, context)
            case .close:
                context.writeAndFlush(wrapOutboundOut(ByteBuffer())).assumeIsolated()
                    .whenComplete { _ in context.close(promise: nil) }
            }
        }
        context.flush()
    }

    private func keep(_ mail: SMTPSession.Mail, _ context: ChannelHandlerContext) {
        let kept = threads.runIfActive(eventLoop: context.eventLoop) { [outbox] in
            let subject = MailPart(headerOf: mail.source).value("Subject")
            let details = OutboxItem.Details(kind: .mail, from: mail.sender, to: mail.recipients, subject: subject)
            _ = try outbox.keep(details, mail.source)
        }
        kept.assumeIsolated().whenComplete { result in
            if case .failure(let error) = result { printError("gala sandbox: \(error)") }
            let isKept = (try? result.get()) != nil
            self.perform(self.session.kept(isKept), context)
            if isKept { self.onKept(mail) }
        }
    }
}
