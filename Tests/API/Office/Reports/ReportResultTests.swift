import Domain
import DomainHarness
import Foundation
import HTTPTypes
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

/// The zone, the period and the warnings of a result, wherever it is shown.
@Suite struct ReportResultTests {
    @Test func aWarningAccompaniesTheResultButKeepsTheCSVColumns() async throws {
        try await CharityWorld.run { world in
            try await world.give(1_250, as: world.owner)
            let text = "select amount from gifts where source != 'cash'"
            let query = #""query": "\#(text)""#
            let advice = "It is one of wallet, card."
            let direct = try await world.post("/v1/queries", world.owned(query)).json
            expectEqual(direct["warnings"].array?.map { $0["code"].string }, ["impossible-value"])
            let saved = try await world.post("/v1/report-definitions", world.owned(#""name": "Cash", \#(query)"#))
            expectEqual(saved.json["warnings"], direct["warnings"])

            let json = try await world.report(query, "json")
            try await expectEqual(world.get("/v1/reports/\(json)").json["warnings"], direct["warnings"])
            try await expectEqual(world.file(json).json["warnings"], direct["warnings"])
            let csv = "\u{FEFF}amount\r\n12.50\r\n"
            try await expectEqual(world.file(world.report(query, "csv")).bytes, Array(csv.utf8))
            expectContains(try await world.printedText(world.report(query, "pdf")), advice)
            try await expectEqual(world.mails("report-ready", to: "amelie").first?.firstText.contains(advice), true)

            let browser = try await world.browser(world.owner)
            expectContains(try await browser.open("/reports/\(json)").text, advice)
            let editor = try await browser.open("/reports/of/\(world.organization)/queries/new").form()
            expectContains(try await browser.send(editor, ["query": text, "step": "preview"]).text, advice)
        }
    }

    @Test func aPeriodThatTheQueryIgnoresIsNotClaimed() async throws {
        try await CharityWorld.run { world in
            let members =
                #""query": "select at, currency, amount from gifts", "format": "pdf", "period": "quarter", "#
                + #""start": "2025-07-01T08:00""#
            let schedule = try await world.create("/v1/report-schedules", world.owned(members))
            let page = try await world.browser(world.owner).open("/report-schedules/\(schedule)").text
            expectContains(page, "The last whole quarter")
            expectContains(page, "The query ignores the chosen period")
            try await world.advance(to: "2025-07-01T09:00:00Z")
            let report = try require(
                try await world.get("/v1/reports?scheduleId=\(schedule)").json["items"].array?.first
            )
            expectEqual(report["warnings"].array?.map { $0["code"].string }, ["period-ignored"])
            let text = try await world.printedText(report["id"].string ?? "")
            expectContains(text, "Period: All time")
            expectContains(text, "The query ignores the chosen period")
        }
    }

    @Test func theZoneDefaultsToTheProfiles() async throws {
        try await CharityWorld.run { world in
            let zone = "Pacific/Honolulu"
            try await world.put("/profile", #"{"timeZone": "\#(zone)"}"#)
            try await world.advance(to: "2025-06-28T08:28:00Z")
            try await world.give(100, as: world.owner)
            let query = #""query": "select day(at) from gifts""#
            expectContains(try await world.post("/v1/queries", world.owned(query)).text, "2025-06-27")
            let inUTC = world.owned(query + #", "timeZone": "UTC""#)
            expectContains(try await world.post("/v1/queries", inUTC).text, "2025-06-28")
            expectContains(try await world.file(world.report(query, "csv")).text, "2025-06-27")
            let daily = query + #", "format": "csv", "period": "end-of-day", "start": "2026-01-01T22:00""#
            try await expectEqual(world.post("/v1/report-schedules", world.owned(daily)).json["timeZone"].string, zone)

            let browser = try await world.browser(world.owner)
            let base = "/reports/of/\(world.organization)"
            for path in ["", "/queries/new", "/schedules/new"] {
                try await expectEqual(browser.open(base + path).form().fields["timeZone"], zone)
            }
            let made = try await browser.send(browser.open(base).form(), ["period": "lastQuarter", "timeZone": ""])
            expectContains(made.text, "2025-01-01 to 2025-03-31")
            expectContains(made.text, zone)
        }
    }

    @Test func schedulePagesDoNotNameAnInvitedMember() async throws {
        try await CharityWorld.run { world in
            let bob = try await world.client.user("bob")
            try await world.put("/members/\(bob.id)", #"{"role": "member"}"#)
            let members = #""report": "sales", "format": "csv", "period": "day", "start": "2026-01-01T08:00", "#
            let id = try await world.create(
                "/v1/report-schedules",
                world.owned(members + #""recipients": ["\#(bob.id)"]"#)
            )
            let browser = try await world.browser(world.owner)
            for path in ["", "/edit"] {
                let text = try await browser.open("/report-schedules/\(id)" + path).text
                expectContains(text, "Invited user (ID ending in \(bob.id.suffix(4)))")
                expectNotContains(text, "Name of bob")
            }
        }
    }

    @Test func theFileIsAttachedToMailForAConfirmedAddress() async throws {
        try await CharityWorld.run { world in
            try await world.give(1_250, as: world.owner)
            let query = #""report": "donations""#
            _ = try await world.report(query, "csv")
            let first = try require(try await world.mails("report-ready", to: "amelie").last)
            expectEmpty(first.attachedFiles)
            expectContains(first.firstText, "Confirm your email address")

            let owner = try require(UserID(world.owner.id))
            try await Accounts(world.server.platform.services, secrets: SimulatedOutbound(seed: 2))
                .confirm(FoldedAddress("amelie@example.org"), of: owner)
            let id = try await world.report(query, "csv")
            let file = try require(try await world.mails("report-ready", to: "amelie").last?.attachedFiles.first)
            let bytes = Data(base64Encoded: Data(file.body), options: .ignoreUnknownCharacters)
            try await expectEqual(Data(world.file(id).bytes), bytes)
            expectEqual(file.value("Content-Disposition")?.contains("donations-\(id).csv"), true)
        }
    }

    @Test func aLargeFileIsOnlyLinked() async throws {
        try await CharityWorld.run { world in
            let owner = try require(UserID(world.owner.id))
            try await Accounts(world.server.platform.services, secrets: SimulatedOutbound(seed: 2))
                .confirm(FoldedAddress("amelie@example.org"), of: owner)
            try await world.create("/v1/wallet/top-ups", #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#)
            let message = String(repeating: "𝄞", count: 500)
            let gift = """
                {"allocations": [{"eventId": "\(world.event)", "amount": 100}], "currency": "USD", \
                "source": {"type": "wallet"}, "message": "\(message)"}
                """
            let items = (1...100).map { "message as m\($0)" }
            for _ in 0...ReportLimits.mailedBytes / (items.count * message.utf8.count) {
                try await world.create("/v1/donations", gift)
            }
            let id = try await world.report(#""query": "select \#(items.joined(separator: ", ")) from gifts""#, "csv")
            let mail = try require(try await world.mails("report-ready", to: "amelie").last)
            expectEmpty(mail.attachedFiles)
            expectContains(mail.firstText, "too large to attach")
            expectContains(mail.firstText, "/reports/\(id)")
        }
    }
}

extension CharityWorld {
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
