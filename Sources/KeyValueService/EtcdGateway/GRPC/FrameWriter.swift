import NIOCore
import NIOHTTP2

/// Passes the frames that NIOHTTP2 has encoded to the socket.
///
/// - **Every GOAWAY names the last stream that was accepted.** Clients repeat the calls after that one, even writes.
///   NIOHTTP2 names stream 0 when a peer exceeds a limit, which would apply them twice.
/// - It joins small writes. A response has four, and each would become a TLS record.
final class FrameWriter: ChannelOutboundHandler, NIOHTTP2FrameDelegate {
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private static let frameHeaderBytes = 9
    private static let goAwayType: UInt8 = 7
    /// The size of a TLS record.
    private static let batchBytes = 16 << 10

    private var context: ChannelHandlerContext?
    private var batch = ByteBuffer()
    private var promises: [EventLoopPromise<Void>] = []
    private var lastAccepted = HTTP2StreamID.rootStream
    private var isNextWriteGoAway = false
    private(set) var hasSentGoAway = false
    /// Whether NIOHTTP2 has found a connection error.
    private(set) var hasFailed = false

    /// Returns whether a new stream may have an effect.
    func accept(_ id: HTTP2StreamID) -> Bool {
        guard !hasSentGoAway else { return false }
        lastAccepted = id
        return true
    }

    /// Begins a graceful shutdown (RFC 9113, section 6.8).
    ///
    /// NIOHTTP2 is not told: it would take the data of a request that crosses the frame for a connection error, and so
    /// fail the accepted ones.
    func goAway() {
        guard !hasSentGoAway, let context else { return }
        hasSentGoAway = true
        let length = UInt32(8)
        let flags = UInt8(0)
        let stream = UInt32(0)
        let noError = UInt32(0)
        batch.writeMultipleIntegers(length << 8 | UInt32(Self.goAwayType), flags, stream)
        batch.writeMultipleIntegers(Int32(lastAccepted), noError)
        flush(context: context)
    }

    /// NIOHTTP2 calls this just before it writes the frame.
    func wroteFrame(_ frame: HTTP2Frame) {
        guard case .goAway = frame.payload else { return }
        isNextWriteGoAway = true
        hasSentGoAway = true
        hasFailed = true
    }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        for promise in exchange(&promises, with: []) { promise.fail(ChannelError.ioOnClosedChannel) }
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        let start = batch.writerIndex
        batch.writeImmutableBuffer(unwrapOutboundIn(data))
        if exchange(&isNextWriteGoAway, with: false) {
            batch.setInteger(Int32(lastAccepted), at: start + Self.frameHeaderBytes)
        }
        if let promise { promises.append(promise) }
        if batch.readableBytes >= Self.batchBytes { writeBatch(context) }
    }

    func flush(context: ChannelHandlerContext) {
        writeBatch(context)
        context.flush()
    }

    private func writeBatch(_ context: ChannelHandlerContext) {
        guard batch.readableBytes > 0 || !promises.isEmpty else { return }
        let bytes = exchange(&batch, with: context.channel.allocator.buffer(capacity: 512))
        let promises = exchange(&promises, with: [])
        context.write(wrapOutboundOut(bytes)).whenComplete { result in
            for promise in promises { promise.completeWith(result) }
        }
    }
}
