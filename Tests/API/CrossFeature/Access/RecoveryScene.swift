import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCore

/// A site with every channel, and the admin Amelie, who owns an approved organization with a cause.
struct RecoveryScene: ServerScene {
    /// Keeps what leaves the site.
    final class Outside: OutboundTransport, WebPushTransport {
        /// While it is true, only email is accepted.
        let isDown = NIOLockedValueBox(false)
        /// The recipient is an email address or a URL.
        let received = NIOLockedValueBox<[(recipient: String, text: String)]>([])

        func texts(to recipient: String) -> [String] {
            received.withLockedValue { $0 }.filter { $0.recipient == recipient }.map(\.text)
        }

        func send(_ mail: OutgoingMail) async -> CallResult {
            let text = String(decoding: mail.message, as: UTF8.self).replacing("=\r\n", with: "")
            received.withLockedValue { $0.append((mail.recipient, text.replacing("=3D", with: "="))) }
            return .done
        }

        func post(_ request: OutgoingPost) async -> CallResult {
            accept(ReadJSON(request.body)["text"].string ?? "", for: request.url)
        }

        func push(_ message: WebPushMessage) async -> CallResult { accept("", for: message.address.endpoint) }
        func publicKey(of privateKey: [UInt8]) -> [UInt8]? { [4] + privateKey + privateKey }
        func isPublicKey(_ bytes: [UInt8]) -> Bool { bytes.count == 65 }

        private func accept(_ text: String, for recipient: String) -> CallResult {
            if isDown.withLockedValue({ $0 }) { return .refusedForNow(reason: "HTTP 503") }
            received.withLockedValue { $0.append((recipient, text)) }
            return .done
        }
    }

    static let textAdapter = "https://adapter.example.org/sms"
    static let pushAdapter = "https://adapter.example.org/push"

    let server: TestServer
    let client: TestServer.Client
    let workers: JobWorkers
    let outside: Outside
    var amelie: TestUser
    var organization = ""
    var event = ""

    var uri: String { "/v1/organizations/\(organization)" }

    static func run(_ script: @Sendable (inout RecoveryScene) async throws -> Void) async throws {
        let outside = Outside()
        let sms = NotificationSettings.Provider(url: textAdapter, key: [1])
        let push = NotificationSettings.Provider(url: pushAdapter, key: [2])
        var policy = SecurityPolicy()
        policy.unconfirmedPerDay = 1_000
        let server = try await TestServer(.unthrottled, hasMail: true, sms: sms, policy: policy, outside: outside)
        let sender = Platform(
            server.platform.services,
            gateway: SandboxGateway(),
            cards: nil,
            organizers: server.users.organizations,
            settings: NotificationSettings(hasMail: true, sms: sms, push: push, linkKeys: [[7]]),
            policy: policy,
            outside: outside,
            inboundSecrets: []
        )
        let workers = JobWorkers(sender.services, JobHandlers(sender.registry.jobHandlers), .init(sleep: { _ in }))
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            try await client.setRoles("admin", of: user.id)
            var scene = RecoveryScene(server: server, client: client, workers: workers, outside: outside, amelie: user)
            try await scene.signInAgain()
            scene.organization = try await scene.create("/v1/organizations", #"{"name": "River Homes"}"#)
            let roofs = #"{"name": "Roofs", "currency": "USD", "organizationId": "\#(scene.organization)"}"#
            scene.event = try await scene.create("/v1/events", roofs)
            try await requireComparison(client.send(.post, scene.uri + "/approve").status, <, 300)
            try await script(&scene)
            try await server.verify()
        }
    }

    mutating func signInAgain() async throws { amelie = try await client.again(amelie.username, id: amelie.id) }

    /// Returns the token of a new link that resets Amelie's password.
    func resetToken() async throws -> String {
        _ = try await client.post("/v1/password-resets", strings: ["username": amelie.username])
        try await runJobs()
        let mail = outside.texts(to: "amelie@example.org").last { $0.contains("Gala-Notice: password-reset") }
        return String(try require(mail?.firstMatch(of: #/token=([A-Za-z0-9_-]{43})/#)?.1))
    }

    /// Resets Amelie's password, forgets what was sent before, and signs her in again. It runs no job.
    mutating func reset(with token: String) async throws {
        let members = ["token": token, "password": amelie.password]
        try await requireComparison(client.post("/v1/password-resets/complete", strings: members).status, ==, 204)
        outside.received.withLockedValue { $0 = [] }
        server.advance(seconds: 1)
        try await signInAgain()
    }

    // MARK: Amelie's requests

    func get(_ uri: String) async throws -> ReadJSON { try await client.send(.get, uri, as: amelie).json }

    @discardableResult func post(_ uri: String, _ body: String? = nil) async throws -> ReadJSON {
        let headers: HTTPFields = [.authorization: amelie.authorization, .idempotencyKey: RequestIdentity.minted()]
        let response = try await client.send(.post, uri, headers, body: body.map { Array($0.utf8) })
        try requireComparison(response.status, <, 300, "\(uri): \(response.text)")
        return response.json
    }

    func create(_ uri: String, _ body: String) async throws -> String {
        try require(try await post(uri, body)["id"].string)
    }

    func patch(_ uri: String, _ body: String) async throws {
        let response = try await client.patchCurrent(uri, body, as: amelie)
        try requireComparison(response.status, ==, 200, "\(uri): \(response.text)")
    }

    /// Amelie gives, which sends her a receipt and her organization a webhook event.
    func give() async throws {
        try await post("/v1/wallet/top-ups", #"{"amount": 100, "currency": "USD", "source": "tok_ok"}"#)
        let gift = #""allocations": [{"eventId": "\#(event)", "amount": 100}], "currency": "USD""#
        try await post("/v1/donations", #"{\#(gift), "source": {"type": "wallet"}}"#)
        try await runJobs()
    }
}
