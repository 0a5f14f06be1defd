import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server with an organizer, their event, and Zelda, whose data is easy to recognize.
struct PersonalDataScene: ServerScene {
    static let name = "Zelda Quixote"
    static let username = "zquixote"
    static let email = "zq.windmill@lamancha.example"
    static let phone = "+4915199887766"
    static let password = "password of zquixote"
    /// Every text that Zelda enters contains one of these, in some case.
    static let marks = ["zelda", "quixote", "lamancha", "99887766", "toboso", "1961-02-03"]

    let server: TestServer
    let client: TestServer.Client
    let sandbox: SandboxWorld
    let zelda: TestUser
    let organizer: TestUser
    let organization: String
    let event: String
    /// The workers of a second node, whose providers refuse every message with a reply that quotes it.
    let workers: JobWorkers

    private struct QuotingTransport: OutboundTransport {
        func send(_ mail: OutgoingMail) async -> CallResult { .refusedForNow(reason: "451 <\(mail.recipient)> later") }

        func post(_ request: OutgoingPost) async -> CallResult {
            request.author == .user ? .done : .refusedForNow(reason: String(decoding: request.body, as: UTF8.self))
        }
    }

    static func run(_ script: @Sendable (PersonalDataScene) async throws -> Void) async throws {
        let sandbox = SandboxWorld()
        let server = try await TestServer(.unthrottled, sandbox: sandbox, hasMail: true)
        try await server.test { client async throws in try await script(PersonalDataScene(server, client, sandbox)) }
    }

    private init(_ server: TestServer, _ client: TestServer.Client, _ sandbox: SandboxWorld) async throws {
        self.server = server
        self.client = client
        self.sandbox = sandbox
        let provider = NotificationSettings.Provider(url: "https://provider.example/", key: [1])
        let second = Platform(
            server.platform.services,
            gateway: SandboxGateway(),
            cards: CardSettings(sandbox: sandbox, server.backend),
            organizers: server.users.organizations,
            settings: NotificationSettings(hasMail: true, sms: provider, push: provider, linkKeys: [[7]]),
            outside: QuotingTransport()
        )
        second.registry.configureOpenPlatform()
        workers = second.work.workers
        let body = """
            {"username": "\(Self.username)", "password": "\(Self.password)", "name": "\(Self.name)", \
            "email": "\(Self.email)", "location": "El Toboso", "dateOfBirth": "1961-02-03"}
            """
        let made = try await client.send(
            .post,
            "/v1/users",
            [.authorization: "", .idempotencyKey: "first"],
            body: body
        )
        zelda = try await client.again(Self.username, id: try require(made.json["id"].string, "\(made.text)"))
        organizer = try await client.user("amelie")
        organization = try await Self.create(client, "/v1/organizations", #"{"name": "River Homes"}"#, as: organizer)
        let roofs = #"{"name": "Roofs", "currency": "USD", "organizationId": "\#(organization)"}"#
        event = try await Self.create(client, "/v1/events", roofs, as: organizer)
    }

    var data: PersonalData { server.platform.registry[PersonalData.self] }
    var zeldaID: UserID { UserID(UInt64(zelda.id) ?? 0) }

    // MARK: Requests

    private static func create(
        _ client: TestServer.Client,
        _ uri: String,
        _ body: String,
        as user: TestUser
    ) async throws -> String {
        let answer = try await client.postOnce(uri, body, as: user)
        try require((200...201).contains(answer.status), "\(uri): \(answer.text)")
        return answer.json["id"].string ?? ""
    }

    /// Posts a request that must succeed, and returns the id in its response.
    @discardableResult
    func create(_ uri: String, _ body: String, as user: TestUser) async throws -> String {
        try await Self.create(client, uri, body, as: user)
    }

    func topUp(_ amount: Int) async throws {
        let body = #"{"amount": \#(amount), "currency": "USD", "source": "tok_ok"}"#
        try await create("/v1/wallet/top-ups", body, as: zelda)
    }

    func gift(_ amount: Int, to event: String? = nil, card: String? = nil, _ more: String = "") -> String {
        let source = card.map { #"{"type": "card", "token": "\#($0)"}"# } ?? #"{"type": "wallet"}"#
        let allocations = #"[{"eventId": "\#(event ?? self.event)", "amount": \#(amount)}]"#
        return #"{"allocations": \#(allocations), "currency": "USD", "source": \#(source)\#(more)}"#
    }

    func give(_ amount: Int, card: String? = nil, _ more: String = "") async throws -> String {
        try await create("/v1/donations", gift(amount, card: card, more), as: zelda)
    }

    /// Changes a resource at its current version.
    func patch(_ uri: String, _ body: String, as user: TestUser) async throws {
        let version = try await client.send(.get, uri, as: user).headers[.eTag]
        let answer = try await client.send(.patch, uri, as: user, ifMatch: version, body: body)
        try requireComparison(answer.status, ==, 200, "\(answer.text)")
    }

    func deleteAccount(password: String = password) async throws -> APIResponse {
        try await client.send(.delete, "/v1/users/me", as: zelda, body: #"{"password": "\#(password)"}"#)
    }

    func browser(_ username: String, password: String? = nil) async throws -> Browser {
        try await Browser(client.client, username: username, password: password ?? "password of \(username)")
    }

    // MARK: Checks

    static func marks(in text: String) -> [String] {
        let text = text.lowercased()
        return marks.filter { text.contains($0) }
    }

    /// The tables in which a key or a value has one of the marks.
    var markedTables: Set<UInt8> {
        let marked = server.backend.contents.filter { item in
            var bytes = item.key
            if case .bytes(let value) = item.entry.content { bytes += value }
            return !Self.marks(in: String(decoding: bytes.map { $0 < 0x80 ? $0 : 0x20 }, as: UTF8.self)).isEmpty
        }
        return Set(marked.map { Self.table(of: $0.key) })
    }

    /// The register of receipts counts as ``receiptsTable``.
    static func table(of key: [UInt8]) -> UInt8 {
        (try? KeyReader(key))?.table == .extended(170) ? receiptsTable : key[3]
    }

    static let receiptsTable: UInt8 = 0x52
    static let payoutsTable: UInt8 = 0x33

    func count(in table: Table) -> Int { server.backend.contents.count { $0.key[3] == table.rawValue } }
}
