import APIRequestHandling
import NIOCore

/// An encoded request.
enum Body: Sendable {
    case json(ByteBuffer)
    case protobuf(ByteBuffer)

    /// The base64 of etcd's 1.5 MiB, and of the keys around it.
    static let maxJSONBytes = 2 << 20 + 64 << 10

    var sizeBytes: Int {
        switch self {
        case .json(let bytes), .protobuf(let bytes): bytes.readableBytes
        }
    }

    /// Decodes the request. An empty one has no fields.
    func read<Value>(_ read: (inout Message) throws -> Value) throws -> Value {
        switch self {
        case .json(let text): try Message.read(.json(Self.parse(text)), read)
        case .protobuf(let bytes): try Message.read(.protobuf(.bytes(bytes)), read)
        }
    }

    private static func parse(_ text: ByteBuffer) throws -> JSONInput {
        guard text.readableBytes > 0 else { return .null }
        do {
            return try JSONParser.parse(text)
        } catch {
            if hasSeveralValues(text) { throw EtcdError.unimplemented("more than one message in a request") }
            throw EtcdError.invalid("the body", "must be JSON with distinct members. \(error.detail ?? "")")
        }
    }

    /// Whether an object is followed by another one, as in the request of a stream.
    private static func hasSeveralValues(_ body: ByteBuffer) -> Bool {
        let isSpace = { (byte: UInt8) in byte <= UInt8(ascii: " ") }
        let bytes = body.readableBytesView.lazy.filter { !isSpace($0) }
        return zip(bytes, bytes.dropFirst()).contains { $0 == UInt8(ascii: "}") && $1 == UInt8(ascii: "{") }
    }
}
