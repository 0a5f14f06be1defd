import Domain
import DomainHarness
import Foundation
import HTTPTypes
import MailParsing
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// The zone, the period and the warnings of a result, wherever it is shown.
@Suite struct ReportResultTests {
    @Test func aWarningAccompaniesTheResultButKeepsTheCSVColumns() async throws {
        try await CharityScene.run { scene in
            try await scene.give(1_250, as: scene.owner)
            let text = "select amount from gifts where source != 'cash'"
            let query = #""query": "\#(text)""#
            let advice = "It is one of wallet, card."
            let direct = try await scene.post("/v1/queries", scene.owned(query)).json
            expectEqual(direct["warnings"].array?.map { $0["code"].string }, ["impossible-value"])
            let saved = try await scene.post("/v1/report-definitions", scene.owned(#""name": "Cash", \#(query)"#))
            expectEqual(saved.json["warnings"], direct["warnings"])

            let json = try await scene.report(query, "json")
            try await expectEqual(scene.get("/v1/reports/\(json)").json["warnings"], direct["warnings"])
            try await expectEqual(scene.file(json).json["warnings"], direct["warnings"])
            let csv = "\u{FEFF}amount\r\n12.50\r\n"
            try await expectEqual(scene.file(scene.report(query, "csv")).bytes, Array(csv.utf8))
            expectContains(try await scene.printedText(scene.report(query, "pdf")), advice)
            try await expectEqual(scene.mails("report-ready", to: "amelie").first?.firstText.contains(advice), true)

            let browser = try await scene.browser(scene.owner)
            expectContains(try await browser.open("/reports/\(json)").text, advice)
            let editor = try await browser.open("/reports/of/\(scene.organization)/queries/new").form()
            expectContains(try await browser.send(editor, ["query": text, "step": "preview"]).text, advice)
        }
    }

    @Test func aPeriodThatTheQueryIgnoresIsNotClaimed() async throws {
        try await CharityScene.run { scene in
            let members =
                #""query": "select at, currency, amount from gifts", "format": "pdf", "period": "quarter", "#
                + #""start": "2025-07-01T08:00""#
            let schedule = try await scene.create("/v1/report-schedules", scene.owned(members))
            let page = try await scene.browser(scene.owner).open("/report-schedules/\(schedule)").text
            expectContains(page, "The last whole quarter")
            expectContains(page, "The query ignores the chosen period")
            try await scene.advance(to: "2025-07-01T09:00:00Z")
            let report = try require(
                try await scene.get("/v1/reports?scheduleId=\(schedule)").json["items"].array?.first
            )
            expectEqual(report["warnings"].array?.map { $0["code"].string }, ["period-ignored"])
            let text = try await scene.printedText(report["id"].string ?? "")
            expectContains(text, "Period: All time")
            expectContains(text, "The query ignores the chosen period")
        }
    }

    @Test func theZoneDefaultsToTheProfiles() async throws {
        try await CharityScene.run { scene in
            let zone = "Pacific/Honolulu"
            try await scene.put("/profile", #"{"timeZone": "\#(zone)"}"#)
            try await scene.advance(to: "2025-06-28T08:28:00Z")
            try await scene.give(100, as: scene.owner)
            let query = #""query": "select day(at) from gifts""#
            expectContains(try await scene.post("/v1/queries", scene.owned(query)).text, "2025-06-27")
            let inUTC = scene.owned(query + #", "timeZone": "UTC""#)
            expectContains(try await scene.post("/v1/queries", inUTC).text, "2025-06-28")
            expectContains(try await scene.file(scene.report(query, "csv")).text, "2025-06-27")
            let daily = query + #", "format": "csv", "period": "end-of-day", "start": "2026-01-01T22:00""#
            try await expectEqual(scene.post("/v1/report-schedules", scene.owned(daily)).json["timeZone"].string, zone)

            let browser = try await scene.browser(scene.owner)
            let base = "/reports/of/\(scene.organization)"
            for path in ["", "/queries/new", "/schedules/new"] {
                try await expectEqual(browser.open(base + path).form().fields["timeZone"], zone)
            }
            let made = try await browser.send(browser.open(base).form(), ["period": "lastQuarter", "timeZone": ""])
            expectContains(made.text, "2025-01-01 to 2025-03-31")
            expectContains(made.text, zone)
        }
    }

    @Test func schedulePagesDoNotNameAnInvitedMember() async throws {
        try await CharityScene.run { scene in
            let bob = try await scene.client.user("bob")
            try await scene.put("/members/\(bob.id)", #"{"role": "member"}"#)
            let members = #""report": "sales", "format": "csv", "period": "day", "start": "2026-01-01T08:00", "#
            let id = try await scene.create(
                "/v1/report-schedules",
                scene.owned(members + #""recipients": ["\#(bob.id)"]"#)
            )
            let browser = try await scene.browser(scene.owner)
            for path in ["", "/edit"] {
                let text = try await browser.open("/report-schedules/\(id)" + path).text
                expectContains(text, "Invited user (ID ending in \(bob.id.suffix(4)))")
                expectNotContains(text, "Name of bob")
            }
        }
    }

    @Test func theFileIsAttachedToMailForAConfirmedAddress() async throws {
        try await CharityScene.run { scene in
            try await scene.give(1_250, as: scene.owner)
            let query = #""report": "donations""#
            _ = try await scene.report(query, "csv")
            let first = try require(try await scene.mails("report-ready", to: "amelie").last)
            expectEmpty(first.attachedFiles)
            expectContains(first.firstText, "Confirm your email address")

            let owner = try require(UserID(scene.owner.id))
            try await Accounts(scene.server.platform.services, secrets: SimulatedOutbound(seed: 2))
                .confirm(FoldedAddress("amelie@example.org"), of: owner)
            let id = try await scene.report(query, "csv")
            let file = try require(try await scene.mails("report-ready", to: "amelie").last?.attachedFiles.first)
            try await expectEqual(Array(scene.file(id).bytes), file.content)
            expectEqual(file.value("Content-Disposition")?.contains("donations-\(id).csv"), true)
        }
    }

    @Test func aLargeFileIsOnlyLinked() async throws {
        try await CharityScene.run { scene in
            let owner = try require(UserID(scene.owner.id))
            try await Accounts(scene.server.platform.services, secrets: SimulatedOutbound(seed: 2))
                .confirm(FoldedAddress("amelie@example.org"), of: owner)
            try await scene.create("/v1/wallet/top-ups", #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#)
            let message = String(repeating: "𝄞", count: 500)
            let gift = """
                {"allocations": [{"eventId": "\(scene.event)", "amount": 100}], "currency": "USD", \
                "source": {"type": "wallet"}, "message": "\(message)"}
                """
            let items = (1...100).map { "message as m\($0)" }
            for _ in 0...ReportLimits.mailedBytes / (items.count * message.utf8.count) {
                try await scene.create("/v1/donations", gift)
            }
            let id = try await scene.report(#""query": "select \#(items.joined(separator: ", ")) from gifts""#, "csv")
            let mail = try require(try await scene.mails("report-ready", to: "amelie").last)
            expectEmpty(mail.attachedFiles)
            expectContains(mail.firstText, "too large to attach")
            expectContains(mail.firstText, "/reports/\(id)")
        }
    }
}

extension CharityScene {
    fileprivate func owned(_ members: String) -> String { #"{"organizationId": "\#(organization)", \#(members)}"# }

    /// Returns the id of a finished report.
    fileprivate func report(_ source: String, _ format: String) async throws -> String {
        let id = try await create("/v1/reports", owned(#"\#(source), "format": "\#(format)""#))
        try await runJobs()
        return id
    }

    fileprivate func file(_ report: String) async throws -> APIResponse { try await get("/v1/reports/\(report)/file") }

    fileprivate func printedText(_ report: String) async throws -> String {
        try await StatementScene.text(ofPDF: Data(file(report).bytes))
    }
}
