import APIRequestHandling
import HTTPTypes
import KVService
import NIOCore
import NIOHTTPTypes

/// Serves the JSON requests of one HTTP/1.1 connection, one at a time, each on a task.
///
/// It is not a route of the HTTP server, because a watch must end with its connection, and because some clients need each
/// message of a stream in a chunk of its own.
final class JSONConnection: ChannelInboundHandler {
    typealias InboundIn = HTTPRequestPart
    typealias OutboundOut = HTTPResponsePart

    private struct Request {
        let call: EtcdAPI.Call
        let target: String
        var body = ByteBuffer()
        var reservations: [MemoryBudget.Reservation] = []
        /// Nil if the body is chunked.
        var announcedBytes: Int?
        /// Waits for the credit of a large body, and then holds it.
        var admission: Task<Share?, Never>?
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
        case responding(Task<Void, Never>, isLongLived: Bool)
    }

    private let etcd: EtcdAPI
    private let observer: EtcdObserver
    private let peer: Peer
    private var state = State.idle
    private var closesAfterResponse = false
    private var isQuiescing = false

    init(_ etcd: EtcdAPI, _ observer: EtcdObserver, _ peer: Peer) {
        self.etcd = etcd
        self.observer = observer
        self.peer = peer
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch (unwrapInboundIn(data), exchange(&state, with: .idle)) {
        case (.head(let head), .idle):
            let call = EtcdAPI.Call(
                endpoint: EtcdEndpoint(head.method, path: head.path ?? ""),
                token: head.headerFields[.authorization],
                isFromBrowser: head.headerFields.contains(.origin),
                peer: peer
            )
            // The refusal of a HEAD has a body, which its client would take for the next response.
            if head.method == .head || head.headerFields[.connection]?.lowercased() == "close" {
                closesAfterResponse = true
            }
            let length = head.headerFields[.contentLength].flatMap { Int($0) }
            state = .receiving(Request(call: call, target: head.path ?? "", announcedBytes: length))
        case (.body(let part), .receiving(var request)):
            append(part, to: &request)
            if request.admission == nil { request.admission = pauseIfLarge(request, context.channel) }
            state = .receiving(request)
        case (.end, .receiving(let request)):
            request.admission?.cancel()
            respond(to: request, context)
        case (_, let current):
            // A pipelined request. Closing tells the client to send it again (RFC 9112, section 9.3.2).
            state = current
            closesAfterResponse = true
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event is ChannelShouldQuiesceEvent else { return context.fireUserInboundEventTriggered(event) }
        closesAfterResponse = true
        isQuiescing = true
        if case .idle = state { context.close(promise: nil) } else { endLongLivedCall() }
    }

    func channelInactive(context: ChannelHandlerContext) {
        if case .responding(let task, _) = state { task.cancel() }
        if case .receiving(let request) = state { request.admission?.cancel() }
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    private func endLongLivedCall() { if case .responding(let task, isLongLived: true) = state { task.cancel() } }

    private func append(_ part: ByteBuffer, to request: inout Request) {
        guard request.refusal == nil else { return }
        let fits = request.body.readableBytes + part.readableBytes <= Body.maxJSONBytes
        guard fits, let reservation = peer.reserve(for: part) else {
            request.admission?.cancel()
            request = Request(call: request.call, target: request.target, refusal: fits ? .tooManyRequests : .tooLarge)
            return
        }
        request.reservations.append(reservation)
        if request.body.readableBytes == 0 { request.body = part } else { request.body.writeImmutableBuffer(part) }
    }

    /// Stops reading a large body until its namespace has credit for it, so that a burst waits in the clients.
    private func pauseIfLarge(_ request: Request, _ channel: any Channel) -> Task<Share?, Never>? {
        let knownBytes = request.announcedBytes ?? request.body.readableBytes
        guard knownBytes > GRPCLimits.initialWindowBytes, request.call.endpoint?.carriesValues == true else {
            return nil
        }
        let bytes = min(request.announcedBytes ?? .max, Body.maxJSONBytes)
        _ = channel.setOption(.autoRead, value: false)
        return Task { [etcd, call = request.call] in
            // A refused login is reported once the body has arrived.
            let credit = try? await etcd.waitForBodyCredit(bytes: bytes, of: call)
            try? await channel.setOption(.autoRead, value: true).get()
            return credit
        }
    }

    private func respond(to request: Request, _ context: ChannelHandlerContext) {
        let isLongLived = request.call.endpoint?.isLongLivedInJSON == true
        var request = request
        // A shutdown that began while the request arrived would not end it.
        if isLongLived, isQuiescing { request.refusal = .stopped }
        let ending = context.eventLoop.makePromise(of: Ending.self)
        ending.futureResult.assumeIsolated().whenSuccess { self.finish($0, context) }
        let task = Task { [request, etcd, observer, channel = context.channel] in
            ending.succeed(await JSONConnection.serve(request, etcd, observer, channel))
        }
        state = .responding(task, isLongLived: isLongLived)
    }

    private static func serve(
        _ request: Request,
        _ etcd: EtcdAPI,
        _ observer: EtcdObserver,
        _ channel: any Channel
    ) async -> Ending {
        let start = WallClock.monotonicNanoseconds()
        let call = request.call
        let response: PlainResponse
        do {
            if let refusal = request.refusal { throw refusal }
            if call.endpoint?.isJSONStream == true {
                let messages = try await JSONStream(etcd, call, .json(request.body))
                observer.record(call, status: 200, since: start)
                await stream(messages, to: channel)
                return Ending(parts: [.end(nil)])
            }
            response = try await etcd.respond(to: call, target: request.target, .json(request.body))
        } catch {
            response = .failure(EtcdError(error), of: call.endpoint)
        }
        observer.record(call, status: response.countedStatus.code, since: start)
        var head = HTTPResponse(status: response.status)
        head.headerFields = [.contentType: response.contentType, .contentLength: String(response.body.readableBytes)]
        return Ending(parts: [.head(head), .body(response.body), .end(nil)], memory: response.memory)
    }

    private static func stream(_ messages: JSONStream, to channel: any Channel) async {
        let head = HTTPResponse(status: .ok, headerFields: [.contentType: "application/json"])
        channel.writeAndFlush(HTTPResponsePart.head(head), promise: nil)
        try? await messages.run { try await channel.writeAndFlush(HTTPResponsePart.body($0.line)).get() }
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
