import FoundationEssentials
import HTTPTypes
import Testing

@testable import API
@testable import APIKit

/// Requests and the answers that they get, as a text that people can read:
///
///     amelie: POST /v1/organizations
///     Idempotency-Key: k1
///     {"name": "Clean Water"}
///     --- 201
///     ETag: "v1"
///     Location: /v1/organizations/#3
///     {"id":"#3","name":"Clean Water","createdAt":"TIME","updatedAt":"TIME"}
///
/// Blocks are parted by empty lines; a line that begins with `%` is a comment. Before the colon stands who asks: `nobody`, `admin` or `eve` (accounts
/// of operators), or anybody else, who signs up on first sight. Ids are `#1`, `#2` … and versions `v1`, `v2` … in the order in
/// which they are first seen, in requests as in answers; `\u{…}` in a request is that character.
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

    /// Sends every request, and writes the whole text again with the answers that came.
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
                try #require(HTTPRequest.Method(parts[1])),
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

    /// Characters that an editor would not show, or would change.
    private static func unescaped(_ text: String) -> String {
        text.replacing(/\\u\{([0-9A-F]+)\}/) { match in
            UInt32(match.output.1, radix: 16).flatMap { Unicode.Scalar($0) }.map { String(Character($0)) } ?? ""
        }
    }
}

/// What differs from run to run, by the order in which it was seen.
private struct Names {
    private var ids: [String] = []
    private var versions: [String] = []

    /// A text of the script with the ids and versions that are meant.
    func known(_ text: String) -> String {
        text.replacing(/#([0-9]+)/) { match in
            let index = (Int(match.output.1) ?? 0) - 1
            return ids.indices.contains(index) ? ids[index] : String(match.output.0)
        }.replacing(/"v([0-9]+)"/) { match in
            let index = (Int(match.output.1) ?? 0) - 1
            return versions.indices.contains(index) ? "\"\(versions[index])\"" : String(match.output.0)
        }
    }

    /// An answer as the script has it.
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
    /// Somebody's token; whoever is not known signs up first.
    fileprivate func authorization(of person: String) async throws -> String {
        if person == "eve" {
            return "Bearer " + (try #require(try await login("eve", "public").json["accessToken"].string))
        }
        return try await user(person).authorization
    }
}
