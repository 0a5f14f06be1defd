import Domain
import HTTPTypes
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct AdminPageTests {
    @Test func theMenusLeadToEachPage() async throws {
        try await SiteScene.run { site async throws in
            let admin = try await site.browser("admin", "secret")
            let start = try await admin.open("/console").html
            for (section, page) in [
                ("payouts", "ledger"), ("moderation/users", "deliveries"), ("settings", "mail-test"),
                ("settings", "checks"), ("cluster", "jobs"),
            ] {
                expectContains(start, #"href="/console/\#(section)""#)
                expect(try await admin.open("/console/" + section).html.contains(#"href="/console/\#(page)""#))
            }
        }
    }

    @Test func anAdminNamesAndRemovesAnother() async throws {
        try await SiteScene.run { site async throws in
            let admin = try await site.browser("admin", "secret")
            let page = try await admin.open("/console/moderation/users?q=dora")
            expect(
                try await admin.open("/console/moderation/users?q=dora%40example.org").text.contains("There is no user")
            )
            try await expectEqual(admin.send(page.form(), ["step": "make-admin"]).status, 422)
            let grant = ["step": "make-admin", "sure": "on"]
            expect(try await admin.send(page.form(), grant).text.contains("This user is an admin."))
            let roles = try await site.client.send(.get, "/v1/users/\(site.dora.id)").json["roles"].array
            expectEqual(roles?.compactMap(\.string), ["donor", "admin"])

            let dora = try await site.browser(site.dora)
            _ = try await admin.send(page.form(), grant)
            expect(try await dora.open("/console/moderation/users").html.contains(page.address))
            try await expectEqual(dora.send(dora.open(page.address).form(), ["step": "remove-admin"]).status, 409)
            expect(try await admin.send(page.form(), ["step": "remove-admin"]).text.contains("Make an admin"))
            expect(try await !dora.open("/console").text.contains("Waiting for you"))
        }
    }

    @Test func anAdminRemovesALostSecondFactor() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = Browser(client.client)
            let admin = Browser(client.client)
            try await ada.signUp("ada")
            let setup = try await ada.send(ada.open("/me/second-factor").form(), ["password": "password of ada"])
            let secret = String(try require(setup.html.firstMatch(of: #/secret=([A-Z2-7]{32})/#)).1)
            _ = try await ada.send(setup.form(), ["code": site.server.code(secret)])

            _ = try await admin.send(admin.open("/sign-in").form(), ["username": "admin", "password": "secret"])
            let form = try await admin.open("/console/moderation/users?q=ada").form()
            let unconfirmed = try await admin.send(form, ["step": "remove-second-factor"])
            expectEqual(unconfirmed.status, 422)
            expectContains(unconfirmed.text, "Remove the second factor")
            let removed = try await admin.send(form, ["step": "remove-second-factor", "sure": "on"])
            expectContains(removed.text, "They have no second factor.")
            let gate = try await ada.open("/me")
            expectPrefix(gate.address, "/sign-in")
            expect(try await client.login("ada", "password of ada").json["accessToken"].string != nil)
        }
    }

    @Test func aGuestsReceiptIsFoundByAddressAndResentOnce() async throws {
        try await GuestScene.run { scene in
            _ = try await scene.make("/v1/donations", scene.gift(), scene.visit())
            let before = try await scene.mails().count
            let admin = try await Browser(scene.client.client, username: "admin", password: "secret")
            let page = try await admin.open("/console/deliveries?q=Vera%40example.org")
            expectContains(page.text, "Gift receipt Email")
            for _ in 0..<2 { expect(try await admin.send(page.form()).text.contains("will be sent again")) }
            try await expectEqual(scene.mails().count, before + 1)
            expect(try await admin.open(page.address + "&status=failed").text.contains("No messages were found"))
            try await expectEqual(admin.send(page.form(), ["delivery": "x"]).status, 404)
        }
    }

    @Test func theLogDoesNotIdentifyAnAnonymousDonor() async throws {
        try await SiteScene.run { site async throws in
            try await expectEqual(site.give(more: #", "anonymous": true"#).status, 201)
            try await site.runJobs()
            let admin = try await site.browser("admin", "secret")
            let all = try await admin.open("/console/deliveries")
            expectContains(all.text, "Gift receipt")
            expectNotContains(all.text, "dora")
            expectNotContains(all.html, site.dora.id)
            for recipient in ["dora", "dora%40example.org"] {
                let text = try await admin.open("/console/deliveries?q=" + recipient).text
                expectContains(text, "Send again")
                expectNotContains(text, "Gift receipt")
            }
        }
    }

    @Test func aRefusalDoesNotIdentifyAnAnonymousDonor() async throws {
        let outside = RecordingTransport()
        try await SiteScene.run(outside: outside) { site async throws in
            try await site.runJobs()
            outside.mailResult.withLockedValue { $0 = .refusedForNow(reason: "554 <dora@example.org>: Relay denied") }
            try await expectEqual(site.give(more: #", "anonymous": true"#).status, 201)
            try await site.runJobs()
            let admin = try await site.browser("admin", "secret")
            var texts = [try await admin.open("/console/deliveries").text]
            for path in ["/v1/deliveries", "/v1/jobs?status=waiting&kind=mail", "/v1/cluster/checks"] {
                texts.append(try await site.client.send(.get, path).text)
            }
            for text in texts { expect(text.contains("554 [hidden] Relay denied") && !text.contains("dora@")) }
        }
    }

    @Test func aTestEmailShowsTheServersReply() async throws {
        let outside = RecordingTransport()
        try await SiteScene.run(outside: outside) { site async throws in
            let admin = try await site.browser("admin", "secret")
            let form = try await admin.open("/console/mail-test").form()
            let typed = ["address": "tim@example.org"]
            try await expectEqual(admin.send(form, ["address": "tim"]).status, 422)
            expect(try await admin.send(form, typed).text.contains("accepted the email"))
            expectEqual(outside.accepted.withLockedValue { $0.map(\.recipient) }, ["tim@example.org"])
            outside.mailResult.withLockedValue { $0 = .refusedForNow(reason: "554 <tim> Relay denied") }
            expect(try await admin.send(form, typed).text.contains("The email was not sent. 554 <tim> Relay denied"))
        }
    }

    @Test func theLedgerShowsFeesAsTheAPIDoes() async throws {
        try await SiteScene.run { site async throws in
            try await site.runJobs()
            let balances = try await site.client.send(.get, "/v1/ledger/balances").json["items"].array ?? []
            let fee = -(try require(balances.first { $0["account"].string == "gateway-fees" }?["amount"].int))
            let amount = "$\(fee / 100).\(fee / 10 % 10)\(fee % 10)"
            let admin = try await site.browser("admin", "secret")
            expect(try await admin.open("/console/ledger").text.contains("causes and events. " + amount))
            expect(try await admin.open("/console/ledger/gateway-fees").text.contains(" " + amount))
            let clearing = try await admin.open("/console/ledger/gateway-clearing").text
            expectContains(clearing, " $90.00")
            expectContains(clearing, "−" + amount)
            expectNotContains(clearing, "dora")
            expect(try await admin.open("/console/ledger/commission").text.contains("There are no transfers."))
            try await expectEqual(admin.open("/console/ledger/wallets").status, 404)
        }
    }
}
