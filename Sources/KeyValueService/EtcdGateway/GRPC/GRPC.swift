import GalaText
import HTTPTypes
import NIOCore
import NIOHPACK

/// gRPC's headers and framing. See https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md.
///
/// Gala does not use grpc-swift, which would lengthen the build, hide NIOHTTP2's limits, and hold a whole message in
/// memory.
enum GRPC {
    /// The headers of a request, as far as they matter.
    struct Head {
        private(set) var path = ""
        private(set) var token: String?
        private(set) var timeout: String?
        private(set) var requiresLeader = false
        private(set) var isFromBrowser = false
        private(set) var method = ""
        private(set) var contentLength: Int?
        private var contentType = ""

        var isGRPC: Bool {
            method == "POST" && (contentType == "application/grpc" || contentType == "application/grpc+proto")
        }

        /// JSON's clients send any content type, or none.
        var isJSON: Bool { !contentType.utf8.starts(with: "application/grpc".utf8) }

        var endpoint: EtcdEndpoint? {
            guard isJSON else { return EtcdEndpoint(grpcPath: path) }
            return HTTPRequest.Method(method).flatMap { EtcdEndpoint($0, path: path) }
        }

        init(_ headers: HPACKHeaders) {
            for (name, value, _) in headers {
                switch name {
                case ":method": method = value
                case ":path": path = value
                case "content-type": contentType = value
                case "content-length": contentLength = Int(value)
                case "grpc-timeout": timeout = value
                case "token": token = value
                case "authorization": token = token ?? value
                case "hasleader": requiresLeader = value == "true"
                case "origin": isFromBrowser = true
                default: continue
                }
            }
        }
    }

    /// A flag for compression, and the length.
    static let prefixBytes = 5
    static let responseHeaders: HPACKHeaders = [":status": "200", "content-type": "application/grpc"]
    /// Other clients must not take the refusal for a success.
    static let refusalHeaders: HPACKHeaders = [":status": "415", "content-type": "application/grpc"]
    private static let success: HPACKHeaders = ["grpc-status": "0"]
    private static let maxErrorBytes = 1_024
    private static let messageCharacters = PercentEncoding.AllowedSet(printableExcept: "%")
    private static let maxTimeout = TimeAmount.hours(24 * 365)

    static func trailers(_ error: EtcdError?) -> HPACKHeaders {
        guard let error else { return success }
        let text = PercentEncoding.encode(error.message.utf8.prefix(maxErrorBytes), allowing: messageCharacters)
        return ["grpc-status": String(error.code.rawValue), "grpc-message": text]
    }

    static func timeout(_ text: String) throws -> TimeAmount {
        let unit: TimeAmount? =
            switch text.last {
            case "H": .hours(1)
            case "M": .minutes(1)
            case "S": .seconds(1)
            case "m": .milliseconds(1)
            case "u": .microseconds(1)
            case "n": .nanoseconds(1)
            default: nil
            }
        guard let unit, text.utf8.count <= 9, let count = UInt32(text.dropLast()) else {
            throw EtcdError.invalid("grpc-timeout", "must be at most 8 digits and one of H, M, S, m, u, n")
        }
        return unit * min(Int64(count), maxTimeout.nanoseconds / unit.nanoseconds)
    }

    /// - Parameter followingBytes: The size of further fields, which are sent later.
    static func message(_ answer: Answer, followingBytes: Int = 0) -> ByteBuffer {
        var bytes = ByteBufferAllocator().buffer(capacity: prefixBytes + answer.sizeBytes)
        bytes.writeMultipleIntegers(UInt8(0), UInt32(answer.sizeBytes + followingBytes))
        answer.write(to: &bytes)
        return bytes
    }

    /// Returns the length of the first message, once its prefix has arrived.
    static func messageLength(in bytes: ByteBuffer, limit: Int) throws -> Int? {
        guard let length: UInt32 = bytes.getInteger(at: bytes.readerIndex + 1) else { return nil }
        guard bytes.getInteger(at: bytes.readerIndex) == UInt8(0) else { throw EtcdError.unimplemented("compression") }
        guard length <= limit else { throw EtcdError.tooLarge }
        return Int(length)
    }

    /// Takes the first message, if it is complete.
    static func readMessage(from bytes: inout ByteBuffer, limit: Int) throws -> Body? {
        guard let length = try messageLength(in: bytes, limit: limit),
            var message = bytes.readSlice(length: prefixBytes + length)
        else { return nil }
        message.moveReaderIndex(forwardBy: prefixBytes)
        return .protobuf(message)
    }
}
