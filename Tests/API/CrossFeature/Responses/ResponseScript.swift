import FoundationEssentials
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Requests and their expected responses, as readable text:
///
///     amelie: POST /v1/organizations
///     Idempotency-Key: k1
///     {"name": "Clean Water"}
///     ---
///     201
///     ETag: "v1"
///     Location: /v1/organizations/#3
///     {"id":"#3","name":"Clean Water","createdAt":"TIME","updatedAt":"TIME"}
///
/// Empty lines separate blocks, and `%` starts a comment line. The caller precedes the colon: `nobody`, the operator
/// accounts `admin` and `eve`, or any other name, which is signed up on first use. In requests and responses, ids are
/// `#1`, `#2` … and versions `v1`, `v2` … in order of first appearance. `\u{…}` in a request is that character.
struct ResponseScript {
    private static let headers: [HTTPField.Name] = [
        .contentType, .cacheControl, .eTag, .location, .allow, .wwwAuthenticate, .retryAfter, .idempotentReplayed,
        .rateLimitPolicy,
    ]

    private struct Block {
        var comments: [String] = []
        var request: [String] = []
    }

    private let blocks: [Block]

    init(_ text: String) {
        blocks = text.split(separator: "\n\n").map { part in
            var block = Block()
            for line in part.split(separator: "\n").map(String.init) {
                if line.hasPrefix("---") { break }
                if line.hasPrefix("%") { block.comments.append(line) } else { block.request.append(line) }
            }
            return block
        }
    }

    /// Sends every request, and returns the script with the actual responses.
    func run(_ client: TestServer.Client) async throws -> String {
        var people: [String: String] = ["nobody": "", "admin": "Bearer \(client.token)"]
        var names = Names()
        var text = ""
        for block in blocks {
            text += (text.isEmpty ? "" : "\n") + (block.comments + block.request).map { $0 + "\n" }.joined()
            guard let line = block.request.first(where: { !$0.isEmpty }) else { continue }
            let parts = line.split(separator: " ", maxSplits: 2).map(String.init)
            let person = String(parts[0].dropLast())
            if people[person] == nil { people[person] = try await client.authorization(of: person) }
            var headers: HTTPFields = [.authorization: people[person] ?? ""]
            var body: [String] = []
            for line in block.request.drop(while: \.isEmpty).dropFirst() {
                let field = line.split(separator: ":", maxSplits: 1).map(String.init)
                if body.isEmpty, field.count == 2, let name = HTTPField.Name(field[0]) {
                    headers[name] = names.known(field[1].trimmingPrefix(" ").description)
                } else {
                    body.append(line)
                }
            }
            let answer = try await client.send(
                try require(HTTPRequest.Method(parts[1])),
                names.known(parts[2]),
                headers,
                body: body.isEmpty ? nil : Array(names.known(Self.unescaped(body.joined(separator: "\n"))).utf8)
            )
            text += "--- \(answer.status)\n"
            for name in Self.headers {
                for value in answer.headers[values: name] {
                    text += "\(name.canonicalName): \(names.hidden(value, isTag: name == .eTag))\n"
                }
            }
            if !answer.bytes.isEmpty { text += names.hidden(answer.text) + "\n" }
        }
        return text
    }

    /// Expands the escapes of characters that an editor would hide or change.
    private static func unescaped(_ text: String) -> String {
        text.replacing(/\\u\{([0-9A-F]+)\}/) { match in
            UInt32(match.output.1, radix: 16).flatMap { Unicode.Scalar($0) }.map { String(Character($0)) } ?? ""
        }
    }
}

/// Numbers the values that differ between runs, in order of appearance.
private struct Names {
    private var ids: [String] = []
    private var versions: [String] = []

    /// Replaces placeholders with the actual ids and versions.
    func known(_ text: String) -> String {
        text.replacing(/#([0-9]+)/) { match in
            let index = (Int(match.output.1) ?? 0) - 1
            return ids.indices.contains(index) ? ids[index] : String(match.output.0)
        }.replacing(/"v([0-9]+)"/) { match in
            let index = (Int(match.output.1) ?? 0) - 1
            return versions.indices.contains(index) ? "\"\(versions[index])\"" : String(match.output.0)
        }
    }

    /// Replaces a response's variable parts with placeholders.
    mutating func hidden(_ text: String, isTag: Bool = false) -> String {
        if isTag { return "\"v\(Self.index(of: String(text.dropFirst().dropLast()), in: &versions))\"" }
        var text = text
        text.replace(/(accessToken|refreshToken|deviceToken|requestId|nextCursor|x|kid)":"[^"]*"/) {
            "\($0.output.1)\":\"…\""
        }
        text.replace(/\/v1\/outcomes\/[A-Za-z0-9_-]+/, with: "/v1/outcomes/…")
        text.replace(/"[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z"/, with: "\"TIME\"")
        text.replace(/"at":"[0-9]+"/, with: "\"at\":\"TIMESTAMP\"")
        text.replace(/([Ee]vent) [0-9]+/) { "\($0.output.1) ID" }
        text.replace(/\([0-9]{4,19}\)/, with: "(ID)")
        let found = text.matches(of: /(?:"|\/)([0-9]{4,19})(?="|\/|$)/).map { String($0.output.1) }
        for id in found { _ = Self.index(of: id, in: &ids) }
        text.replace(/("|\/)([0-9]{4,19})(?="|\/|$)/) { match in
            var ids = ids
            return "\(match.output.1)#\(Self.index(of: String(match.output.2), in: &ids))"
        }
        return text
    }

    private static func index(of name: String, in names: inout [String]) -> Int {
        if let index = names.firstIndex(of: name) { return index + 1 }
        names.append(name)
        return names.count
    }
}

extension TestServer.Client {
    /// Returns a caller's `Authorization` header. Signs up a new name first.
    fileprivate func authorization(of person: String) async throws -> String {
        if person == "eve" {
            return "Bearer " + (try require(try await login("eve", "public").json["accessToken"].string))
        }
        return try await user(person).authorization
    }
}
