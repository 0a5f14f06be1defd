import APIRequestHandling
import NIOCore
import NIOHPACK
import NIOHTTP2

/// Serves the gRPC calls of one connection.
///
///     socket ─ TLS ─ FrameWriter ─ NIOHTTP2Handler ─ GRPCConnection ─ GRPCStream ─ GRPCResponder ─ EtcdAPI
///
/// It handles frames itself, because most calls are too short to be worth a channel. All calls share one timer, and the
/// responses of one turn of the event loop share a flush.
final class GRPCConnection: ChannelInboundHandler {
    typealias InboundIn = HTTP2Frame
    typealias OutboundOut = HTTP2Frame

    /// The least and the greatest time between two checks of the timeouts.
    private static let checkIntervals = TimeAmount.milliseconds(10)...TimeAmount.seconds(1)
    /// The time for the client to close first. Closing a socket with unread bytes may lose the last responses.
    private static let linger = TimeAmount.milliseconds(250)

    let etcd: EtcdAPI
    let observer: EtcdObserver
    let peer: Peer
    let executor: EventLoopExecutor
    var runningCalls = 0

    private let resources: ListenerResources
    private let writer = FrameWriter()
    private var context: ChannelHandlerContext?
    private var streams: [HTTP2StreamID: GRPCStream] = [:]
    private var capacity = StreamCapacity()
    private var inboundWindow = GRPCLimits.initialWindowBytes
    /// In the order of arrival. The first ones have their windows.
    private var largeRequests: [GRPCStream] = []
    private var isFlushScheduled = false
    private var timer: (deadline: NIODeadline, task: Scheduled<Void>)?
    private var lastActivity = NIODeadline.now()
    private var closesAt = NIODeadline.distantFuture

    init(
        _ etcd: EtcdAPI,
        _ observer: EtcdObserver,
        _ peer: Peer,
        _ resources: ListenerResources,
        on loop: any EventLoop
    ) {
        self.etcd = etcd
        self.observer = observer
        self.peer = peer
        self.resources = resources
        executor = EventLoopExecutor(loop)
    }

    var transferTimeout: TimeAmount { .seconds(resources.options.transferSeconds) }

    func add(to pipeline: ChannelPipeline.SynchronousOperations) throws {
        let codec = NIOHTTP2Handler(
            mode: .server,
            frameDelegate: writer,
            connectionConfiguration: GRPCLimits.connection,
            streamConfiguration: GRPCLimits.stream
        )
        try pipeline.addHandlers(writer, codec, self)
    }

    // MARK: Events

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        if !resources.connections.enter() { shutDown() }
        checkTimeouts(by: .now() + Self.checkIntervals.upperBound)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        resources.connections.leave()
        exchange(&timer, with: nil)?.task.cancel()
        largeRequests = []
        capacity = StreamCapacity()
        for stream in exchange(&streams, with: [:]).values { stream.didClose() }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        switch frame.payload {
        case .headers(let block):
            if streams[frame.streamID] == nil { open(frame.streamID, GRPC.Head(block.headers)) }
            if block.endStream { streams[frame.streamID]?.receiveEnd() }
        case .data(let payload):
            guard let stream = streams[frame.streamID], case .byteBuffer(let bytes) = payload.data else { return }
            stream.receive(bytes, paddingBytes: payload.paddingBytes.map { $0 + 1 } ?? 0, isLast: payload.endStream)
        default: break
        }
    }

    /// The streams' windows and the memory budget limit what is buffered, so the connection's window stays open.
    func channelReadComplete(context: ChannelHandlerContext) {
        lastActivity = .now()
        guard inboundWindow < GRPCLimits.connectionWindowBytes / 2 else { return }
        let increment = GRPCLimits.connectionWindowBytes - inboundWindow
        inboundWindow += increment
        write(.windowUpdate(windowSizeIncrement: increment), on: .rootStream)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        switch event {
        case let update as NIOHTTP2WindowUpdatedEvent:
            if update.streamID == .rootStream, let size = update.inboundWindowSize { inboundWindow = size }
        case let closure as StreamClosedEvent: remove(closure.streamID)
        case is ChannelShouldQuiesceEvent: shutDown()
        default: break
        }
    }

    /// After an error of one stream, NIOHTTP2 resets it, and the others go on.
    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if writer.hasFailed || !(error is any NIOHTTP2Error) { context.close(promise: nil) }
    }

    // MARK: Streams

    func write(_ payload: HTTP2Frame.FramePayload, on id: HTTP2StreamID, promise: EventLoopPromise<Void>? = nil) {
        guard let context else {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        context.write(wrapOutboundOut(HTTP2Frame(streamID: id, payload: payload)), promise: promise)
        guard !exchange(&isFlushScheduled, with: true) else { return }
        context.eventLoop.assumeIsolated().execute {
            self.isFlushScheduled = false
            self.context?.flush()
        }
    }

    /// Large requests take turns, so that a burst of them waits in the client instead of being refused.
    func enqueueLargeRequest(_ stream: GRPCStream) {
        largeRequests.append(stream)
        admitLargeRequests()
    }

    private func admitLargeRequests() {
        var bytes = 0
        for stream in largeRequests {
            bytes += stream.largeRequestBytes
            guard bytes <= GRPCLimits.largeRequestsBytes else { return }
            stream.admitLargeRequest()
        }
    }

    private func open(_ id: HTTP2StreamID, _ head: GRPC.Head) {
        guard runningCalls < capacity.maxRunningCalls, writer.accept(id) else {
            return write(.rstStream(.refusedStream), on: id)
        }
        let stream = GRPCStream(id, head, on: self)
        streams[id] = stream
        guard capacity.add(stream, of: peer) else { return stream.finish(.tooManyRequests) }
        if let limit = capacity.raiseLimit() {
            write(.settings(.settings([HTTP2Setting(parameter: .maxConcurrentStreams, value: limit)])), on: .rootStream)
        }
        stream.begin(head)
    }

    private func remove(_ id: HTTP2StreamID) {
        guard let stream = streams.removeValue(forKey: id) else { return }
        capacity.remove(stream)
        stream.didClose()
        if stream.largeRequestBytes > 0 {
            largeRequests.removeAll { $0 === stream }
            admitLargeRequests()
        }
        if streams.isEmpty, writer.hasSentGoAway || peer.isRefused { shutDown() }
    }

    // MARK: Timeouts

    /// Refuses new calls, ends those that never end by themselves, and closes when the others have their responses.
    private func shutDown() {
        writer.goAway()
        close(in: streams.isEmpty ? Self.linger : .seconds(resources.options.shutdownSeconds) + Self.linger)
        for stream in streams.values where stream.isLongLived { stream.finish(.stopped) }
    }

    private func close(in time: TimeAmount) {
        closesAt = min(closesAt, .now() + time)
        checkTimeouts(by: closesAt)
    }

    func checkTimeouts(by deadline: NIODeadline) {
        guard let context, deadline < timer?.deadline ?? .distantFuture else { return }
        timer?.task.cancel()
        timer = (deadline, context.eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { self.checkTimeouts() })
    }

    private func checkTimeouts() {
        timer = nil
        let now = NIODeadline.now()
        guard now < closesAt else {
            context?.close(promise: nil)
            return
        }
        if !streams.isEmpty { lastActivity = now }
        if now - lastActivity >= .seconds(resources.options.idleSeconds) { shutDown() }
        var next = min(closesAt, now + Self.checkIntervals.upperBound)
        for stream in streams.values {
            stream.checkTimeouts(at: now)
            next = min(next, stream.deadline)
        }
        checkTimeouts(by: max(next, now + Self.checkIntervals.lowerBound))
    }

    /// Closes the connection if the client does not read the socket, and otherwise resets only the stream.
    func abandon(_ id: HTTP2StreamID) {
        guard context?.channel.isWritable == true else { return close(in: .zero) }
        write(.rstStream(.internalError), on: id)
    }
}

/// Runs tasks on an event loop, which saves a call two changes of thread.
final class EventLoopExecutor: TaskExecutor {
    let loop: any EventLoop

    init(_ loop: any EventLoop) { self.loop = loop }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        loop.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}
