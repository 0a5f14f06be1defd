import APIRequestHandling
import HTTPTypes
import KVService
import NIOCore
import NIOHPACK
import NIOHTTP2

/// The state of one call, on its connection's event loop.
///
/// A unary call starts only when its request is complete, so a malformed one changes nothing. Its task, if it needs one,
/// is cancelled when the client resets the stream or its deadline passes. A call may also be a ``JSONExchange``.
final class GRPCStream {
    private enum State {
        case receiving
        /// The request is large, and waits for its window.
        case queued
        /// A call without a task waits for a callback from the store.
        case running(Task<Void, Never>?, Inbox?)
        /// The trailers are written, or the stream is closed.
        case finished
    }

    private static let windowUpdateBytes = 16 << 10

    private let id: HTTP2StreamID
    private let call: EtcdAPI.Call
    /// Nil for gRPC.
    private let json: JSONExchange?
    private let connection: GRPCConnection
    private let start = WallClock.monotonicNanoseconds()
    private var state = State.receiving
    private var request = ByteBuffer()
    private var reservations: [MemoryBudget.Reservation] = []
    /// Waits for ``requestCredit``.
    private var admission: Task<Void, Never>?
    private var requestCredit: Share?
    /// The permit of a call without a task. It is kept until the store replies, even if the client has given up.
    private var permit: Permit?
    private var responseMemory: [Share] = []
    /// Nil once they are written.
    private var headers: HPACKHeaders? = GRPC.responseHeaders
    private var isInputOpen = true
    private var isRecorded = false
    private var consumedBytes = 0
    private var unsentWrites = 0
    /// When the client last began or finished sending or taking a message.
    private var lastTransfer = NIODeadline.now()
    private(set) var deadline = NIODeadline.distantFuture
    /// Zero if the request fits the initial window.
    private(set) var largeRequestBytes = 0

    var isStreaming: Bool { json == nil && call.endpoint?.isStream == true }
    /// Whether the call may never end by itself.
    var isLongLived: Bool { isStreaming || call.endpoint?.isLongLivedInJSON == true }
    /// A watch of the health needs no login, so no namespace would bound it.
    var raisesStreamLimit: Bool { isLongLived && call.endpoint != .healthWatch }
    private var loop: any EventLoop { connection.executor.loop }

    init(_ id: HTTP2StreamID, _ head: GRPC.Head, on connection: GRPCConnection) {
        self.id = id
        self.connection = connection
        json = JSONExchange(head)
        call = EtcdAPI.Call(
            endpoint: head.endpoint,
            token: head.token,
            isFromBrowser: head.isFromBrowser,
            peer: connection.peer,
            requiresLeader: head.requiresLeader
        )
    }

    // MARK: The request

    func begin(_ head: GRPC.Head) {
        guard json == nil else {
            headers = JSONExchange.streamHeaders
            return
        }
        guard head.isGRPC else {
            headers = GRPC.refusalHeaders
            return finish(.invalid("a gRPC request", "must be a POST of application/grpc"))
        }
        guard call.endpoint != nil else { return finish(.unimplemented("the method \(head.path.prefix(100))")) }
        if let timeout = head.timeout {
            do { deadline = try .now() + GRPC.timeout(timeout) } catch { return finish(EtcdError(error)) }
            connection.checkTimeouts(by: deadline)
        }
        guard isStreaming else { return }
        let responder = makeResponder()
        let inbox = Inbox { responder.didConsume(bytes: $0) }
        connection.runningCalls += 1
        // Not on the event loop: one commit may wake thousands of watches.
        state = .running(Task { await responder.serve(inbox) }, inbox)
    }

    func receive(_ bytes: ByteBuffer, paddingBytes: Int, isLast: Bool) {
        if isLast { isInputOpen = false }
        if case .finished = state { return }
        guard let reservation = call.peer.reserve(for: bytes) else {
            return finish(.tooManyRequests)
        }
        openWindow(by: paddingBytes)
        if case .running(_, let inbox?) = state {
            inbox.append(bytes, reservation)
        } else {
            reservations.append(reservation)
            request.writeImmutableBuffer(bytes)
            do { try checkLength() } catch { return finish(EtcdError(error)) }
        }
        if isLast { receiveEnd() }
    }

    func receiveEnd() {
        isInputOpen = false
        switch state {
        case .finished: break
        case .running(_, let inbox): inbox?.finish()
        case .receiving, .queued:
            if let json { return serve(json) }
            guard let body = try? GRPC.readMessage(from: &request, limit: GRPCLimits.requestBytes) else {
                return finish(.notOneMessage)
            }
            serve(body)
        }
    }

    private func serve(_ body: Body) {
        connection.runningCalls += 1
        state = .running(nil, nil)
        do {
            let step = try Step(call, body)
            guard let step, let permit = try makeResponder().begin(step, body) else { return serveInTask(body, step) }
            // The store may have replied already.
            if case .running(nil, _) = state { self.permit = permit }
        } catch {
            complete(.failure(EtcdError(error)), keeping: [])
        }
    }

    /// Continues a unary call that has had no effect so far.
    func serveInTask(_ body: Body, _ step: Step?) {
        guard case .running = state else { return complete(.failure(.cancelled), keeping: []) }
        permit = nil
        let responder = makeResponder()
        state = .running(Task(executorPreference: connection.executor) { await responder.serve(body, step) }, nil)
    }

    private func serve(_ json: JSONExchange) {
        let responder = makeResponder()
        let body = Body.json(request)
        connection.runningCalls += 1
        state = .running(Task { await responder.serve(json, body) }, nil)
    }

    /// Called when it is the request's turn on its connection. One that carries values then waits for its namespace.
    func admitLargeRequest() {
        guard case .queued = state, admission == nil else { return }
        guard call.endpoint?.carriesValues == true else { return receiveLargeRequest() }
        let responder = makeResponder()
        let bytes = largeRequestBytes
        connection.runningCalls += 1
        admission = Task(executorPreference: connection.executor) { await responder.admitRequest(bytes: bytes) }
    }

    func completeAdmission(_ result: Result<Share, EtcdError>) {
        connection.runningCalls -= 1
        admission = nil
        guard case .queued = state else { return }
        switch result {
        case .failure(let error): finish(error)
        case .success(let credit):
            requestCredit = credit
            receiveLargeRequest()
        }
    }

    private func receiveLargeRequest() {
        state = .receiving
        lastTransfer = .now()
        openWindow(by: largeRequestBytes)
    }

    func didConsume(bytes: Int) {
        guard case .running = state else { return }
        consumedBytes += bytes
        if consumedBytes >= Self.windowUpdateBytes { openWindow(by: exchange(&consumedBytes, with: 0)) }
    }

    private func checkLength() throws {
        guard let length = try requestLength() else { return }
        guard largeRequestBytes == 0, GRPC.prefixBytes + length >= GRPCLimits.initialWindowBytes else { return }
        state = .queued
        largeRequestBytes = length
        connection.enqueueLargeRequest(self)
    }

    private func requestLength() throws -> Int? {
        if let json { return try json.requestLength(received: request.readableBytes) }
        guard let length = try GRPC.messageLength(in: request, limit: GRPCLimits.requestBytes) else { return nil }
        guard request.readableBytes <= GRPC.prefixBytes + length else { throw EtcdError.notOneMessage }
        return length
    }

    private func openWindow(by bytes: Int) {
        if isInputOpen, bytes > 0 { connection.write(.windowUpdate(windowSizeIncrement: bytes), on: id) }
    }

    private func makeResponder() -> GRPCResponder {
        GRPCResponder(etcd: connection.etcd, call: call, stream: NIOLoopBound(self, eventLoop: loop))
    }

    // MARK: The response

    /// - Parameter promise: Succeeds when flow control has let all bytes through to the socket.
    func send(_ bytes: ByteBuffer, promise: EventLoopPromise<Void>) {
        guard case .running = state else { return promise.fail(CancellationError()) }
        if unsentWrites == 0 { lastTransfer = .now() }
        unsentWrites += 1
        promise.futureResult.assumeIsolated().whenComplete { _ in
            self.unsentWrites -= 1
            self.lastTransfer = .now()
        }
        writeHeaders()
        connection.write(.data(.init(data: .byteBuffer(bytes))), on: id, promise: promise)
    }

    /// Some clients wait for these before they send a stream's first request.
    func writeHeaders() {
        guard case .running = state, let headers = exchange(&headers, with: nil) else { return }
        if call.endpoint?.isStream == true { record(.ok) }
        connection.write(.headers(.init(headers: headers)), on: id)
    }

    /// Called once, when the task ends or the store replies.
    ///
    /// - Parameter memory: That of the last message. It is kept until the stream closes.
    func complete(_ result: Result<ByteBuffer?, EtcdError>, keeping memory: [Share]) {
        connection.runningCalls -= 1
        permit = nil
        guard case .running = state else { return }
        request = ByteBuffer()
        reservations = []
        responseMemory = memory
        switch result {
        case .failure(let error): finish(error)
        case .success(let message):
            writeHeaders()
            if let message { connection.write(.data(.init(data: .byteBuffer(message))), on: id) }
            finish(nil)
        }
    }

    /// Like ``complete(_:keeping:)``, for a JSON request that has one response.
    func complete(_ response: PlainResponse, of json: JSONExchange) {
        connection.runningCalls -= 1
        guard case .running = state else { return }
        request = ByteBuffer()
        reservations = []
        responseMemory = response.memory
        record(response.countedStatus)
        stop(because: nil)
        write(response, of: json)
    }

    func finish(_ error: EtcdError?) {
        guard stop(because: error) else { return }
        if let json {
            if let error, headers != nil { return write(.failure(error, of: call.endpoint), of: json) }
            return writeLast(.data(.init(data: .byteBuffer(ByteBuffer()), endStream: true)))
        }
        var trailers = GRPC.trailers(isStreaming ? error?.endingStream(requiresLeader: call.requiresLeader) : error)
        if var headers = exchange(&headers, with: nil) {
            headers.add(contentsOf: trailers)
            trailers = headers
        }
        writeLast(.headers(.init(headers: trailers, endStream: true)))
    }

    private func write(_ response: PlainResponse, of json: JSONExchange) {
        connection.write(.headers(.init(headers: json.headers(of: response))), on: id)
        writeLast(.data(.init(data: .byteBuffer(json.body(of: response)), endStream: true)))
    }

    private func writeLast(_ frame: HTTP2Frame.FramePayload) {
        // The reset stops the client's upload (RFC 9113, section 8.1). It must not overtake the frame.
        let sent = isInputOpen ? loop.makePromise(of: Void.self) : nil
        sent?.futureResult.assumeIsolated().whenSuccess {
            if self.isInputOpen { self.connection.write(.rstStream(.noError), on: self.id) }
        }
        connection.write(frame, on: id, promise: sent)
    }

    func didClose() {
        isInputOpen = false
        stop(because: .cancelled)
    }

    func checkTimeouts(at now: NIODeadline) {
        if now >= deadline { return finish(.deadlineExceeded) }
        guard now - lastTransfer >= connection.transferTimeout else { return }
        switch state {
        case .queued: break
        case .receiving: finish(EtcdError(.unavailable, "gala: the request did not arrive in time"))
        case .running: if unsentWrites > 0 { connection.abandon(id) }
        case .finished: connection.abandon(id)
        }
    }

    /// Returns false if the call had ended before.
    @discardableResult
    private func stop(because error: EtcdError?) -> Bool {
        switch exchange(&state, with: .finished) {
        case .finished: return false
        case .running(let task, _): if error != nil { task?.cancel() }
        case .receiving, .queued:
            request = ByteBuffer()
            reservations = []
        }
        admission?.cancel()
        requestCredit = nil
        deadline = .distantFuture
        lastTransfer = .now()
        record(error?.code.countedStatus ?? .ok)
        return true
    }

    /// A stream is counted when it opens, so that its lifetime is not taken for a latency.
    private func record(_ status: HTTPResponse.Status) {
        guard !exchange(&isRecorded, with: true) else { return }
        connection.observer.record(call, status: status.code, since: start)
    }
}

extension EtcdError {
    fileprivate static let notOneMessage = invalid("the request", "must be exactly one complete message")
    fileprivate static let cancelled = EtcdError(.cancelled, "context canceled")
    fileprivate static let deadlineExceeded = EtcdError(.deadlineExceeded, "context deadline exceeded")
}
