import GalaText
import HTTPTypes
import Hummingbird
import NIOCore

/// A form or a query: names may have parts in brackets.
struct StripeForm {
    private var fields: [(name: String, value: String)] = []

    init(_ text: String) {
        for field in text.split(separator: "&") {
            let pair = field.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            fields.append((Self.plain(pair[0]), pair.count > 1 ? Self.plain(pair[1]) : ""))
        }
    }

    init(body request: Request) async throws {
        do { self.init(String(buffer: try await request.body.collect(upTo: 64 << 10))) } catch is NIOTooManyBytesError {
            throw StripeError(status: .contentTooLarge, code: "", message: "The request is too large.")
        }
    }

    var names: [String] { fields.map(\.name) }

    subscript(_ name: String) -> String? { fields.first { $0.name == name }?.value }

    /// The elements of a field such as `expand[]` or `expand[0]`.
    func list(_ name: String) -> [String] { fields.filter { $0.name.hasPrefix(name + "[") }.map(\.value) }

    /// Returns nil if the field is absent or empty.
    func integer(_ name: String) throws(StripeError) -> Int64? {
        guard let text = self[name], !text.isEmpty else { return nil }
        guard let number = Int64(text) else { throw .missingParameter(name) }
        return number
    }

    func requireOnly(_ known: [String]) throws(StripeError) {
        guard let name = names.first(where: { name in !known.contains(String(name.prefix { $0 != "[" })) }) else {
            return
        }
        throw .unknownParameter(name)
    }

    func required(_ name: String) throws(StripeError) -> String {
        guard let text = self[name], !text.isEmpty else { throw .missingParameter(name) }
        return text
    }

    func url(_ name: String) throws(StripeError) -> String? {
        guard let url = self[name] else { return nil }
        guard url.hasPrefix("http://") || url.hasPrefix("https://") else {
            throw .invalid(name, code: "url_invalid", "Not a valid URL.")
        }
        return url
    }

    func currency(_ name: String) throws(StripeError) -> String {
        guard let code = self[name]?.lowercased(), code.utf8.count == 3 else { throw .missingParameter(name) }
        return code
    }

    /// The members of a field such as `metadata[payment]`.
    func object(_ name: String) -> [String: String] {
        var members: [String: String] = [:]
        for field in fields where field.name.hasPrefix(name + "[") && field.name.hasSuffix("]") {
            members[String(field.name.dropFirst(name.count + 1).dropLast())] = field.value
        }
        return members
    }

    private static func plain(_ text: Substring) -> String {
        String(decoding: PercentEncoding.decode(text.utf8, plusIsSpace: true) ?? Array(text.utf8), as: UTF8.self)
    }
}

/// An error raised before a request reaches ``SandboxBook``.
struct StripeError: Error, HTTPResponseError {
    let status: HTTPResponse.Status
    /// Empty for an error to which Stripe gives no code.
    let code: String
    let message: String
    var parameter: String?

    static let unauthorized = StripeError(
        status: .unauthorized,
        code: "",
        message: "The API key does not match the sandbox's secrets file."
    )
    static let expiredKey = StripeError(
        status: .unauthorized,
        code: "api_key_expired",
        message: "Expired API Key provided."
    )

    static func missingParameter(_ name: String) -> StripeError {
        invalid(name, code: "parameter_missing", "Missing or invalid parameter: \(name)")
    }

    static func unknownParameter(_ name: String) -> StripeError {
        invalid(name, code: "parameter_unknown", "Received unknown parameter: \(name)")
    }

    static func invalid(_ name: String, code: String = "", _ message: String) -> StripeError {
        StripeError(status: .badRequest, code: code, message: message, parameter: name)
    }

    static func missing(_ id: String) -> StripeError {
        StripeError(status: .notFound, code: "resource_missing", message: "There is no such object: \(id)")
    }

    func response(from request: Request, context: some RequestContext) throws -> Response {
        let more = parameter.map { ["param": StripeView.text($0)] } ?? [:]
        return StripeView.error("invalid_request_error", code, message, more: more).response(status)
    }
}
