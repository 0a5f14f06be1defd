internal import APIKit
internal import HTTPTypes
internal import KVService
internal import NIOCore
internal import NIOHTTPTypes

/// Serves the JSON requests of one HTTP/1.1 connection, one at a time, each on a task.
///
/// It is not a route of the HTTP server, because a watch must end with its connection, and because some clients need each
/// message of a stream in a chunk of its own.
final class JSONConnection: ChannelInboundHandler {
    typealias InboundIn = HTTPRequestPart
    typealias OutboundOut = HTTPResponsePart

    private struct Request {
        let call: Gateway.Call
        var body = ByteBuffer()
        var reservations: [MemoryBudget.Reservation] = []
        /// Set if the body was dropped.
        var refusal: EtcdError?
    }

    /// What remains to be sent of a response, and its memory.
    private struct Ending {
        let parts: [HTTPResponsePart]
        var memory: [Share] = []
    }

    private enum State {
        case idle
        case receiving(Request)
        case responding(Task<Void, Never>, isWatch: Bool)
    }

    /// The base64 of etcd's 1.5 MiB, and of the keys around it.
    private static let maxBodyBytes = 2 << 20 + 64 << 10

    private let gateway: Gateway
    private let observer: GatewayObserver
    private let peer: Peer
    private var state = State.idle
    private var closesAfterResponse = false
    private var isQuiescing = false

    init(_ gateway: Gateway, _ observer: GatewayObserver, _ peer: Peer) {
        (self.gateway, self.observer, self.peer) = (gateway, observer, peer)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch (unwrapInboundIn(data), exchange(&state, with: .idle)) {
        case (.head(let head), .idle):
            let call = Gateway.Call(
                endpoint: GatewayEndpoint(head.method, path: head.path ?? ""),
                token: head.headerFields[.authorization],
                isFromBrowser: head.headerFields.contains(.origin),
                peer: peer
            )
            // The refusal of a HEAD has a body, which its client would take for the next response.
            if head.method == .head || head.headerFields[.connection]?.lowercased() == "close" {
                closesAfterResponse = true
            }
            state = .receiving(Request(call: call))
        case (.body(let part), .receiving(var request)):
            append(part, to: &request)
            state = .receiving(request)
        case (.end, .receiving(let request)): respond(to: request, context)
        case (_, let current):
            // A pipelined request. Closing tells the client to send it again (RFC 9112, section 9.3.2).
            (state, closesAfterResponse) = (current, true)
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event is ChannelShouldQuiesceEvent else { return context.fireUserInboundEventTriggered(event) }
        (closesAfterResponse, isQuiescing) = (true, true)
        if case .idle = state { context.close(promise: nil) } else { endWatch() }
    }

    func channelInactive(context: ChannelHandlerContext) {
        endWatch()
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    private func endWatch() { if case .responding(let task, isWatch: true) = state { task.cancel() } }

    private func append(_ part: ByteBuffer, to request: inout Request) {
        guard request.refusal == nil else { return }
        let fits = request.body.readableBytes + part.readableBytes <= Self.maxBodyBytes
        guard fits, let reservation = peer.reserve(for: part) else {
            request = Request(call: request.call, refusal: fits ? .tooManyRequests : .tooLarge)
            return
        }
        request.reservations.append(reservation)
        if request.body.readableBytes == 0 { request.body = part } else { request.body.writeImmutableBuffer(part) }
    }

    private func respond(to request: Request, _ context: ChannelHandlerContext) {
        let isWatch = request.call.endpoint == .watch
        var request = request
        // A shutdown that began while the request arrived would not end it.
        if isWatch, isQuiescing { request.refusal = .stopped }
        let ending = context.eventLoop.makePromise(of: Ending.self)
        ending.futureResult.assumeIsolated().whenSuccess { self.finish($0, context) }
        let task = Task { [request, gateway, observer, channel = context.channel] in
            ending.succeed(await JSONConnection.serve(request, gateway, observer, channel))
        }
        state = .responding(task, isWatch: isWatch)
    }

    private static func serve(
        _ request: Request,
        _ gateway: Gateway,
        _ observer: GatewayObserver,
        _ channel: any Channel
    ) async -> Ending {
        let (start, call) = (WallClock.monotonicNanoseconds(), request.call)
        let isStream = call.endpoint?.isStream == true
        do {
            if let refusal = request.refusal { throw refusal }
            if call.endpoint == .watch {
                let watch = try await JSONWatch(gateway, call, .json(request.body))
                observer.record(call, status: 200, since: start)
                await stream(watch, to: channel)
                return Ending(parts: [.end(nil)])
            }
            let reply = try await gateway.reply(to: call, .json(request.body))
            observer.record(call, status: 200, since: start)
            let text = isStream ? line(reply.answer.streamed) : reply.answer.json.text
            return Ending(parts: response(.ok, text), memory: reply.memory)
        } catch {
            let error = EtcdError(error)
            observer.record(call, status: error.code.status.code, since: start)
            return Ending(parts: response(error.code.status, isStream ? line(error.streamed) : error.json.text))
        }
    }

    private static func stream(_ watch: JSONWatch, to channel: any Channel) async {
        let head = HTTPResponse(status: .ok, headerFields: [.contentType: "application/json"])
        channel.write(HTTPResponsePart.head(head), promise: nil)
        try? await watch.run { try await channel.writeAndFlush(HTTPResponsePart.body(line($0))).get() }
    }

    private static func line(_ json: JSON) -> ByteBuffer {
        var text = json.text
        text.writeStaticString("\n")
        return text
    }

    private static func response(_ status: HTTPResponse.Status, _ text: ByteBuffer) -> [HTTPResponsePart] {
        let fields: HTTPFields = [.contentType: "application/json", .contentLength: String(text.readableBytes)]
        return [.head(HTTPResponse(status: status, headerFields: fields)), .body(text), .end(nil)]
    }

    private func finish(_ ending: Ending, _ context: ChannelHandlerContext) {
        if peer.isRefused { closesAfterResponse = true }
        let sent = context.eventLoop.makePromise(of: Void.self)
        for part in ending.parts {
            switch part {
            case .head(var head):
                if closesAfterResponse { head.headerFields[.connection] = "close" }
                context.write(wrapOutboundOut(.head(head)), promise: nil)
            case .body: context.write(wrapOutboundOut(part), promise: nil)
            case .end: context.writeAndFlush(wrapOutboundOut(part), promise: sent)
            }
        }
        if !closesAfterResponse { state = .idle }
        sent.futureResult.whenComplete { [closes = closesAfterResponse, channel = context.channel] _ in
            withExtendedLifetime(ending) {}
            if closes { channel.close(promise: nil) }
        }
    }
}
