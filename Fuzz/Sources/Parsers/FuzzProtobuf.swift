import FuzzSupport
import NIOCore

@testable import EtcdGateway

/// The etcd gateway's requests fail only with its own errors, and their fields survive a new encoding.
enum FuzzProtobuf: FuzzTarget {
    static func seeds() -> [[UInt8]] {
        let range = Answer().with(1, "key", text: "a").with(2, "range_end", text: "b").with(3, "limit", integer: -1)
        let comparison = Answer().with(2, "target", integer: 2).with(3, "key", text: "a").with(
            64,
            "range_end",
            text: "b"
        )
        let steps = (1...3).map { Answer().with($0, "request", message: range) }
        let inner = Answer().with(1, "compare", message: comparison).with(2, "success", messages: steps)
        let outer = Answer().with(3, "failure", message: Answer().with(4, "request_txn", message: inner))
        let watch = Answer().with(1, "create_request", message: range.with(5, "filters", bytes: [0, 1]))
        return [inner, outer, watch].map { Array(GRPC.message($0).readableBytesView.dropFirst(GRPC.prefixBytes)) }
    }

    static func run(_ bytes: [UInt8]) throws {
        var input = ByteBuffer(bytes: bytes)
        var stream = input
        try allowingRefusal { try Step.conditional(Body.protobuf(input).read { try Conditional(&$0) }).validate() }
        try allowingRefusal { _ = try Body.protobuf(input).read { try WatchCommand(&$0) } }
        try allowingRefusal { while try GRPC.readMessage(from: &stream, limit: 1_024) != nil {} }
        try allowingRefusal { _ = try GRPC.timeout(String(decoding: bytes, as: UTF8.self)) }
        while let field = try? input.readField() {
            var encoded = ByteBuffer()
            switch field.value {
            case .varint(0): continue
            case .varint(let value): encoded.writeField(field.number, varint: value)
            case .bytes(let value): encoded.writeField(field.number, bytes: Array(buffer: value))
            }
            let decoded = try encoded.readField()
            try require(decoded == field && encoded.readableBytes == 0, "a field changes when it is encoded")
        }
    }

    private static func allowingRefusal(_ body: () throws -> Void) throws {
        do { try body() } catch is EtcdError {}
    }
}
