import HTTPTypes
import NIOConcurrencyHelpers
import NIOCore
import Synchronization
import TestAssertions
import Testing

@testable import API
@testable import APIDocumentation
@testable import APIRequestHandling

/// Validates the status, problem code and body of every response in a test against the OpenAPI document.
struct Contract: Sendable {
    private let document: ReadJSON
    /// By ``group(of:)``, so that a request is compared with few paths. Those with the fewest parameters come first.
    private let paths: [String: [(parts: [String], methods: ReadJSON)]]

    private static let known = NIOLockedValueBox<[[Int]: Contract]>([:])

    /// That of a server. Servers with the same routes and access share it.
    static func of(_ service: HTTPService) -> Contract {
        known.withLockedValue { known in
            let operations = service.chapters.flatMap(\.operations)
            let count = [operations.count, operations.count { $0.access == .admins }]
            if let contract = known[count] { return contract }
            let json = OpenAPIDocument(chapters: service.chapters).json
            let contract = Contract(ReadJSON(Array(json.text.readableBytesView)))
            known[count] = contract
            return contract
        }
    }

    private init(_ document: ReadJSON) {
        self.document = document
        let all = (document["paths"].object ?? [:]).map { (parts: Self.parts($0.key), methods: $0.value) }
        let sorted = all.sorted { a, b in a.parts.count { $0.hasPrefix("{") } < b.parts.count { $0.hasPrefix("{") } }
        paths = Dictionary(grouping: sorted) { Self.group(of: $0.parts) }
    }

    private static func parts(_ path: String) -> [String] { path.split(separator: "/").map(String.init) }

    /// The number of segments, and the one after `v1`, which is never a parameter.
    private static func group(of parts: [String]) -> String {
        "\(parts.count) \(parts.count > 1 && parts[0] == "v1" ? parts[1] : "")"
    }

    /// Returns the documented operation that matches a request, if any.
    func operation(_ method: HTTPRequest.Method, _ uri: String) -> ReadJSON? {
        let name = method == .head ? "get" : method.rawValue.lowercased()
        var parts = Self.parts(String((PathNormalizer.plain(uri) ?? uri).prefix { $0 != "?" }))
        // In a namespace, the name of a key or of a lock is the rest of the path.
        if parts.count > 5, parts[1] == "namespaces", ["kv", "locks"].contains(parts[3]) { parts = Array(parts[..<5]) }
        // A key may contain or consist of slashes, and the empty key has the same methods as any other.
        if uri.hasPrefix("/v1/kv/") || parts == ["v1", "kv"] && method != .get,
            !(parts.last == "transactions" && method == .post)
        {
            return document["paths"]["/v1/kv/{key}"].object?[name]
        }
        let best = paths[Self.group(of: parts)]?.first { path in
            path.parts.elementsEqual(parts) { $0 == $1 || $0.hasPrefix("{") }
        }
        return best?.methods.object?[name]
    }

    func check(_ method: HTTPRequest.Method, _ uri: String, _ answer: APIResponse) {
        guard let operation = operation(method, uri) else {
            expectContains([404, 405, 501], answer.status, "\(method) \(uri) is not described: \(answer.status)")
            return
        }
        let response = resolved(operation["responses"][String(answer.status)])
        guard response != .null else {
            Issue.record("\(method) \(uri): \(answer.status) \(answer.code ?? "") is not described")
            return
        }
        let mediaType = (answer.headers[.contentType] ?? "").prefix { $0 != ";" }
        guard !answer.bytes.isEmpty, method != .head else { return }
        if !["text/event-stream", "application/jsonl"].contains(mediaType), answer.headers[.contentLength] == nil {
            Issue.record("\(method) \(uri) has no Content-Length, so a proxy can cut it off unnoticed")
        }
        guard let content = response["content"].object.flatMap({ $0[String(mediaType)] ?? $0["*/*"] }) else {
            Issue.record("\(method) \(uri): \(answer.status) with \(mediaType) is not described")
            return
        }
        guard mediaType.hasSuffix("json"), answer.headers[.contentDisposition] == nil else { return }
        let isProblem = mediaType == "application/problem+json"
        if isProblem, response["x-problem-codes"].array?.contains(answer.json["code"]) != true {
            Issue.record("\(method) \(uri): \(answer.status): the code \(answer.code ?? "") is not described")
        }
        for violation in violations(of: answer.json, in: content["schema"], isOpen: isProblem) {
            Issue.record("\(method) \(uri): \(answer.status): \(violation) in \(answer.text.prefix(300))")
        }
    }

    /// Checks the body of a request to a webhook.
    func check(webhook body: ReadJSON) {
        let request = document["webhooks"][body["type"].string ?? ""]["post"]["requestBody"]
        expectComparison(request, !=, .null, "\(body["type"]) is not described")
        expectEqual(violations(of: body, in: request["content"]["application/json"]["schema"], isOpen: false), [])
    }

    // MARK: Schemas

    func resolved(_ value: ReadJSON) -> ReadJSON {
        guard let reference = value["$ref"].string else { return value }
        return resolved(reference.dropFirst(2).split(separator: "/").reduce(document) { $0[String($1)] })
    }

    /// Validates a value against the subset of JSON Schema that the API uses.
    ///
    /// - Parameter isOpen: Whether undocumented members are allowed, as in problem responses.
    func violations(of value: ReadJSON, in schema: ReadJSON, isOpen: Bool, at pointer: String = "") -> [String] {
        if schema["$ref"].string != nil {
            return violations(of: value, in: resolved(schema), isOpen: isOpen, at: pointer)
        }
        var found: [String] = []
        for name in ["oneOf", "anyOf"] {
            guard let schemas = schema[name].array else { continue }
            let fitting = schemas.count { violations(of: value, in: $0, isOpen: isOpen, at: pointer).isEmpty }
            if fitting == 0 || name == "oneOf" && fitting > 1 { found.append("\(pointer) fits \(fitting) of \(name)") }
        }
        // Clients must accept other values, but this release must list all that it sends.
        if let choices = schema["enum"].array ?? schema["x-extensible-enum"].array, !choices.contains(value) {
            found.append("\(pointer) is none of \(choices)")
        }
        let types = schema["type"].array?.compactMap(\.string) ?? [schema["type"].string].compactMap { $0 }
        if !types.isEmpty, !types.contains(value.typeName), value.int == nil || !types.contains("number") {
            return found + ["\(pointer) is \(value.typeName), not \(types.joined(separator: " or "))"]
        }
        if let members = value.object {
            for name in schema["required"].array?.compactMap(\.string) ?? [] where members[name] == nil {
                found.append("\(pointer)/\(name) is missing")
            }
            let properties = schema["properties"].object ?? [:]
            for (name, member) in members {
                if let known = properties[name] {
                    found += violations(of: member, in: known, isOpen: isOpen, at: "\(pointer)/\(name)")
                } else if schema["additionalProperties"] == .bool(false) || !properties.isEmpty && !isOpen {
                    found.append("\(pointer)/\(name) is not described")
                }
            }
        }
        for (number, element) in (value.array ?? []).enumerated() {
            found += violations(of: element, in: schema["items"], isOpen: isOpen, at: "\(pointer)/\(number)")
        }
        if let text = value.string, let pattern = schema["pattern"].string, !Self.matches(text, pattern) {
            found.append("\(pointer) does not match \(pattern)")
        }
        return found
    }

    /// Compiling a pattern takes much longer than matching an id.
    private static let expressions = Mutex<[String: Regex<AnyRegexOutput>]>([:])

    private static func matches(_ text: String, _ pattern: String) -> Bool {
        expressions.withLock { expressions in
            if expressions[pattern] == nil { expressions[pattern] = try? Regex(pattern) }
            return expressions[pattern].flatMap { text.firstMatch(of: $0) } != nil
        }
    }
}

extension ReadJSON {
    var typeName: String {
        switch self {
        case .null: "null"
        case .bool: "boolean"
        case .int: "integer"
        case .fraction: "number"
        case .string: "string"
        case .array: "array"
        case .object: "object"
        }
    }
}
