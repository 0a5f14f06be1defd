import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct SettingsPageTests {
    @Test func anAdminChangesASettingAndGoesBack() async throws {
        let server = try await TestServer()
        let settings = server.platform.configuration.settings
        try await server.browse { browser async throws in
            _ = try await browser.send(browser.open("/sign-in").form(), ["username": "admin", "password": "secret"])
            let list = try await browser.open("/console/settings")
            for setting in settings.all { expectContains(list.html, "href=\"/console/settings/\(setting.name)\"") }
            let form = try await browser.open("/console/settings/tickets.holdSeconds").form()
            let wrong = try await browser.send(form, ["value": "soon"])
            expectEqual(wrong.status, 422)
            expectContains(wrong.text, "from 1 to 86400")
            let saved = try await browser.send(form, ["value": " 90 ", "comment": "<b>Rush</b>"])
            expectContains(saved.text, "Saved.")
            expectEqual(settings[.ticketHoldSeconds], 90)
            try await expectEqual(browser.send(form, ["value": "90"]).status, 200)
            expectEqual(settings.version, 1)
            let stale = try await browser.send(form, ["value": "30"])
            expectEqual(stale.status, 409)
            expectContains(stale.text, "It now says: 90")
            _ = try await browser.send(stale.form(), ["step": "remove"])
            expectEqual(settings[.ticketHoldSeconds], 600)
            let history = try await browser.open("/console/settings/history")
            expectContains(history.html, "&lt;b&gt;Rush")
            expectContains(history.html, "/console/settings/history/1")
            let question = try await browser.open("/console/settings/history/1")
            expectContains(question.text, "from not stored to 90")
            expectEqual(settings.version, 2)
            for _ in 0..<2 { expect(try await browser.send(question.form()).text.contains("The values are restored")) }
            expectEqual(settings[.ticketHoldSeconds], 90)
            expectEqual(settings.version, 3)
            try await expectEqual(browser.open("/console/settings/history/4").status, 404)
        }
    }

    @Test func everySettingsFormCanBeSentAsItIs() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            _ = try await browser.send(browser.open("/sign-in").form(), ["username": "admin", "password": "secret"])
            for setting in server.platform.configuration.settings.all {
                let saved = try await browser.send(browser.open("/console/settings/\(setting.name)").form())
                expectContains(saved.text, "Saved.", "\(setting.name): \(saved.text)")
            }
        }
    }

    @Test func usersHaveNoAccess() async throws {
        try await TestServer().browse { browser async throws in
            try await browser.signUp("ada")
            for path in ["", "/log.level", "/history", "/history/0"] {
                try await expectEqual(browser.open("/console/settings" + path).status, 403)
            }
        }
    }
}
