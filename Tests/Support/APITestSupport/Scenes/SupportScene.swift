import Domain
import DomainHarness
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server with the requester Jo and the agents Gil and Hana. The model's clock starts on Sunday, 15 June 2025.
struct SupportScene: ServerScene, Sendable {
    let server: TestServer
    let client: TestServer.Client
    let outside: SimulatedOutbound
    let jo: TestUser
    let gil: TestUser
    let hana: TestUser

    static let cases = "/v1/support/cases"

    static func run(
        _ setup: TestingSetup = .router,
        _ script: @Sendable (SupportScene) async throws -> Void
    ) async throws {
        let outside = SimulatedOutbound(seed: 1)
        let server = try await TestServer(.unthrottled, hasMail: true, outside: outside)
        try await server.test(setup) { client async throws in
            let scene = SupportScene(
                server: server,
                client: client,
                outside: outside,
                jo: try await client.user("joe"),
                gil: try await agent("gil", client),
                hana: try await agent("hana", client)
            )
            try await script(scene)
            try await server.verify()
        }
    }

    static func agent(_ name: String, _ client: TestServer.Client) async throws -> TestUser {
        let id = try require(try await client.signUp(name).json["id"].string)
        try await client.setRoles("donor", "agent", of: id)
        return try await client.again(name, id: id)
    }

    /// Returns the path of the new case.
    func raise(_ subject: String = "Help", by user: TestUser? = nil, _ members: String = "") async throws -> String {
        let body = #"{"subject": "\#(subject)", "text": "About \#(subject)"\#(members)}"#
        let answer = try await client.send(.post, Self.cases, as: user ?? jo, body: body)
        return try require(answer.headers[.location], "\(answer.text)")
    }

    func get(_ path: String, as user: TestUser) async throws -> APIResponse {
        try await client.send(.get, path, as: user)
    }

    @discardableResult
    func post(_ path: String, as user: TestUser, _ body: String? = nil) async throws -> APIResponse {
        try await client.send(.post, path, as: user, body: body)
    }

    @discardableResult
    func say(_ text: String, in path: String, as user: TestUser, _ members: String = "") async throws -> APIResponse {
        try await post(path + "/messages", as: user, #"{"text": "\#(text)"\#(members)}"#)
    }

    func note(_ text: String, in path: String, as user: TestUser, _ members: String = "") async throws {
        try await expectEqual(say(text, in: path, as: user, #", "internal": true"# + members).status, 201)
    }

    @discardableResult
    func patch(_ path: String, as user: TestUser, _ body: String) async throws -> APIResponse {
        try await client.send(.patch, path, as: user, ifMatch: get(path, as: user).headers[.eTag], body: body)
    }

    @discardableResult
    func merge(_ path: String, into target: String) async throws -> APIResponse {
        try await post(path + "/merge", as: gil, #"{"into": "\#(Self.id(in: target))"}"#)
    }

    static func id(in path: String) -> String { String(path.split(separator: "/").last ?? "") }

    /// Returns one member of each item of a list.
    func list(_ member: String, _ path: String, as user: TestUser) async throws -> [String] {
        try require(try await get(path, as: user).json["items"].array).compactMap { $0[member].string }
    }

    func status(_ path: String) async throws -> String? { try await get(path, as: gil).json["status"].string }

    /// Runs the jobs, and returns the titles of a user's notifications about cases, oldest first.
    func notices(of user: TestUser) async throws -> [String] {
        try await runJobs()
        return try await list("title", "/v1/notifications", as: user).filter { $0.hasPrefix("[#") }.reversed()
    }

    func mails(to address: String) -> [String] {
        outside.mails.filter { $0.recipient == address }.map { String(decoding: $0.message, as: UTF8.self) }
    }

    /// Uploads a file and returns its id.
    func upload(as user: TestUser) async throws -> String {
        let headers: HTTPFields = [.authorization: user.authorization, .contentType: "text/plain"]
        return try require(
            try await client.send(.post, "/v1/attachments?name=a.txt", headers, body: "x").json["id"].string
        )
    }
}
