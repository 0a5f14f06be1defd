package import APIRequestHandling
import APISiteServices
package import NIOCore

/// The fast path: serves the most frequent authenticated requests directly on the connection's event loop. These are
/// unconditional `GET` and `PUT` of a single key, uncontended locks, donations from a wallet, and positions. The request
/// is parsed from the connection's bytes and the response is written as bytes, bypassing the HTTP parser, tasks and the
/// router, which would dominate its cost. ``PlainHead`` defines which requests qualify, and ``DirectHandler`` handles
/// them.
///
/// All other requests take the router path: their bytes are forwarded unchanged to the HTTP parser and the routes. So
/// does a request that does not arrive in one read, or that exceeds the memory budget. The response is the same on both
/// paths, except that only the router path adds `Strict-Transport-Security`.
///
/// Responses keep request order. While a fast-path request is in flight, later requests wait. While a request is in
/// flight on the router path, later requests take that path too. A client that stops reading gets no further responses.
package final class DirectRequests: ChannelDuplexHandler, RemovableChannelHandler {
    package typealias InboundIn = ByteBuffer
    package typealias InboundOut = ByteBuffer
    package typealias OutboundIn = IOData
    package typealias OutboundOut = IOData

    /// The framing state: how to interpret the next byte.
    private enum Framing {
        /// The start of a new request.
        case request
        /// A request on the router path, with the number of bytes remaining.
        case forwarding(Int)
        /// A chunked request on the router path, with the number of requests that the HTTP parser had read before it.
        case chunks(Int)
        /// The framing is unknown, so the rest of the connection goes to the HTTP parser.
        case unclear
    }

    /// An event or error that is queued behind buffered bytes.
    private enum DeferredEvent {
        case event(Any)
        case error(any Error)
    }

    /// Longer requests never arrive in one read.
    private static let requestBytesLimit = 256 << 10
    /// The maximum capacity of the response buffer that an idle connection retains.
    private static let keptBytesLimit = 2 << 10

    private let handler: DirectHandler
    private let connection: ConnectionGuard
    private var context: ChannelHandlerContext?
    private var client = DirectClient()

    private var framing = Framing.request
    /// Buffered input, starting at the beginning of a request.
    private var unread = ByteBuffer()
    /// The number of bytes of `unread` that were already forwarded: a partial head, retained to find its end.
    private var forwardedBytes = 0
    private var deferredEvents: [DeferredEvent] = []
    /// Whether a read cycle is in progress, so that more bytes may follow immediately.
    private var isReading = false
    /// Whether buffered input is being processed.
    private(set) var isProcessing = false
    /// The fast-path request in flight, if any.
    private var receipt: DirectReceipt?
    private var isResponding = false
    private var buffer = ByteBuffer()
    /// Whether a `read()` was deferred, and must be passed on once the buffered input is processed.
    private var isReadDue = false
    /// Whether the next handlers are still owed a `channelReadComplete`.
    private var isCompletionDue = false

    package init(_ handler: DirectHandler, _ connection: ConnectionGuard) {
        self.handler = handler
        self.connection = connection
    }

    package func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        client.channel = context.channel
        client.origin = DirectOrigin(peer: context.channel.remoteAddress?.ipAddress, proxies: handler.proxies)
    }

    package func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        client.channel = nil
    }

    // MARK: Inbound events

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        if unread.readableBytes == 0 { unread = bytes } else { unread.writeBuffer(&bytes) }
        isReading = true
        advance(context)
    }

    package func channelReadComplete(context: ChannelHandlerContext) {
        isReading = false
        advance(context)
        // Unless a read is already pending, the channel sends `read()` through all handlers. While a fast-path request
        // is in flight the later handlers are idle and would allow it, so bypass them.
        if isResponding, !isWaiting, !connection.isEnding { context.read() }
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent { connection.beginShutdown() }
        take(.event(event), context)
    }

    package func errorCaught(context: ChannelHandlerContext, error: any Error) { take(.error(error), context) }

    private func take(_ deferred: DeferredEvent, _ context: ChannelHandlerContext) {
        deferredEvents.append(deferred)
        isReading = false
        advance(context)
    }

    /// Defers the read until all buffered input is processed. A closing connection accepts no new input meanwhile.
    package func read(context: ChannelHandlerContext) {
        if isWaiting { isReadDue = true } else { context.read() }
    }

    package func channelWritabilityChanged(context: ChannelHandlerContext) {
        context.fireChannelWritabilityChanged()
        advance(context)
    }

    // MARK: Flow control

    private var hasUnread: Bool { unread.readableBytes > forwardedBytes }

    private var isWaiting: Bool { hasUnread || !deferredEvents.isEmpty }

    /// Returns whether processing is blocked by a fast-path request in flight or by backpressure from the client.
    private func isBlocked(_ context: ChannelHandlerContext) -> Bool {
        isResponding || (connection.isFree && !context.channel.isWritable)
    }

    private func advance(_ context: ChannelHandlerContext) {
        processUnread(context)
        guard !isProcessing, !isReading else { return }
        while !hasUnread, !deferredEvents.isEmpty, !isBlocked(context) {
            forward(deferredEvents.removeFirst(), context)
        }
        if isCompletionDue {
            isCompletionDue = false
            context.fireChannelReadComplete()
        }
        if isReadDue, !isWaiting {
            isReadDue = false
            context.read()
        }
    }

    private func processUnread(_ context: ChannelHandlerContext) {
        // Forwarding bytes can re-enter this method before the framing state is updated.
        guard !isProcessing else { return }
        isProcessing = true
        while hasUnread, !isBlocked(context), processNext(context) {}
        isProcessing = false
    }

    private func forward(_ deferred: DeferredEvent, _ context: ChannelHandlerContext) {
        switch deferred {
        case .event(let event): context.fireUserInboundEventTriggered(event)
        case .error(let error): context.fireErrorCaught(error)
        }
    }

    // MARK: Requests

    /// Processes the next piece of input. Returns false if more bytes are needed.
    private func processNext(_ context: ChannelHandlerContext) -> Bool {
        switch framing {
        case .request: return processRequest(context)
        case .forwarding(let rest):
            let count = min(rest, unread.readableBytes)
            framing = count < rest ? .forwarding(rest - count) : .request
            forward(count, context)
        case .chunks(let before): forwardChunks(before, context)
        case .unclear: forward(unread.readableBytes, context)
        }
        return true
    }

    /// Forwards the last byte separately: if it completes the request, the next byte starts a new one.
    private func forwardChunks(_ before: Int, _ context: ChannelHandlerContext) {
        if unread.readableBytes > 1 { forward(unread.readableBytes - 1, context) }
        let hasEndedEarlier = connection.requestsRead > before
        forward(1, context)
        if hasEndedEarlier { framing = .unclear } else if connection.requestsRead > before { framing = .request }
    }

    private func processRequest(_ context: ChannelHandlerContext) -> Bool {
        let bytes = unread
        do throws(PlainHead.Obstacle) {
            let head = try PlainHead(of: bytes.readableBytesUInt8Span, knowing: client.authorization)
            if forwardedBytes == 0, head.isSimple, head.length <= Self.requestBytesLimit, connection.isFree {
                if head.length > bytes.readableBytes, isReading { return false }
                if head.length <= bytes.readableBytes, begin(DirectRequest(head: head, bytes: bytes), context) {
                    return true
                }
            }
            framing = head.isChunked ? .chunks(connection.requestsRead) : .forwarding(head.length - forwardedBytes)
        } catch .incomplete {
            if !isReading { forwardPartialHead(context) }
            return false
        } catch {
            framing = .unclear
        }
        skip(forwardedBytes)
        forwardedBytes = 0
        return true
    }

    private func skip(_ count: Int) {
        unread.moveReaderIndex(forwardBy: count)
        // Release the buffer so that the channel can reuse its storage for the next read.
        if unread.readableBytes == 0 { unread = ByteBuffer() }
    }

    private func forward(_ count: Int, _ context: ChannelHandlerContext) {
        var bytes = unread
        bytes.moveWriterIndex(to: bytes.readerIndex + count)
        skip(count)
        isCompletionDue = true
        context.fireChannelRead(wrapInboundOut(bytes))
    }

    /// Forwards a partial head to the router path, which enforces a timeout for the rest.
    private func forwardPartialHead(_ context: ChannelHandlerContext) {
        var bytes = unread
        bytes.moveReaderIndex(forwardBy: forwardedBytes)
        forwardedBytes = unread.readableBytes
        isCompletionDue = true
        context.fireChannelRead(wrapInboundOut(bytes))
    }

    // MARK: Responses

    /// Returns false if the handler declines the request, which must then take the router path.
    private func begin(_ request: DirectRequest, _ context: ChannelHandlerContext) -> Bool {
        let reply = DirectReply(self, on: context.eventLoop)
        guard let receipt = handler.begin(request, of: &client, reply) else { return false }
        self.receipt = receipt
        client.origin.begin(request)
        isResponding = true
        connection.beginDirectResponse()
        skip(request.head.length)
        return true
    }

    /// Writes the response to the request in flight.
    package func answer(_ outcome: DirectOutcome) {
        guard let receipt = self.receipt.take() else { return }
        var body = DirectResponseWriter.Body()
        ByteWriter.gather { text in
            body = handler.responseWriter.write(outcome, to: receipt, of: client, in: &text)
        } use: { head in
            // The client may have disconnected.
            if let context { write(head, body, context) }
        }
        endResponse()
    }

    /// Puts the request in flight back before the unread input, from where it takes the router path.
    func route(_ request: DirectRequest) {
        guard receipt.take() != nil else { return }
        var bytes = request.bytes
        bytes.moveWriterIndex(to: bytes.readerIndex + request.head.length)
        bytes.writeBuffer(&unread)
        unread = bytes
        framing = .forwarding(request.head.length)
        endResponse()
    }

    private func endResponse() {
        guard let context else { return }
        isResponding = false
        connection.endDirectResponse()
        advance(context)
    }

    private func write(
        _ head: UnsafeRawBufferPointer,
        _ body: DirectResponseWriter.Body,
        _ context: ChannelHandlerContext
    ) {
        buffer.clear(minimumCapacity: head.count + body.bytes.count)
        buffer.writeBytes(head)
        buffer.writeBytes(body.bytes)
        let taken = body.reservation.map { reservation in
            let taken = context.eventLoop.makePromise(of: Void.self)
            taken.futureResult.whenComplete { _ in withExtendedLifetime(reservation) {} }
            return taken
        }
        context.writeAndFlush(wrapOutboundOut(.byteBuffer(buffer)), promise: taken)
        if buffer.storageCapacity > Self.keptBytesLimit { buffer = ByteBuffer() }
    }
}

@available(*, unavailable)
extension DirectRequests: Sendable {}
