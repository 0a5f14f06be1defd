import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore

/// A JSON value of the sandbox's Stripe API.
indirect enum StripeView: Encodable, Sendable {
    case null
    case flag(Bool)
    case number(Int64)
    case decimal(Double)
    case text(String)
    case list([StripeView])
    case object([String: StripeView])

    /// JSON with a trailing newline.
    var json: [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return [UInt8]((try? encoder.encode(self)) ?? Data()) + [10]
    }

    func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .null: try container.encodeNil()
        case .flag(let flag): try container.encode(flag)
        case .number(let number): try container.encode(number)
        case .decimal(let number): try container.encode(number)
        case .text(let text): try container.encode(text)
        case .list(let elements): try container.encode(elements)
        case .object(let members): try container.encode(members)
        }
    }

    static func optional(_ text: String?) -> StripeView { text.map { .text($0) } ?? .null }

    static func metadata(_ metadata: [String: String]) -> StripeView { .object(metadata.mapValues { .text($0) }) }

    /// Converts milliseconds since 1970 to Stripe's seconds.
    static func time(_ milliseconds: Int64) -> StripeView { .number(milliseconds / 1_000) }

    static func page(_ url: String, _ items: [StripeView], hasMore: Bool) -> StripeView {
        ["object": "list", "url": .text(url), "data": .list(items), "has_more": .flag(hasMore)]
    }

    /// - Parameter code: Empty for an error to which Stripe gives no code.
    static func error(_ type: String, _ code: String, _ message: String, more: [String: StripeView] = [:]) -> StripeView
    {
        var members = more.merging(["type": text(type), "message": text(message)]) { $1 }
        if !code.isEmpty { members["code"] = text(code) }
        return ["error": .object(members)]
    }

    func response(_ status: HTTPResponse.Status = .ok) -> Response {
        var headers: HTTPFields = [.contentType: "application/json", .cacheControl: "no-store"]
        // The error is stored under the request's idempotency key.
        if status == .internalServerError, let name = HTTPField.Name("Stripe-Should-Retry") { headers[name] = "false" }
        return Response(status: status, headers: headers, body: .init(byteBuffer: ByteBuffer(bytes: json)))
    }
}

extension StripeView: ExpressibleByStringLiteral, ExpressibleByDictionaryLiteral {
    init(stringLiteral text: String) { self = .text(text) }

    init(dictionaryLiteral members: (String, StripeView)...) { self = .object(Dictionary(members) { $1 }) }
}
