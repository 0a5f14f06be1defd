import HTTPTypes
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIDocumentation
@testable import APITestSupport

@Suite struct DocumentationTests {
    @Test func everyMethodOfEveryResourceIsDescribed() async throws {
        let server = try await TestServer(.unthrottled)
        let document = OpenAPIDocument(chapters: server.service.chapters)
        let paths = try require(ReadJSON(Array(document.json.text.readableBytesView))["paths"].object)
        try await server.test { client async throws in
            // Feeds do not end.
            for (method, path) in server.service.routes where !path.hasSuffix("/feed") {
                let answer = try await client.send(
                    method,
                    path.replacing("{", with: "").replacing("}", with: ""),
                    body: "{}"
                )
                // Handles the wildcard key path, and keys whose names are also routes.
                let described = path.replacing("/locks/**", with: "/locks/{lock}").replacing("**", with: "{key}")
                guard answer.status != 405, !(path == "/v1/kv" && method != .get) else { continue }
                guard !(path == "/v1/kv/transactions" && method != .post) else { continue }
                let operation = paths[described]?[method.rawValue.lowercased()] ?? .null
                expectComparison(operation, !=, .null, "\(method) \(path)")
            }
        }
    }

    /// ``Contract`` checks each of these responses against the document.
    @Test func middlewareErrorsAreDocumented() async throws {
        let query = try require(HTTPRequest.Method("QUERY"))
        try await TestServer().test { client async throws in
            for path in ["/v1/notifications/feed", "/v1/events/5/feed"] {
                let answer = try await client.send(.get, path, [.lastEventID: "no id"])
                expectEqual(answer.status, path.contains("events") ? 404 : 422)
            }
            try await expectEqual(client.send(.delete, "/v1/kv/%zz").status, 400)
            try await expectEqual(client.send(.get, "/readyz?%zz").status, 400)
            // A method that only some servers support is not a server error.
            try await expectEqual(client.send(query, "/v1/events").status, 405)
        }
    }

    @Test func operationAndSchemaNamesAreUnique() async throws {
        let chapters = try await TestServer().service.chapters
        let ids = chapters.flatMap(\.operations).map(\.id)
        expectEqual(Set(ids).count, ids.count)
        var known: [String: String] = [:]
        let responses = chapters.flatMap(\.operations).flatMap(\.responses).compactMap(\.schema)
        for definition in (responses + chapters.flatMap(\.webhooks).map(\.body)).flatMap(\.definitions) {
            let text = String(buffer: definition.value.text)
            expectEqual(known.updateValue(text, forKey: definition.name) ?? text, text, "\(definition.name)")
        }
    }

    @Test func responsesAreOpenAndRequestsAreClosed() async throws {
        let json = OpenAPIDocument(chapters: try await TestServer().service.chapters).json
        let document = ReadJSON(Array(json.text.readableBytesView))
        for (name, response) in try require(document["components"]["responses"].object) {
            let schema = response["content"]["application/problem+json"]["schema"]
            expectEqual(schema.object, ["$ref": .string("#/components/schemas/Problem")], "\(name)")
        }
        let status = document["components"]["schemas"]["Webhook"]["properties"]["status"]
        expectEqual(status["enum"], .null)
        expectEqual(status["x-extensible-enum"].array?.count, 2)
        let change = document["paths"]["/v1/webhooks/{webhook}"]["patch"]["requestBody"]["content"]["application/json"]
        expectEqual(change["schema"]["properties"]["status"]["enum"].array?.count, 2)
    }

    @Test func bothDocumentsNameARoutesKeyScopes() async throws {
        try await TestServer().test { client async throws in
            let paths = try await client.send(.get, "/openapi.json").json["paths"]
            let security = paths["/v1/organizations/{id}/gifts"]["get"]["security"].array ?? []
            expectEqual(security.compactMap { $0["apiKey"].array }, [[.string("gifts:read")]])
            expect(try await client.send(.get, "/docs").text.contains("with the scope <code>gifts:read</code>"))
        }
    }

    @Test func bothDocumentsArePublicAndCacheable() async throws {
        try await TestServer().test { client async throws in
            for (path, type) in [("/openapi.json", "application/json"), ("/docs", "text/html; charset=utf-8")] {
                let first = try await client.send(.get, path, [.authorization: ""])
                expectEqual(first.status, 200)
                expectEqual(first.headers[.contentType], type)
                let tag = try require(first.headers[.eTag])
                let again = try await client.send(.get, path, [.authorization: "", .ifNoneMatch: tag])
                expectEqual(again.status, 304)
                expectEmpty(again.bytes)
            }
        }
    }

    /// No external resources, no scripts and no broken links.
    @Test func thePageIsSelfContained() async throws {
        try await TestServer().test { client async throws in
            let page = try await client.send(.get, "/docs", [.authorization: ""]).text
            expectNotContains(page, "<script")
            expectNotContains(page, "src=")
            expectNotContains(page, "url(")
            let links = page.matches(of: /href="([^"]*)"/).map { String($0.output.1) }
            expectComparison(links.count, >, 100)
            let anchors = page.matches(of: /id="([^"]*)"/).map { "#\($0.output.1)" }
            expectEqual(Set(links).subtracting(anchors + ["/openapi.json"]), [])
        }
    }

    @Test func textIsEscaped() {
        var page = HTMLText()
        page.paragraphs("a < b & `<c>` \"d\"")
        expectEqual(page.text, "<p>a &lt; b &amp; <code>&lt;c&gt;</code> &quot;d&quot;</p>")
    }

    @Test func markupBeforeACombiningMarkIsEscaped() {
        var page = HTMLText()
        page.escaped("\"\u{301}<\u{301}")
        expectEqual(page.text, "&quot;\u{301}&lt;\u{301}")
    }
}
