import Domain
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct ReportPageTests {
    /// Signs in an organizer with one gift, and passes the address of their reports.
    private static func organize(
        _ script: @Sendable (Browser, _ reports: String, TestServer.Client, TestServer) async throws -> Void
    ) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let fay = try await client.user("fay")
            let browser = Browser(client.client)
            try await client.giveToOwnEvent(fay)
            _ = try await browser.send(browser.open("/sign-in").form(), ["username": "fay", "password": fay.password])
            let reports = "/reports/of/\(fay.id)"
            let home = "/organizations/\(fay.id)"
            try await browser.expectLinks(along: ["/organize", home, home + "/books", reports])
            try await script(browser, reports, client, server)
        }
    }

    @Test func aDefaultReportIsDownloadedForAPeriod() async throws {
        try await Self.organize { browser, reports, client, _ in
            let form = try await browser.open(reports).form()
            let wrong = try await browser.send(form, ["from": "2025-06-30", "to": "2025-06-01", "timeZone": "Mars"])
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "The last day is before the first day.")
            expectContains(wrong.text, "Please enter a name such as Europe/Berlin.")

            let typed = ["period": "thisMonth", "timeZone": "europe/berlin"]
            let waiting = try await browser.send(form, typed)
            expectContains(waiting.text, "Waiting")
            expectContains(waiting.text, "2025-06-01 to 2025-06-30")
            try await expectEqual(browser.send(form, typed).address, waiting.address)
            try await expectEqual(browser.open(waiting.address + "/file").address, waiting.address)
            try await client.runReportJobs()
            let ready = try await browser.open(waiting.address)
            expectContains(ready.text, "Download CSV")
            expectContains(ready.text, "Rows 1")
            expect(try await browser.open(ready.address + "/file").html.contains("Well,USD,12.50"))

            let stranger = Browser(client.client)
            try await stranger.signUp("sam")
            try await expectEqual(stranger.open(ready.address + "/file").status, 404)
            for path in ["", "/queries", "/queries/new", "/schedules", "/schedules/new"] {
                try await expectEqual(stranger.open(reports + path).status, 403, "\(path)")
            }
            expect(try await browser.send(ready.form()).text.contains("There are none yet."))
        }
    }

    @Test func anOwnerConfirmsTheScheduleOfAFormerManager() async throws {
        try await SupportScene.run { scene in
            let owner = scene.jo
            let author = scene.gil
            let manager = scene.hana
            let club = try require(
                try await scene.post("/v1/organizations", as: owner, #"{"name": "Club"}"#).json["id"].string
            )
            let members = "/v1/organizations/\(club)/members/"
            for user in [author, manager] {
                _ = try await scene.client.send(.put, members + user.id, as: owner, body: #"{"role": "manager"}"#)
            }
            let authors = try await scene.browser(author)
            let editor = try await authors.open("/reports/of/\(club)/schedules/new").form()
            let page = try await authors.send(editor, ["timeZone": "UTC", "to-\(owner.id)": "yes"]).address
            try await expectComparison(scene.client.send(.delete, members + author.id, as: owner).status, <, 300)
            try await scene.lastMail(to: "joe@example.org").text.expect(has: "/reports/of/\(club)/schedules")

            for (user, result) in [(manager, "Ask an owner to confirm"), (owner, "Active Every month")] {
                let browser = try await scene.browser(user)
                let paused = try await browser.open(page)
                paused.text.expect(has: "Paused", "Confirm the recipients and resume")
                try await browser.send(paused.form(page + "?confirm"), ["step": "resume"]).text.expect(has: result)
            }
        }
    }

    @Test func aQueryIsCorrectedPreviewedSavedAndScheduled() async throws {
        try await Self.organize { browser, reports, client, server in
            let form = try await browser.open(reports + "/queries/new").form()
            expect(try await browser.send(form, ["step": "preview"]).text.contains("2025-06 USD 1 12.50"))
            let wrong = try await browser.send(
                form,
                ["query": "\r\nselect id,\r\n  mesage from gifts", "step": "save"]
            )
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "Line 2, column 3:")
            expectContains(wrong.html, "<mark>mesage</mark>")
            expectContains(wrong.text, "Name : Please fill this in.")
            let query = "select message from gifts where at >= :from and at < :to"
            let preview = try await browser.send(form, ["query": query, "step": "preview"])
            expectContains(preview.html, "&lt;b&gt;Grüße")
            expectNotContains(preview.html, "<b>Grüße")

            let editor = try await browser.send(preview.form(), ["name": "Messages", "step": "schedule"])
            editor.text.expect(has: "Cash and cheques are dated at the start of their day", lacks: "Outlook")
            let past = try await browser.send(editor.form(), ["start": "2020-01-01T08:00", "repeat": "once"])
            expectEqual(past.status, 422)
            expectContains(past.text, "This time has passed")
            let made = try await browser.send(editor.form(), ["timeZone": "Europe/Berlin"])
            expectContains(made.text, "Active Every month")
            expectContains(made.text, "Tuesday 1 July, 8 am")
            expectContains(made.text, "Recipients: Name of fay")

            let edited = try await browser.send(browser.open(made.address + "/edit").form(), ["format": "json"])
            expectContains(edited.text, "Format JSON")
            expectContains(edited.text, "Tuesday 1 July, 8 am")
            let paused = try await browser.send(edited.form(), ["step": "pause"])
            expectContains(paused.text, "Paused Every month")
            _ = try await browser.send(paused.form(), ["step": "resume"])
            server.backend.advance(by: .seconds(16 * 86_400))
            try await client.runReportJobs()
            expect(
                try await browser.open(made.address).text.contains("2025-06-01 to 2025-06-30, JSON, scheduled Ready")
            )

            let saved = try await browser.open("/report-definitions/" + (try editor.form().fields["report"] ?? ""))
                .form()
            let renamed = try await browser.send(saved, ["name": "Greetings", "step": "save"])
            expectContains(renamed.text, "The query is saved.")
            let stale = try await browser.send(saved, ["name": "Words", "step": "save"])
            expectEqual(stale.status, 409)
            expectContains(stale.text, "It now says: Greetings")
            try await expectEqual(browser.send(stale.form(), ["step": "save"]).status, 200)
            try await expectEqual(browser.send(saved, ["step": "delete"]).status, 409)
            try await expectEqual(browser.send(made.form(), ["step": "delete"]).address, reports + "/schedules")
            expect(try await browser.send(saved, ["step": "delete"]).text.contains("New query There are none yet."))
        }
    }
}
