import NIOCore
import NIOHPACK
import NIOHTTP2
import NIOPosix
import TestAssertions
import Testing

@testable import EtcdGateway

/// One HTTP/2 connection that a test controls frame by frame.
final class GRPCTestClient {
    struct Ended: Error {}

    struct Response: Equatable {
        /// Nil if no headers have arrived.
        let status: Int?
        let body: String
    }

    private let channel: any Channel
    private var frames: NIOAsyncChannelInboundStream<HTTP2Frame>.AsyncIterator
    private var nextID = 1
    private var received: [HTTP2StreamID: ByteBuffer] = [:]
    private var statuses: [HTTP2StreamID: String] = [:]
    private var trailers: [HTTP2StreamID: HPACKHeaders] = [:]
    private var lastAccepted: HTTP2StreamID?
    var token: String?

    private init(_ channel: any Channel, _ frames: NIOAsyncChannelInboundStream<HTTP2Frame>) {
        self.channel = channel
        self.frames = frames.makeAsyncIterator()
    }

    /// - Parameter windowBytes: What the server may send on a stream before the test gives it more.
    static func with(
        port: Int,
        windowBytes: Int = 1 << 30,
        _ script: (GRPCTestClient) async throws -> Void
    ) async throws {
        let connection = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .connect(host: "127.0.0.1", port: port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    var limits = GRPCLimits.connection
                    limits.initialSettings = [HTTP2Setting(parameter: .initialWindowSize, value: windowBytes)]
                    let codec = NIOHTTP2Handler(mode: .client, connectionConfiguration: limits)
                    try channel.pipeline.syncOperations.addHandler(codec)
                    return try NIOAsyncChannel<HTTP2Frame, HTTP2Frame>(wrappingChannelSynchronously: channel)
                }
            }
        try await connection.executeThenClose { frames, _ in
            let client = GRPCTestClient(connection.channel, frames)
            client.write(.windowUpdate(windowSizeIncrement: 1 << 30), on: .rootStream)
            try await client.ping()
            try await script(client)
        }
    }

    func write(_ payload: HTTP2Frame.FramePayload, on id: HTTP2StreamID) {
        channel.writeAndFlush(HTTP2Frame(streamID: id, payload: payload), promise: nil)
    }

    /// - Parameter method: One of `etcdserverpb`, or a whole path.
    func open(_ method: String, timeout: String? = nil) -> HTTP2StreamID {
        let path = method.hasPrefix("/") ? method : "/etcdserverpb.\(method)"
        var headers: HPACKHeaders = [
            ":method": "POST", ":scheme": "http", ":path": path, ":authority": "test",
            "content-type": "application/grpc",
        ]
        if let token { headers.add(name: "token", value: token) }
        if let timeout { headers.add(name: "grpc-timeout", value: timeout) }
        return open(headers: headers)
    }

    /// Sends a request that is not gRPC, without announcing its length.
    func start(_ method: String, _ path: String, json: String = "", headers: HPACKHeaders = [:]) -> HTTP2StreamID {
        var all: HPACKHeaders = [":method": method, ":scheme": "http", ":path": path, ":authority": "test"]
        all.add(contentsOf: headers)
        let id = open(headers: all, isLast: json.isEmpty)
        if !json.isEmpty { send(bytes: Array(json.utf8), on: id, isLast: true) }
        return id
    }

    /// Returns a response that is not gRPC, once it is complete or contains `text`.
    func response(on id: HTTP2StreamID, upTo text: String? = nil) async throws -> Response {
        while true {
            let body = received[id].map { String(buffer: $0) } ?? ""
            if trailers[id] != nil || text.map({ body.contains($0) }) == true {
                return Response(status: statuses[id].flatMap { Int($0) }, body: body)
            }
            try await read()
        }
    }

    private func open(headers: HPACKHeaders, isLast: Bool = false) -> HTTP2StreamID {
        let id = HTTP2StreamID(exchange(&nextID, with: nextID + 2))
        write(.headers(.init(headers: headers, endStream: isLast)), on: id)
        return id
    }

    func send(bytes: [UInt8], on id: HTTP2StreamID, isLast: Bool = false) {
        write(.data(.init(data: .byteBuffer(ByteBuffer(bytes: bytes)), endStream: isLast)), on: id)
    }

    func send(_ request: Answer, on id: HTTP2StreamID, isLast: Bool = false) {
        send(bytes: Array(buffer: GRPC.message(request)), on: id, isLast: isLast)
    }

    func start(_ method: String, _ request: Answer) -> HTTP2StreamID {
        let id = open(method)
        send(request, on: id, isLast: true)
        return id
    }

    @discardableResult
    func call(_ method: String, _ request: Answer) async throws -> ProtobufFields {
        try await next(on: start(method, request))
    }

    func next(on id: HTTP2StreamID) async throws -> ProtobufFields {
        while true {
            if case .protobuf(let bytes) = try GRPC.readMessage(from: &received[id, default: ByteBuffer()], limit: .max)
            {
                return try ProtobufFields(bytes)
            }
            if trailers[id] != nil { throw try await end(of: id) ?? Ended() }
            try await read()
        }
    }

    /// Returns nil after a success.
    func end(of id: HTTP2StreamID) async throws -> EtcdError? {
        while trailers[id] == nil { try await read() }
        let status = try require(trailers[id]?.first(name: "grpc-status").flatMap { Int($0) })
        return EtcdError.Code(rawValue: status).map { EtcdError($0, trailers[id]?.first(name: "grpc-message") ?? "") }
    }

    func awaitFirstBytes(on id: HTTP2StreamID) async throws {
        while received[id] == nil { try await read() }
    }

    /// Returns the last stream that the server has accepted.
    func goAway() async throws -> HTTP2StreamID? {
        while lastAccepted == nil { try await read() }
        return lastAccepted
    }

    func ping() async throws {
        write(.ping(HTTP2PingData(), ack: false), on: .rootStream)
        while true { if case .ping = try await read() { return } }
    }

    @discardableResult
    private func read() async throws -> HTTP2Frame.FramePayload {
        guard let frame = try await frames.next(isolation: #isolation) else { throw Ended() }
        switch frame.payload {
        case .data(let payload):
            guard case .byteBuffer(let bytes) = payload.data else { break }
            received[frame.streamID, default: ByteBuffer()].writeImmutableBuffer(bytes)
            if payload.endStream { trailers[frame.streamID] = [:] }
        case .headers(let block) where block.endStream: trailers[frame.streamID] = block.headers
        case .headers(let block): statuses[frame.streamID] = block.headers.first(name: ":status")
        case .goAway(let id, _, _): lastAccepted = id
        default: break
        }
        return frame.payload
    }
}

/// A response, by the numbers of its fields in etcd's `rpc.proto`.
struct ProtobufFields {
    private var integers: [Int: UInt64] = [:]
    private var strings: [Int: [ByteBuffer]] = [:]

    init(_ bytes: ByteBuffer) throws {
        var bytes = bytes
        while bytes.readableBytes > 0 {
            let field = try bytes.readField()
            switch field.value {
            case .varint(let value): integers[field.number] = value
            case .bytes(let value): strings[field.number, default: []].append(value)
            }
        }
    }

    subscript(number: Int) -> Int64 { Int64(bitPattern: integers[number] ?? 0) }

    func text(_ number: Int) -> String { strings[number]?.last.map { String(buffer: $0) } ?? "" }

    func list(_ number: Int) -> [ProtobufFields] { strings[number]?.compactMap { try? ProtobufFields($0) } ?? [] }

    var revision: Int64 { list(1).first?[3] ?? 0 }
}

/// Requests are encoded like responses.
extension Answer {
    var encoded: [UInt8] { Array(GRPC.message(self).readableBytesView.dropFirst(GRPC.prefixBytes)) }

    /// - Parameter second: The value of a put, or the end of a range.
    static func key(_ key: String, _ second: String = "") -> Answer {
        Answer().with(1, "key", text: key).with(2, "second", text: second)
    }

    static func comparison(_ key: String, modified: Int64) -> Answer {
        Answer().with(2, "target", integer: 2).with(3, "key", text: key).with(6, "mod_revision", integer: modified)
    }

    static func transaction(_ steps: [Answer]) -> Answer { Answer().with(2, "success", messages: steps) }

    static func watch(_ request: Answer) -> Answer { Answer().with(1, "create_request", message: request) }
}
