import NIOCore

/// Tells HTTP/2 from HTTP/1.1 by a connection's first bytes, and then leaves the pipeline.
///
/// HTTP/2 begins with its preface both after ALPN and without TLS (RFC 9113, section 3.4).
final class ProtocolDetector: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    enum Version { case http1, http2 }

    private static let preface = Array("PRI * HTTP/2.0".utf8)

    private let configure: (Version) throws -> Void
    private var received = ByteBuffer()

    /// - Parameter configure: Adds the protocol's handlers after this one.
    init(_ configure: @escaping (Version) throws -> Void) { self.configure = configure }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received.writeImmutableBuffer(unwrapInboundIn(data))
        let matches = zip(received.readableBytesView, Self.preface).allSatisfy { $0 == $1 }
        if matches, received.readableBytes < Self.preface.count { return }
        do {
            try configure(matches ? .http2 : .http1)
        } catch {
            return context.close(promise: nil)
        }
        context.fireChannelRead(wrapInboundOut(received))
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event is ChannelShouldQuiesceEvent else { return context.fireUserInboundEventTriggered(event) }
        context.close(promise: nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
