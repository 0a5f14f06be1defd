import HTTPTypes
package import NIOCore
import NIOHTTP1
package import NIOHTTPTypes

/// A per-connection handler after the HTTP parser that enforces limits and timeouts:
///
/// - Over the connection limit, the first request gets a 503 and the connection is closed. Only `/livez` and
///   `/metrics` are served first, so that a busy node is neither restarted nor unobserved.
/// - A request must arrive completely within the transfer timeout, however it is fragmented, or it gets a 408. The idle
///   timeout covers an incomplete head. Each further MiB of a body starts a new timeout, for files on slow networks.
/// - A client that reads nothing of a response for the transfer timeout is disconnected.
/// - An idle connection is closed after the idle timeout.
/// - During shutdown the transfer timeout is shortened, so that the slowest client cannot delay it.
///
/// It also sends `100 Continue` on request, and a problem response for malformed HTTP. Fast-path requests bypass this
/// handler, so ``DirectRequests`` notifies it of them.
package final class ConnectionGuard: ChannelDuplexHandler, RemovableChannelHandler {
    package typealias InboundIn = HTTPRequestPart
    package typealias InboundOut = HTTPRequestPart
    package typealias OutboundIn = HTTPResponsePart
    package typealias OutboundOut = HTTPResponsePart

    private static let bytesPerTimeout = 1 << 20

    private let count: ConnectionCount
    private let transferTimeout: TimeAmount
    private let shutdownTimeout: TimeAmount
    private let idleTimeout: TimeAmount
    /// How long a rejected connection may take to send a request and so receive the 503.
    private let rejectionTimeout: TimeAmount = .seconds(2)

    private var context: ChannelHandlerContext?
    private var isCounted = false
    /// False if the connection is over the limit, and gets only a 503.
    private var isServed = true
    /// Whether the request that is arriving is served although the connection is over the limit.
    private var isReadingProbe = false
    private var isResponding = false
    /// Whether the server is shutting down.
    package private(set) var isEnding = false
    /// Whether the client has closed its side of the connection.
    private(set) var isInputClosed = false
    /// The number of requests whose response is incomplete.
    private var openRequests = 0
    /// The number of completely received requests.
    package private(set) var requestsRead = 0
    /// Whether the HTTP parser has reported an error.
    private var isMalformed = false
    private var receiving: Scheduled<Void>?
    private var sending: Scheduled<Void>?
    private var isBodyExpected = false
    /// The body bytes received since the transfer timeout last started.
    private var bytesInTimeout = 0
    private var idling: Scheduled<Void>?
    private var lastActivity = NIODeadline.now()
    /// Whether the connection closes once the pending writes are flushed.
    private var isClosing = false

    package init(
        count: ConnectionCount,
        transferTimeout: TimeAmount,
        shutdownTimeout: TimeAmount,
        idleTimeout: TimeAmount
    ) {
        self.count = count
        self.transferTimeout = transferTimeout
        self.shutdownTimeout = min(transferTimeout, shutdownTimeout)
        self.idleTimeout = idleTimeout
    }

    package func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        if context.channel.isActive { begin(context) }
    }

    package func channelActive(context: ChannelHandlerContext) {
        begin(context)
        context.fireChannelActive()
    }

    package func channelInactive(context: ChannelHandlerContext) {
        end()
        context.fireChannelInactive()
    }

    package func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        end()
    }

    private func begin(_ context: ChannelHandlerContext) {
        guard !isCounted else { return }
        isCounted = true
        isServed = count.enter()
        if !isServed { receiving = schedule(context, in: rejectionTimeout) { $0.context.close(promise: nil) } }
        lastActivity = context.eventLoop.now
        awaitActivity(context)
    }

    private func end() {
        receiving?.cancel()
        sending?.cancel()
        idling?.cancel()
        receiving = nil
        sending = nil
        idling = nil
        if isCounted {
            isCounted = false
            count.leave()
        }
    }

    /// Closes the connection after the idle timeout. Producing a response counts as activity.
    private func awaitActivity(_ context: ChannelHandlerContext) {
        let now = context.eventLoop.now
        if openRequests > 0, !isBodyExpected { lastActivity = now }
        let end = lastActivity + idleTimeout
        guard now < end else { return context.close(promise: nil) }
        idling = schedule(context, in: end - now) { $0.handler.awaitActivity($0.context) }
    }

    // MARK: Fast path

    /// Whether the fast path may handle a request: the connection is accepted and healthy, and no request is in flight.
    package var isFree: Bool { openRequests == 0 && isServed && !isMalformed }

    package func beginDirectResponse() { openRequests += 1 }

    package func endDirectResponse() {
        openRequests -= 1
        if let context { lastActivity = context.eventLoop.now }
    }

    // MARK: Requests and responses

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var part = unwrapInboundIn(data)
        lastActivity = context.eventLoop.now
        if !isServed, requestsRead == 0, case .head(var head) = part, Self.isProbe(head) {
            isReadingProbe = true
            head.headerFields[.connection] = "close"
            part = .head(head)
        }
        guard isServed || isReadingProbe else {
            if case .head = part { reject(context, ConnectionRejection.connections) }
            return
        }
        switch part {
        case .head(let head):
            isBodyExpected = true
            bytesInTimeout = 0
            openRequests += 1
            if head.headerFields[.expect]?.lowercased() == "100-continue" {
                context.writeAndFlush(wrapOutboundOut(.head(HTTPResponse(status: .continue))), promise: nil)
            }
        case .body(let chunk):
            bytesInTimeout += chunk.readableBytes
            if bytesInTimeout > Self.bytesPerTimeout, !isEnding {
                bytesInTimeout = 0
                awaitRequest(context)
            }
        case .end:
            requestsRead += 1
            isBodyExpected = false
            isReadingProbe = false
            receiving?.cancel()
            receiving = nil
        }
        context.fireChannelRead(wrapInboundOut(part))
    }

    private static func isProbe(_ head: HTTPRequest) -> Bool {
        head.method == .get && (head.path == "/livez" || head.path == "/metrics")
    }

    /// Most requests arrive in one read, so the timer is started only for the others.
    package func channelReadComplete(context: ChannelHandlerContext) {
        if isServed, isBodyExpected, receiving == nil { awaitRequest(context) }
        context.fireChannelReadComplete()
    }

    private func awaitRequest(_ context: ChannelHandlerContext) {
        receiving?.cancel()
        let (time, rejection) =
            isEnding ? (shutdownTimeout, ConnectionRejection.ending) : (transferTimeout, ConnectionRejection.slow)
        receiving = schedule(context, in: time) { $0.handler.reject($0.context, rejection) }
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent { beginShutdown() }
        if case ChannelEvent.inputClosed = event { isInputClosed = true }
        context.fireUserInboundEventTriggered(event)
    }

    /// Starts graceful shutdown: work in progress on this connection gets the shorter timeout.
    package func beginShutdown() {
        guard !isEnding, let context else { return }
        isEnding = true
        if isServed, isBodyExpected { awaitRequest(context) }
        if sending != nil { awaitReader(context) }
    }

    /// Later handlers close the connection after writing all responses. Delays the close until those bytes are sent.
    package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        guard mode == .output || (mode == .all && isEnding), hasUnsentBytes(context) else {
            if isClosing {
                isClosing = false
                sending?.cancel()
                sending = nil
            }
            return context.close(mode: mode, promise: promise)
        }
        if !isClosing {
            isClosing = true
            awaitReader(context)
        }
        // Poll, because no event signals that the last byte was sent.
        _ = schedule(context, in: .milliseconds(20)) {
            $0.handler.close(context: $0.context, mode: mode, promise: promise)
        }
    }

    private func hasUnsentBytes(_ context: ChannelHandlerContext) -> Bool {
        let count = try? context.channel.syncOptions?.getOption(.bufferedWritableBytes)
        return (count ?? 0) > 0
    }

    package func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if error is HTTPParserError { isMalformed = true }
        context.fireErrorCaught(error)
    }

    package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        switch unwrapOutboundIn(data) {
        case .head(var head):
            // A response without a request is Hummingbird's bare reply to a parser error. Replace it with a problem.
            if isMalformed, openRequests == 0 { return writeMalformed(context, promise) }
            isResponding = true
            if !isServed {
                head.headerFields[.connection] = "close"
                return context.write(wrapOutboundOut(.head(head)), promise: promise)
            }
        case .body: break
        case .end:
            isResponding = false
            openRequests = max(0, openRequests - 1)
            lastActivity = context.eventLoop.now
        }
        context.write(data, promise: promise)
    }

    private func writeMalformed(_ context: ChannelHandlerContext, _ promise: EventLoopPromise<Void>?) {
        context.write(wrapOutboundOut(.head(ConnectionRejection.malformed.head)), promise: promise)
        context.write(wrapOutboundOut(.body(ConnectionRejection.malformed.body)), promise: nil)
    }

    package func channelWritabilityChanged(context: ChannelHandlerContext) {
        // While closing, one timeout covers all remaining bytes and is not restarted.
        if !isClosing {
            sending?.cancel()
            sending = nil
            if !context.channel.isWritable { awaitReader(context) }
        }
        context.fireChannelWritabilityChanged()
    }

    private func awaitReader(_ context: ChannelHandlerContext) {
        sending?.cancel()
        sending = schedule(context, in: isEnding ? shutdownTimeout : transferTimeout) { $0.context.close(promise: nil) }
    }

    /// Sends the rejection and closes the connection. Only closes it if the client could mistake the rejection for the
    /// response to another request, or for part of one in progress.
    private func reject(_ context: ChannelHandlerContext, _ rejection: ConnectionRejection) {
        if !isResponding, openRequests == 1 || !isServed {
            context.write(wrapOutboundOut(.head(rejection.head)), promise: nil)
            context.write(wrapOutboundOut(.body(rejection.body)), promise: nil)
            context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        }
        context.close(promise: nil)
    }

    private func schedule(
        _ context: ChannelHandlerContext,
        in time: TimeAmount,
        _ action: @escaping ((handler: ConnectionGuard, context: ChannelHandlerContext)) -> Void
    ) -> Scheduled<Void> {
        context.eventLoop.assumeIsolated().scheduleTask(in: time) { action((self, context)) }
    }
}

@available(*, unavailable)
extension ConnectionGuard: Sendable {}
