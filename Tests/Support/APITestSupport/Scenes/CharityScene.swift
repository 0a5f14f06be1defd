import Domain
import DomainHarness
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

/// A server with mail, and the organization River Homes with its owner Amelie and its cause Roofs.
struct CharityScene: ServerScene {
    static let profile = """
        {"legalName": "River Homes Trust", "address": "1 Quay\\n  Bristol", "registrationNumber": "Charity 112233", \
        "contactEmail": " help@river.example ", "timeZone": "america/new york"}
        """

    let server: TestServer
    let client: TestServer.Client
    let owner: TestUser
    private(set) var organization = ""
    private(set) var event = ""
    private let outside: SimulatedOutbound

    /// Runs a script, and then verifies the store.
    static func run(sandbox: SandboxWorld? = nil, _ script: @Sendable (CharityScene) async throws -> Void) async throws
    {
        let outside = SimulatedOutbound(seed: 1)
        let server = try await TestServer(.unthrottled, sandbox: sandbox, hasMail: true, outside: outside)
        try await server.test { client async throws in
            let owner = try await client.user("amelie")
            var scene = CharityScene(server: server, client: client, owner: owner, outside: outside)
            scene.organization = try await scene.create("/v1/organizations", #"{"name": "River Homes"}"#)
            let roofs = #"{"name": "Roofs", "currency": "USD", "organizationId": "\#(scene.organization)"}"#
            scene.event = try await scene.create("/v1/events", roofs)
            try await script(scene)
            try await server.verify()
        }
    }

    private init(server: TestServer, client: TestServer.Client, owner: TestUser, outside: SimulatedOutbound) {
        self.server = server
        self.client = client
        self.owner = owner
        self.outside = outside
    }

    var uri: String { "/v1/organizations/\(organization)" }

    // MARK: Requests, by the owner unless another user is given

    func get(_ uri: String, as user: TestUser? = nil) async throws -> APIResponse {
        try await client.send(.get, uri, as: user ?? owner)
    }

    @discardableResult func put(_ part: String, _ body: String, as user: TestUser? = nil) async throws -> APIResponse {
        try await client.send(.put, uri + part, as: user ?? owner, body: body)
    }

    func post(_ uri: String, _ body: String, as user: TestUser? = nil) async throws -> APIResponse {
        try await client.postOnce(uri, body, as: user ?? owner)
    }

    @discardableResult func create(_ uri: String, _ body: String, as user: TestUser? = nil) async throws -> String {
        let answer = try await post(uri, body, as: user)
        return try require(answer.json["id"].string, "\(uri): \(answer.text)")
    }

    @discardableResult func give(_ amount: Int, as donor: TestUser, anonymous: Bool = false) async throws -> String {
        let topUp = #"{"amount": \#(amount), "currency": "USD", "source": "tok_ok"}"#
        try await create("/v1/wallet/top-ups", topUp, as: donor)
        let gift = """
            {"allocations": [{"eventId": "\(event)", "amount": \(amount)}], "currency": "USD", \
            "source": {"type": "wallet"}, "anonymous": \(anonymous)}
            """
        return try await create("/v1/donations", gift, as: donor)
    }

    // MARK: Time and mail

    func advance(to time: String) async throws {
        let instant = try require(Instant(rfc3339: time))
        try await runJobs(after: instant.duration(since: server.backend.estimatedNow.instant))
    }

    var sentMails: [MailPart] { outside.mails.map { MailPart($0.message) } }

    /// Returns every mail of a notice as undeliverable.
    func bounce(_ notice: String) async throws {
        try await runJobs()
        for mail in outside.mails.map({ String(decoding: $0.message, as: UTF8.self) })
        where mail.contains("Gala-Notice: \(notice)") {
            let report = [
                "Content-Type: multipart/report; boundary=report", "", "--report",
                "Content-Type: message/delivery-status", "", "Action: failed", "Status: 5.1.1", "", "--report",
                "Content-Type: message/rfc822", "", mail, "--report--",
            ]
            try require(
                try await server.platform.notifications.bounces.take(mail: Array(report.joined(separator: "\r\n").utf8))
            )
        }
    }

    func sentMails(after count: Int) -> [(recipient: String, content: MailPart)] {
        outside.mails.dropFirst(count).map { ($0.recipient, MailPart($0.message)) }
    }

    var webhookRequests: Int { outside.postCount }

    /// Runs the jobs, and returns the mails of one template.
    func mails(_ notice: String, to name: String) async throws -> [MailPart] {
        try await runJobs()
        return outside.mails.filter { $0.recipient == "\(name)@example.org" }.map { MailPart($0.message) }
            .filter { $0.value("Gala-Notice") == notice }
    }

    /// Runs the jobs, and returns the titles and texts of a user's notifications of one kind, newest first.
    func notifications(_ kind: String, of user: TestUser) async throws -> [String] {
        try await runJobs()
        let items = try await get("/v1/notifications", as: user).json["items"].array ?? []
        return items.filter { $0["kind"].string == kind }.map {
            "\($0["title"].string ?? "")\n\($0["text"].string ?? "")"
        }
    }
}

extension MailPart {
    var firstText: String { leaves.first?.text ?? "" }

    var attachedFiles: [MailPart] { parts.filter(\.isAttachment) }

    var isPDF: Bool { mediaType == "application/pdf" && content.starts(with: "%PDF-".utf8) }
}
