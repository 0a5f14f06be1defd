import Domain
import DomainHarness
import Foundation
import HTTPTypes
import MailParsing
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices

/// A document in an organization's register of receipts.
struct RegisterRow: Equatable {
    let number: String
    let status: String
    let total: Int?
}

extension CharityScene {
    static let grace = #"{"name": "Grace Hopper", "email": "grace@example.org", "address": "2 Hill\nBath"}"#
    static let taxDetails = """
        , "taxReceipt": {"firstName": "Berta M", "lastName": "Benz", "street": "3 Ring", "town": "Ulm", \
        "postalCode": "89073"}
        """

    /// Runs a script for an approved organization with a profile.
    static func runWithRegister(
        sandbox: SandboxWorld = SandboxWorld(),
        _ script: @Sendable (CharityScene) async throws -> Void
    ) async throws {
        try await run(sandbox: sandbox) { scene in
            try await scene.put("/profile", profile)
            try await requireComparison(scene.client.send(.post, scene.uri + "/approve").status, <, 300)
            try await script(scene)
            try await expectEqual(scene.client.send(.get, "/v1/jobs?status=dead").json["items"].array, [])
        }
    }

    /// - Parameter signed: Whether to upload a signature if the country needs one.
    func choose(country: String, signed: Bool = true) async throws {
        let settings = """
            {"country": "\(country)", "signatory": "Amelie Roy, treasurer", "placeOfIssue": "Halifax", \
            "purpose": "Housing", "category": "Public interest", "taxOffice": "Ulm-Mitte", \
            "exemptionNotice": "3 May 2024, for 2023", "legalText": "Our own words."}
            """
        try await requireComparison(put("/receipt-settings", settings).status, ==, 200)
        if signed, ["CA", "FR"].contains(country) { try await sign() }
    }

    func sign() async throws {
        let headers: HTTPFields = [.authorization: owner.authorization]
        let response = try await client.send(.put, uri + "/receipt-signature", headers, body: SamplePicture.png)
        try requireComparison(response.status, ==, 204, "\(response.text)")
    }

    @discardableResult
    func recordCheque(
        _ amount: Int,
        from donor: String = grace,
        mailed: Bool = false
    ) async throws -> (gift: String, donor: String) {
        let body = """
            {"eventId": "\(event)", "amount": \(amount), "date": "2025-03-01", "method": "cheque", "donor": \(donor), \
            "sendReceipt": \(mailed)}
            """
        let made = try await post(uri + "/offline-gifts", body).json
        return (try require(made["id"].string), try require(made["contactId"].string))
    }

    func cardGift(_ amount: Int, _ more: String = "") -> String {
        """
        {"allocations": [{"eventId": "\(event)", "amount": \(amount)}], "currency": "USD", \
        "source": {"type": "card", "token": "tok_ok"}\(more)}
        """
    }

    func refund(_ amount: Int, ofDonation id: String) async throws {
        try await create(
            "/v1/donations/\(id)/refunds",
            #"{"allocations": [{"eventId": "\#(event)", "amount": \#(amount)}]}"#
        )
    }

    func edit(_ uri: String, _ body: String) async throws {
        let answer = try await client.send(.patch, uri, as: owner, ifMatch: get(uri).headers[.eTag], body: body)
        try requireComparison(answer.status, ==, 200, "\(answer.text)")
    }

    /// Runs the jobs, and returns the documents of a kind, lowest number first.
    func register(_ kind: String? = nil) async throws -> [RegisterRow] {
        try await runJobs()
        let items = try require(try await get(uri + "/receipts").json["items"].array)
        return items.reversed().filter { kind == nil || $0["kind"].string == kind }.map {
            RegisterRow(
                number: $0["number"].string ?? "",
                status: $0["status"].string ?? "",
                total: $0["totals"].array?.first?["amount"].int
            )
        }
    }

    /// Mails the statements of 2025, and returns the count that staff see.
    @discardableResult func mailStatements() async throws -> Int? {
        try await requireComparison(post(uri + "/statement-mailings", #"{"year": 2025}"#).status, ==, 202)
        for _ in 0..<2 { try await runJobs(after: .seconds(2)) }
        return try await get(uri + "/statement-mailings").json["items"].array?.first?["sent"].int.map { Int($0) }
    }

    /// Returns the text of each file that is attached to the mails of one template.
    func attachedTexts(_ notice: String, to name: String) async throws -> [String] {
        try await mails(notice, to: name).flatMap(\.attachedFiles).map {
            try StatementScene.text(ofPDF: Data($0.content))
        }
    }
}

extension APIResponse {
    var pdfText: String {
        get throws {
            try requireComparison(status, ==, 200, "\(text)")
            return try StatementScene.text(ofPDF: Data(bytes))
        }
    }
}

extension String {
    func expect(has present: String..., lacks absent: String..., sourceLocation: SourceLocation = #_sourceLocation) {
        for text in present { TestAssertions.expect(contains(text), "\(self)", sourceLocation: sourceLocation) }
        for text in absent { TestAssertions.expect(!contains(text), "\(self)", sourceLocation: sourceLocation) }
    }
}
