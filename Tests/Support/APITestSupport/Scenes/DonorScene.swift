import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server with mail, and an organization of Tess's with one cause in euros. The store must verify at the end.
struct DonorScene: ServerScene {
    let server: TestServer
    let client: TestServer.Client
    let outside: SimulatedOutbound
    let tess: TestUser
    let organization: String
    var event = ""

    var root: String { "/v1/organizations/\(organization)" }

    static func run(_ script: @Sendable (DonorScene) async throws -> Void) async throws {
        let outside = SimulatedOutbound(seed: 1)
        let server = try await TestServer(.unthrottled, hasMail: true, outside: outside)
        try await server.test { client async throws in
            let tess = try await client.user("tess")
            let made = try await client.send(.post, "/v1/organizations", as: tess, body: #"{"name": "Wells"}"#)
            let organization = try require(made.json["id"].string)
            var scene = DonorScene(
                server: server,
                client: client,
                outside: outside,
                tess: tess,
                organization: organization
            )
            scene.event = try await scene.cause()
            try await script(scene)
            try await server.verify()
        }
    }

    func get(_ path: String) async throws -> APIResponse { try await client.send(.get, path, as: tess) }

    func items(_ path: String) async throws -> [ReadJSON] {
        try require(try await get(root + path).json["items"].array)
    }

    @discardableResult
    func post(
        _ path: String,
        _ body: String = "{}",
        key: String? = nil,
        as user: TestUser? = nil
    ) async throws -> APIResponse {
        var headers: HTTPFields = [.authorization: (user ?? tess).authorization]
        headers[.idempotencyKey] = key
        return try await client.send(.post, path, headers, body: body)
    }

    func cause() async throws -> String {
        let body = #"{"name": "A well", "currency": "EUR", "organizationId": "\#(organization)"}"#
        return try require(try await post("/v1/events", body).json["id"].string)
    }

    /// Gives from a wallet, and returns the id of the transaction. The amount must be new for the donor.
    @discardableResult
    func give(_ amount: Int, by donor: TestUser, to cause: String? = nil, _ more: String = "") async throws -> String {
        try await post(
            "/v1/wallet/top-ups",
            #"{"amount": \#(amount), "currency": "EUR", "source": "tok_ok"}"#,
            key: "\(amount)",
            as: donor
        )
        let allocations = #""allocations": [{"eventId": "\#(cause ?? event)", "amount": \#(amount)}]"#
        let body = #"{\#(allocations), "currency": "EUR", "source": {"type": "wallet"}\#(more)}"#
        let answer = try await post("/v1/donations", body, key: "\(amount)", as: donor)
        return try require(answer.json["transactions"].array?.first?["id"].string, "\(answer.text)")
    }

    @discardableResult
    func record(
        _ amount: Int,
        on date: String = "2024-05-01",
        _ more: String = "",
        key: String? = nil
    ) async throws -> APIResponse {
        let body = #"{"eventId": "\#(event)", "amount": \#(amount), "date": "\#(date)", "method": "cheque"\#(more)}"#
        return try await post(root + "/offline-gifts", body, key: key)
    }

    func offline(of cause: String? = nil) async throws -> Int64? {
        try await get("/v1/events/\(cause ?? event)/totals").json["offline"]["amount"].int.map { Int64($0) }
    }

    func upload(_ file: some Sequence<UInt8>, to cause: String? = nil, key: String? = nil) async throws -> APIResponse {
        var headers: HTTPFields = [.authorization: tess.authorization, .contentType: "text/csv"]
        headers[.idempotencyKey] = key
        return try await client.send(.post, root + "/imports?eventId=\(cause ?? event)", headers, body: Array(file))
    }

    /// Confirms or undoes an import, and returns it once its jobs have run. Remaining warnings get the answers that take
    /// the file at its word.
    @discardableResult
    func finish(_ preview: APIResponse, _ step: String = "confirm") async throws -> ReadJSON {
        let path = "/v1/imports/\(try require(preview.json["id"].string, "\(preview.text)"))"
        if step == "confirm" { try await answerWarnings(of: path) }
        let begun = try await post("\(path)/\(step)")
        expectEqual(begun.status, 202, "\(begun.text)")
        try await runJobs()
        return try await get(path).json
    }

    private func answerWarnings(of path: String) async throws {
        var preview = try await get(path).json
        // The answers about the whole file come first, because they change the questions about its rows.
        for topic in ["columns", "funds", "bank", "probablyKnown", "replacing", "refund", "payment", "donor"] {
            guard preview["plan"]["warnings"].array?.contains(where: { $0["topic"].string == topic }) == true,
                preview["status"].string == "preview"
            else { continue }
            let body = Self.answer(to: topic, in: preview)
            let response = try await client.send(.patch, path, as: tess, body: "{\(body)}")
            try requireComparison(response.status, ==, 200, "\(response.text)")
            preview = response.json
        }
    }

    private static func answer(to topic: String, in preview: ReadJSON) -> String {
        switch topic {
        case "columns":
            let columns = (preview["columns"].object ?? [:]).map { #""\#($0)": \#($1.int ?? 0)"# }
            return #""columns": {\#(columns.joined(separator: ", "))}"#
        case "funds":
            let funds = (preview["plan"]["funds"].array ?? []).filter { $0["eventId"] == .null }.map {
                #"{"id": "\#($0["id"].string ?? "")", "eventId": "\#(preview["eventId"].string ?? "")"}"#
            }
            return #""funds": [\#(funds.joined(separator: ", "))]"#
        case "bank": return #""bank": true"#
        case "replacing": return #""otherAnswers": {"replacing": "replace"}"#
        case "refund": return #""otherAnswers": {"refund": "deduct"}"#
        default: return #""otherAnswers": {"\#(topic)": "book"}"#
        }
    }

    /// The mails of a template, unfolded.
    func mails(_ notice: String) -> [(to: String, text: String)] {
        outside.mails.map { ($0.recipient, String(decoding: $0.message, as: UTF8.self).replacing("=\r\n", with: "")) }
            .filter { $0.1.contains("Gala-Notice: \(notice)") }
    }

    var storedParts: Int {
        server.backend.contents.count { $0.key.first == DomainKey.space && $0.key[3] == 0xF1 && $0.key.count > 12 }
    }
}
