import HTTPTypes
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIDocumentation
@testable import APIRequestHandling
@testable import APITestSupport

/// Sends a body that violates exactly one rule, for each rule of each schema. It must get a 422 that names the field,
/// and change nothing.
@Suite struct BodyRuleTests {
    /// A body that violates one rule, at `pointer`.
    private struct Violation {
        let pointer: String
        let body: ReadJSON
        let rule: String
    }

    @Test func everyDocumentedRuleIsEnforced() async throws {
        let server = try await TestServer(.unthrottled)
        let contract = Contract.of(server.service)
        let tried = try await server.test { client async throws in
            var count = 0
            let user = try await client.user("amelie")
            let event = try await client.event(as: user)
            _ = try await client.send(.post, "/v1/namespaces", body: #"{"name": "\#(user.id)"}"#)
            let before = server.backend.contents
            // This route's hourly limit refills so slowly that the tokens expire, so it goes last.
            let hourly = "/v1/support/questions"
            let operations = server.service.chapters.flatMap(\.operations)
            for operation in operations.filter({ $0.path != hourly }) + operations.filter({ $0.path == hourly }) {
                guard let body = operation.body, body.mediaType == "application/json",
                    operation.path.hasPrefix("/v1/kv") == false
                else { continue }
                let (schema, input) = body.describe()
                let example = ReadJSON(Array(JSON(input).text.readableBytesView))
                for violation in Self.violations(ReadJSON(Array(schema.json.text.readableBytesView)), example, contract)
                {
                    // As in `/v1/kv`, null stands for an absent member.
                    if violation.rule == "not null", operation.path.hasPrefix("/v1/namespaces/") { continue }
                    // Refills the limits per address.
                    if operation.access == .nobody { server.advance(seconds: operation.path == hourly ? 180 : 2) }
                    let uri = operation.uri(event: event, user: user.id)
                    let token = operation.access == .admins ? client.token : user.accessToken
                    var headers: HTTPFields = [.authorization: "Bearer \(token)", .idempotencyKey: "k"]
                    if operation.hasVersion { headers[.ifMatch] = "\"1\"" }
                    if operation.path == "/v1/social/posts" {
                        headers.append(contentsOf: TestServer.socialSignature(of: violation.body.text))
                    }
                    let answer = try await client.send(
                        operation.method,
                        uri,
                        headers,
                        body: Array(violation.body.text.utf8)
                    )
                    let pointers = answer.json["errors"].array?.compactMap { $0["pointer"].string } ?? []
                    expectEqual(
                        answer.status,
                        422,
                        "\(operation.method) \(operation.path): \(violation.rule) at \(violation.pointer): \(answer.text)"
                    )
                    expectContains(
                        pointers,
                        violation.pointer,
                        "\(operation.method) \(operation.path): \(violation.rule) at \(violation.pointer): \(answer.text)"
                    )
                    count += 1
                }
            }
            expectEqual(server.backend.contents, before)
            return count
        }
        expectComparison(tried, >, 100)
    }

    // MARK: Breaking rules

    /// Derives all single-rule violations from a valid example.
    private static func violations(
        _ schema: ReadJSON,
        _ example: ReadJSON,
        _ contract: Contract,
        at pointer: String = ""
    ) -> [Violation] {
        let schema = contract.resolved(schema)
        var found: [Violation] = []
        func add(_ value: ReadJSON, _ rule: String, at place: String? = nil) {
            found.append(Violation(pointer: place ?? pointer, body: value, rule: rule))
        }
        let types = schema["type"].array?.compactMap(\.string) ?? [schema["type"].string].compactMap { $0 }
        if !types.isEmpty, !types.contains("boolean") { add(.bool(true), "type") }
        if types.contains("boolean") { add(.string("yes"), "type") }
        if types.count == 1 { add(.null, "not null") }
        if let least = schema["minimum"].int, least > .min { add(.int(least - 1), "minimum") }
        if let most = schema["maximum"].int { add(.int(most + 1), "maximum") }
        if let least = schema["minLength"].int { add(.string(String(repeating: "a", count: least - 1)), "minLength") }
        if let most = schema["maxLength"].int { add(.string(String(repeating: "a", count: most + 1)), "maxLength") }
        if schema["enum"] != .null
            || schema["format"] != .null && types.contains("string") && schema["format"].string != "password"
        {
            add(.string("~"), "enum or format")
        }
        if schema["pattern"] != .null { add(.string("~ ~"), "pattern") }
        if let element = example.array?.first {
            if let most = schema["maxItems"].int { add(.array(Array(repeating: element, count: most + 1)), "maxItems") }
            if schema["minItems"].int != nil { add(.array([]), "minItems") }
            found += violations(schema["items"], element, contract, at: pointer + "/0").map { violation in
                Violation(pointer: violation.pointer, body: .array([violation.body]), rule: violation.rule)
            }
        }
        guard let members = example.object else { return found }
        for name in schema["required"].array?.compactMap(\.string) ?? [] {
            add(.object(members.filter { $0.key != name }), "required", at: "\(pointer)/\(name)")
        }
        if schema["additionalProperties"] == .bool(false) {
            add(.object(members.merging(["surprise": .int(1)]) { $1 }), "closed", at: "\(pointer)/surprise")
        }
        for (name, member) in members {
            found += violations(schema["properties"][name], member, contract, at: "\(pointer)/\(name)").map {
                violation in
                Violation(
                    pointer: violation.pointer,
                    body: .object(members.merging([name: violation.body]) { $1 }),
                    rule: violation.rule
                )
            }
        }
        return found
    }
}

extension Operation {
    /// The operation's path, with the ids of existing resources.
    fileprivate func uri(event: String, user: String) -> String {
        var uri = path
        for name in pathNames { uri = uri.replacing("{\(name)}", with: name == "event" ? event : user) }
        return uri
    }
}

extension ReadJSON {
    /// The serialized value.
    var text: String { String(buffer: written.text) }

    private var written: JSON {
        switch self {
        case .null: .null
        case .bool(let flag): .bool(flag)
        case .int(let number): .int(number)
        case .fraction(let number): .number(String(number))
        case .string(let text): .string(text)
        case .array(let elements): .array(elements.map(\.written))
        case .object(let members): .object(members.sorted { $0.key < $1.key }.map { ($0.key, $0.value.written) })
        }
    }
}
