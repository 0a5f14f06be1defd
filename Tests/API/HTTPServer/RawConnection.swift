import NIOCore
import NIOPosix

/// A TCP connection that sends arbitrary bytes.
struct RawConnection: Sendable {
    private let channel: NIOAsyncChannel<ByteBuffer, ByteBuffer>

    /// Connects, runs a script, and closes.
    ///
    /// - Parameter opening: Sent on connecting, because the script may wait longer for a thread than the server waits
    ///   for a request.
    static func with<Value: Sendable>(
        port: Int,
        sending opening: String = "",
        _ script: @Sendable (inout Conversation) async throws -> Value
    ) async throws -> Value {
        let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .connect(host: "127.0.0.1", port: port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    if !opening.isEmpty { try channel.pipeline.syncOperations.addHandler(Opening(opening)) }
                    return try NIOAsyncChannel<ByteBuffer, ByteBuffer>(
                        wrappingChannelSynchronously: channel,
                        configuration: .init(isOutboundHalfClosureEnabled: true)
                    )
                }
            }
        return try await channel.executeThenClose { inbound, outbound in
            var conversation = Conversation(inbound: inbound.makeAsyncIterator(), outbound: outbound)
            return try await script(&conversation)
        }
    }

    /// Returns once each event loop has polled its sockets. A loop does so while it waits for a timer.
    static func awaitEventLoops() async throws {
        for loop in MultiThreadedEventLoopGroup.singleton.makeIterator() {
            try await loop.flatSubmit { loop.scheduleTask(in: .milliseconds(10)) {}.futureResult }.get()
        }
    }

    private final class Opening: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        typealias OutboundOut = ByteBuffer

        private let text: String

        init(_ text: String) { self.text = text }

        func channelActive(context: ChannelHandlerContext) {
            context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: text)), promise: nil)
            context.fireChannelActive()
        }
    }

    struct Conversation {
        var inbound: NIOAsyncChannelInboundStream<ByteBuffer>.AsyncIterator
        let outbound: NIOAsyncChannelOutboundWriter<ByteBuffer>
        private(set) var received = ""

        init(
            inbound: NIOAsyncChannelInboundStream<ByteBuffer>.AsyncIterator,
            outbound: NIOAsyncChannelOutboundWriter<ByteBuffer>
        ) {
            self.inbound = inbound
            self.outbound = outbound
        }

        mutating func send(_ text: String) async throws { try await send(Array(text.utf8)) }

        mutating func send(_ bytes: [UInt8]) async throws { try await outbound.write(ByteBuffer(bytes: bytes)) }

        /// Half-closes the connection.
        func finish() { outbound.finish() }

        /// Receives the next chunk.
        mutating func receiveSome() async throws {
            if let part = try await inbound.next(isolation: #isolation) { received += String(buffer: part) }
        }

        /// Reads until the input ends with `end` or the server closes, and returns everything received so far.
        mutating func receive(until end: String? = nil) async throws -> String {
            do {
                while end.map({ !received.hasSuffix($0) }) ?? true {
                    guard let part = try await inbound.next(isolation: #isolation) else { break }
                    received += String(buffer: part)
                }
            } catch is IOError {
                // The server closed the connection with data still in flight.
            }
            return received
        }
    }
}
