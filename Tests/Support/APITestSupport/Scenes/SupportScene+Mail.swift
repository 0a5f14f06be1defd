import Domain
import DomainHarness
import HTTPTypes
import MailParsing
import TestAssertions
import Testing

@testable import API
@testable import APIOffice
@testable import APIRequestHandling
@testable import APISiteServices

extension SupportScene {
    static let ada = "ada@example.com"
    static let held = "/v1/support/held"

    var settings: ClusterSettings { server.platform.registry[ClusterSettings.self] }
    var ownAddress: String { server.platform.registry[NotificationSettings.self].sender.address }

    @discardableResult
    func receive(_ mail: String) async throws -> APIResponse {
        // Signed ahead of time, because a loaded machine may take minutes to get to the request.
        let signature = BodySignature.value(
            for: Array(mail.utf8),
            secret: TestServer.inboundSecret,
            at: WallClock.now() / 1_000 + 290
        )
        let headers: HTTPFields = [.authorization: "", .contentType: "message/rfc822", .galaSignature: signature]
        return try await client.send(.post, "/v1/inbound", headers, body: mail)
    }

    /// Returns the path of the case that got the mail.
    @discardableResult
    func mail(
        _ text: String,
        from: String = ada,
        _ header: String = "Message-ID: <first@example.com>"
    ) async throws -> String {
        let response = try await receive("From: \(from)\n\(header)\nSubject: Help\n\n\(text)")
        return Self.cases + "/" + (try require(response.json["caseId"].string, "\(response.text)"))
    }

    func lastMail(to address: String) async throws -> ParsedMail {
        try await runJobs()
        return ParsedMail(try require(outside.mails.last { $0.recipient == address }).message)
    }

    /// Returns the last mail to an address, as its mail server would.
    func bounce(_ address: String, status: String = "5.1.1") async throws {
        try await runJobs()
        try await receive(
            """
            From: MAILER-DAEMON@example.com
            Content-Type: multipart/report; boundary=report

            --report
            Content-Type: message/delivery-status

            Action: failed
            Status: \(status)

            --report
            Content-Type: message/rfc822

            \(mails(to: address).last ?? "")
            --report--
            """
        )
        try await runJobs()
    }

    func lastMessage(_ path: String, as user: TestUser? = nil) async throws -> ReadJSON {
        try require(try await get(path + "/messages", as: user ?? gil).json["items"].array?.last)
    }

    func confirmAddress(of user: TestUser) async throws {
        let text = try await lastMail(to: user.username + "@example.org").text
        let token = try require(text.firstMatch(of: /(?:token|code)=(\S+)/)).1
        try await expectComparison(
            post("/v1/users/me/email/confirm", as: user, #"{"token": "\#(token)"}"#).status,
            <,
            300
        )
    }

    static func page(_ path: String) -> String { String(path.dropFirst("/v1".count)) }
}
