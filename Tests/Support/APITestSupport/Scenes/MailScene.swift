import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import DomainCore

/// A test server whose jobs run on request, and whose mails and text messages are kept.
struct MailScene: Sendable {
    struct Mail: Sendable {
        let recipient: String
        let text: String

        var kind: String? { text.firstMatch(of: #/Gala-Notice: ([a-z-]+)/#).map { String($0.1) } }
        var token: String { text.firstMatch(of: #/token=([A-Za-z0-9_-]{43})/#).map { String($0.1) } ?? "" }
    }

    private actor Outbox: OutboundTransport {
        var mails: [Mail] = []
        var textMessages: [String] = []
        var unknownMailbox: String?

        func reject(_ address: String) { unknownMailbox = address }

        func send(_ mail: OutgoingMail) -> CallResult {
            if mail.recipient == unknownMailbox { return .refusedForGood(reason: "550 5.1.1", isRecipient: true) }
            let text = String(decoding: mail.message, as: UTF8.self)
            mails.append(
                Mail(recipient: mail.recipient, text: text.replacing("=\r\n", with: "").replacing("=3D", with: "="))
            )
            return .done
        }

        func post(_ request: OutgoingPost) -> CallResult {
            textMessages.append(ReadJSON(request.body)["text"].string ?? "")
            return .done
        }
    }

    let server: TestServer
    /// The settings of the node that runs the jobs.
    let senderSettings: ClusterSettings
    private let outbox = Outbox()
    private let workers: JobWorkers

    init(
        _ policy: SecurityPolicy = SecurityPolicy(),
        failuresPerMinute: Int = 120,
        options: HTTPOptions = HTTPOptions(host: "127.0.0.1", port: 0),
        sandbox: SandboxWorld? = nil,
        receivesMail: Bool = true
    ) async throws {
        let sms = NotificationSettings.Provider(url: "http://127.0.0.1/sms", key: [1])
        server = try await TestServer(
            options,
            failuresPerMinute: failuresPerMinute,
            sandbox: sandbox,
            hasMail: true,
            sms: sms,
            policy: policy
        )
        let backend = server.backend
        let sender = Platform(
            server.platform.services,
            gateway: SandboxGateway(),
            cards: sandbox.map { CardSettings(sandbox: $0, backend) },
            organizers: server.users.organizations,
            settings: NotificationSettings(hasMail: true, sms: sms, linkKeys: [[7]]),
            policy: policy,
            outside: outbox,
            inboundSecrets: receivesMail ? [TestServer.inboundSecret] : []
        )
        sender.registry.configureOpenPlatform()
        senderSettings = sender.registry[ClusterSettings.self]
        workers = JobWorkers(sender.services, JobHandlers(sender.registry.jobHandlers), .init(sleep: { _ in }))
    }

    /// Returns a site whose gateway has a live key.
    static func live() async throws -> MailScene {
        let sandbox = SandboxWorld()
        sandbox.mode = .live
        return try await MailScene(sandbox: sandbox)
    }

    /// Runs the jobs that are due, and returns the mails sent so far to an address.
    func mails(to address: String, _ kind: String? = nil) async throws -> [Mail] {
        try await server.runJobs(with: workers)
        return await outbox.mails.filter { $0.recipient == address && (kind == nil || $0.kind == kind) }
    }

    /// Returns the token in the newest mail of a kind.
    func token(_ kind: String, to address: String) async throws -> String {
        try require(try await mails(to: address, kind).last, "no \(kind) to \(address)").token
    }

    func textMessages() async throws -> [String] {
        try await server.runJobs(with: workers)
        return await outbox.textMessages
    }

    func rejectMail(to address: String) async { await outbox.reject(address) }

    func advance(seconds: Int64) async throws {
        server.advance(seconds: seconds)
        try await server.runJobs(with: workers)
        try await server.readRevocations()
    }

    /// Runs a script, and then verifies the store.
    func test(_ script: @Sendable (TestServer.Client) async throws -> Void) async throws {
        try await server.test { try await script($0) }
        try await server.verify()
    }
}

extension TestServer.Client {
    /// Sends an object of strings, anonymously unless a user is given.
    func post(_ uri: String, strings members: [String: String], as user: TestUser? = nil) async throws -> APIResponse {
        let body = JSON.object(members.map { ($0.key, .string($0.value)) }).text
        return try await send(
            .post,
            uri,
            [.authorization: user?.authorization ?? ""],
            body: Array(body.readableBytesView)
        )
    }

    /// Patches the current version of a resource.
    @discardableResult
    func patchCurrent(_ uri: String, _ body: String, as user: TestUser) async throws -> APIResponse {
        let tag = try await send(.get, uri, as: user).headers[.eTag]
        return try await send(.patch, uri, as: user, ifMatch: tag, body: body)
    }

    func signedUp(_ username: String, email: String) async throws -> TestUser {
        let members = ["username": username, "password": "password of \(username)", "name": "Buy now", "email": email]
        return try await again(
            username,
            id: try require(try await post("/v1/users", strings: members).json["id"].string)
        )
    }
}

extension ReadJSON {
    var isJSONTrue: Bool { if case .bool(true) = self { true } else { false } }
}
