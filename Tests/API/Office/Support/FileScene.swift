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
@testable import APITestSupport
@testable import DomainCore

/// A server with mail, for the tests of files and inbound messages. The store must verify at the end of each.
struct FileScene: ServerScene {
    let server: TestServer
    let client: TestServer.Client
    let outside: SimulatedOutbound

    var registry: ServiceRegistry { server.platform.registry }
    var settings: ClusterSettings { registry[ClusterSettings.self] }

    static func run(_ script: @Sendable (FileScene) async throws -> Void) async throws {
        let outside = SimulatedOutbound(seed: 1)
        let server = try await TestServer(hasMail: true, outside: outside)
        try await server.test { client async throws in
            let scene = FileScene(server: server, client: client, outside: outside)
            try await script(scene)
            try await server.verify()
        }
    }

    var storedParts: Int { server.backend.contents.count { $0.key.first == DomainKey.space && $0.key[3] == 0xB1 } }

    func upload(
        _ content: [UInt8] = [1, 2, 3],
        name: String = "a.bin",
        type: String? = nil,
        key: String? = nil,
        as user: TestUser
    ) async throws -> APIResponse {
        var headers: HTTPFields = [.authorization: user.authorization]
        headers[.contentType] = type
        headers[.idempotencyKey] = key
        return try await client.send(.post, "/v1/attachments?name=\(name)", headers, body: content)
    }

    func download(_ id: String?, as user: TestUser) async throws -> APIResponse {
        try await client.send(.get, "/v1/attachments/\(id ?? "")", as: user)
    }

    func raiseCase(with ids: [String] = [], by user: TestUser) async throws -> SupportCaseID {
        let files = ids.compactMap { AttachmentID($0) }
        let draft = SupportCases.Draft(subject: "Help", text: "Please", attachments: files)
        var id: SupportCaseID?
        _ = try await registry[SupportCases.self].raise(draft, by: try require(UserID(user.id)), once: nil) {
            id = $0.id
            return RecordedResponse(status: 201, content: [])
        }
        return try require(id)
    }
}
