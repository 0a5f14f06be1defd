package import HTTPTypes
package import Hummingbird
import KVStore
import Logging

/// Assigns each request an ID, from `X-Request-Id` or generated, and adds it to the response and to every log line.
/// Echoes a well-formed `traceparent` (W3C Trace Context).
package struct RequestIdentity: RouterMiddleware {
    package init() {}

    package typealias Context = APIContext

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        var context = context
        let id = request.headers[.requestID].flatMap(Self.accepted) ?? Self.minted()
        context.requestID = id
        context.logger[metadataKey: "hb.request.id"] = nil
        context.logger[metadataKey: "requestId"] = .string(id)
        let identified = context
        var response = try await RequestTrace.$id.withValue(id) { try await next(request, identified) }
        response.headers[.requestID] = id
        if let trace = request.headers[.traceParent], Self.isTrace(trace) { response.headers[.traceParent] = trace }
        return response
    }

    /// Returns the ID if it is safe in logs and headers: 1 to 128 letters, digits, dots, hyphens and underscores.
    private static func accepted(_ id: String) -> String? {
        guard (1...128).contains(id.utf8.count) else { return nil }
        let isPlain = id.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"):
                true
            default: false
            }
        }
        return isPlain ? id : nil
    }

    package static func minted() -> String {
        var random = SystemRandomNumberGenerator()
        return minted(by: &random)
    }

    /// Returns 96 random bits as 16 base64url characters, enough to be unique across all nodes.
    package static func minted(by random: inout some RandomNumberGenerator) -> String {
        let numbers = (random.next(), random.next())
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 16) { letters in
            for index in 0..<8 {
                let bits = UInt64(6 * index)
                letters[index] = letter(numbers.0 >> bits)
                letters[8 + index] = letter(numbers.1 >> bits)
            }
            return String(decoding: letters, as: UTF8.self)
        }
    }

    private static func letter(_ bits: UInt64) -> UInt8 {
        let letters: StaticString = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
        return letters.utf8Start[Int(bits & 63)]
    }

    /// Returns whether the text is `version-trace-parent-flags` in lowercase hexadecimal.
    private static func isTrace(_ text: String) -> Bool {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.map(\.utf8.count) == [2, 32, 16, 2] else { return false }
        return parts.allSatisfy { part in
            part.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
        }
    }
}

extension HTTPField.Name {
    package static let requestID = HTTPField.Name("X-Request-Id") ?? .server
    static let traceParent = HTTPField.Name("traceparent") ?? .server
}
