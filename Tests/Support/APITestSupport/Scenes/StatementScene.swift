import Domain
import DomainHarness
import Foundation
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices

/// Olga's approved organization with the event Roofs, and Dora, who pays. It reads pages, files and mails as they do.
struct StatementScene {
    let site: SiteScene
    let payer: Browser
    let organizer: Browser
    let organization: String
    let event: String

    private var sandbox: SandboxWorld { site.sandbox }

    static func run(_ script: @Sendable (StatementScene) async throws -> Void) async throws {
        try await SiteScene.run { site in
            let organization = try await site.make("/v1/organizations", #"{"name": "River Homes"}"#, as: site.olga)
            let path = "/v1/organizations/\(organization)"
            let saved = try await site.client.send(.put, path + "/profile", as: site.olga, body: CharityScene.profile)
            let approval = try await site.admin(path + "/approve")
            try requireComparison(saved.status, <, 300, "\(saved.text)")
            try requireComparison(approval, <, 300, "\(saved.text)")
            let roofs = #"{"name": "Roofs", "currency": "USD", "organizationId": "\#(organization)"}"#
            let scene = StatementScene(
                site: site,
                payer: try await site.browser(site.dora),
                organizer: try await site.browser(site.olga),
                organization: organization,
                event: try await site.make("/v1/events", roofs, as: site.olga)
            )
            try await script(scene)
        }
    }

    // MARK: Acting

    func post(_ path: String, _ body: String = "{}", as user: TestUser) async throws {
        let response = try await site.post(path, body, as: user)
        try requireComparison(response.status, <, 300, "\(response.text)")
    }

    /// Applies the states that gifts and reservations reach in the same way, and runs the jobs.
    func reach(_ state: PaymentState) async throws {
        try await site.runJobs()
        if [.disputed, .disputeWon, .disputeLost].contains(state) {
            let charge = try require(sandbox.charges().first { $0.amount == 4_000 })
            let dispute = try require(sandbox.dispute(charge.id))
            try await site.server.platform.disputes.heard(ofDispute: dispute)
            if state == .disputeWon { sandbox.win(dispute: dispute) }
            if state == .disputeLost { sandbox.lose(dispute: dispute) }
            try await site.server.platform.disputes.heard(ofDispute: dispute)
        }
        if state == .cancelled || state == .freeAndCancelled {
            try await post("/v1/events/\(event)/cancel", as: site.olga)
        }
        try await settle()
    }

    /// Lets two minutes pass, in which the gateway reports its refunds and the jobs run.
    func settle() async throws {
        for _ in 0..<4 {
            site.server.advance(seconds: 30)
            let now = Int64(site.server.backend.estimatedNow.milliseconds)
            for callback in sandbox.with({ $0.dueEvents(at: now) }) {
                guard case .refund(let refund) = callback.object else { continue }
                try await site.server.platform.refunds.heard(ofRefund: refund.id)
            }
            try await site.runJobs()
        }
    }

    // MARK: Reading

    func books(_ account: (EventID) -> LedgerAccount) async throws -> BookedMoney {
        let snapshot = try await site.server.platform.services.database.snapshot()
        let id = try require(EventID(event))
        let dora = try require(UserID(site.dora.id))
        let homes = try await snapshot.homes(of: id).all
        return try await BookedMoney(of: account(id), in: homes, payer: dora, snapshot)
    }

    /// Requires success, because an error page has no wrong amounts either.
    private func open(_ address: String, in browser: Browser) async throws -> Browser.Window {
        let window = try await browser.open(address)
        try requireComparison(window.status, ==, 200, "\(address): \(window.text)")
        return window
    }

    func payerPage(_ address: String) async throws -> Browser.Window { try await open(address, in: payer) }

    func organizerPage(_ address: String) async throws -> Browser.Window { try await open(address, in: organizer) }

    /// Returns the rows of an organizer's CSV file by column name. No cell may contain a comma.
    func table(_ address: String) async throws -> [[String: String]] {
        let file = try await organizerPage(address).html
        let lines: [[String]] = file.components(separatedBy: "\r\n").filter { !$0.isEmpty }.map {
            $0.components(separatedBy: ",")
        }
        let header = try require(lines.first)
        return lines.dropFirst().map { Dictionary(uniqueKeysWithValues: zip(header, $0)) }
    }

    /// Returns the decoded mails of some kinds to the payer, oldest first.
    func mails(_ kinds: String...) -> [String] {
        mails(to: site.dora).filter { mail in kinds.contains { mail.contains("Gala-Notice: \($0)\r\n") } }
    }

    func mails(to user: TestUser) -> [String] {
        sent(to: user).map { String(decoding: $0.message, as: UTF8.self).replacing("=\r\n", with: "") }
    }

    private func sent(to user: TestUser) -> [OutgoingMail] {
        site.outside.accepted.withLockedValue { $0 }.filter { $0.recipient == "\(user.username)@example.org" }
    }

    /// Returns the texts of the PDFs that are attached to the payer's mails of one kind.
    func attachedPDFs(_ kind: String) throws -> [String] {
        var texts: [String] = []
        for mail in sent(to: site.dora).map({ MailPart($0.message) }) where mail.value("Gala-Notice") == kind {
            for file in mail.attachedFiles where file.isPDF {
                texts.append(try Self.text(ofPDF: Data(file.content)))
            }
        }
        return texts
    }

    /// Returns the text of a PDF that the payer downloads.
    func pdf(_ path: String) async throws -> String {
        let response = try await site.client.send(.get, path, as: site.dora)
        try requireComparison(response.status, ==, 200, "\(response.text)")
        return try Self.text(ofPDF: Data(response.bytes))
    }

    static func text(ofPDF pdf: Data) throws -> String {
        let file = FileManager.default.temporaryDirectory.appending(path: "statement-\(UUID()).pdf")
        try pdf.write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let process = Process()
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/pdftotext")
        process.arguments = ["-layout", file.path, "-"]
        process.standardOutput = output
        try process.run()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        return text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}
