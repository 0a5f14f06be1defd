import Domain
import HTTPTypes
import MailParsing
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct OrganizationProfileTests {
    @Test func aProfileIsStoredInItsCleanFormAndIsPublic() async throws {
        try await CharityScene.run { scene in
            try await expectEqual(scene.put("/profile", CharityScene.profile).status, 200)
            let profile = try await scene.client.send(.get, scene.uri + "/profile", [.authorization: ""]).json
            let members = ["path", "address", "contactEmail", "timeZone", "taxYearStart"].map { profile[$0].string }
            expectEqual(
                members,
                ["/o/river-homes", "1 Quay\nBristol", "help@river.example", "America/New_York", "01-01"]
            )

            try await scene.put("/profile", CharityScene.profile)
            let log = try await scene.get(scene.uri + "/activity").json["items"].array ?? []
            expectEqual(log.map { $0["action"].string }, ["profile-changed", "event-created"])

            for (member, value) in [
                ("timeZone", "Mars"), ("taxYearStart", "02-29"), ("slug", "2026"), ("contactEmail", "a"),
            ] {
                let refused = try await scene.put("/profile", #"{"\#(member)": "\#(value)"}"#)
                expectEqual(refused.json["errors"].array?.map { $0["pointer"].string }, ["/\(member)"])
            }
        }
    }

    @Test func aSlugBelongsToOneOrganizationAndOutlivesItsChange() async throws {
        try await CharityScene.run { scene in
            try await scene.put("/profile", CharityScene.profile)
            try await scene.put("/profile", #"{"slug": "St. Mary’s Café", "terms": "<b>Be kind</b>"}"#)
            let other = try await scene.create("/v1/organizations", #"{"name": "River Homes"}"#)
            func save(_ body: String) async throws -> APIResponse {
                try await scene.client.send(.put, "/v1/organizations/\(other)/profile", as: scene.owner, body: body)
            }
            try await expectEqual(save(#"{"slug": "river-homes"}"#).status, 422)
            try await expectEqual(save("{}").json["slug"].string, "river-homes-2")

            let visitor = Browser(scene.client.client)
            for name in ["river-homes", "St-Marys-Cafe", scene.organization] {
                let page = try await visitor.open("/o/\(name)")
                expectEqual(page.address, "/o/st-marys-cafe")
                expectContains(page.text, "Roofs")
            }
            expect(try await visitor.open("/o/st-marys-cafe/terms").text.contains("<b>Be kind</b>"))
            try await expectEqual(visitor.open("/o/st-marys-cafe/privacy").status, 404)
            try await expectEqual(visitor.open("/o/\(scene.owner.id)").status, 404)
            expect(try await visitor.open("/causes/\(scene.event)").html.contains("href=\"/o/st-marys-cafe\""))
        }
    }

    @Test func aReceiptMailNamesTheOrganizationAndCarriesThePDF() async throws {
        try await CharityScene.run { scene in
            try await scene.put("/profile", CharityScene.profile)
            let donation = try await scene.give(500, as: scene.client.user("berta"))
            let mail = try require(try await scene.mails("donation-receipt", to: "berta").first)
            expectEqual(mail.value("From"), "River Homes via Gala <gala@localhost>")
            expectEqual(mail.value("Reply-To"), "<help@river.example>")
            for text in ["/me/gifts/\(donation)", "River Homes Trust\r\n1 Quay\r\nBristol\r\nCharity 112233"] {
                expectContains(mail.firstText, text)
            }
            expectEqual(mail.attachedFiles.map(\.isPDF), [true])
            expectEqual(mail.attachedFiles.first?.fileName, "receipt-\(donation).pdf")
        }
    }

    @Test func onlyOwnersSaveTheBankAccountThatThePayoutFormProposes() async throws {
        try await CharityScene.run { scene in
            let manager = try await scene.client.user("berta")
            try await scene.put("/members/\(manager.id)", #"{"role": "manager"}"#)
            let account = #"{"bankAccount": "de89370400440532013000"}"#
            try await expectEqual(scene.put("/bank-account", account, as: manager).status, 403)
            try await expectEqual(scene.put("/bank-account", account.replacing("89", with: "88")).status, 422)
            try await expectEqual(scene.put("/bank-account", account).code, "second-factor-needed")
            try await expectEqual(scene.client.send(.put, scene.uri + "/bank-account", body: account).status, 200)
            let form = try await scene.browser(manager).open("/organize/\(scene.event)/money").form()
            expectEqual(form.fields["bankAccount"], "DE89 3704 0044 0532 0130 00")
            try await expectEqual(scene.notifications("bank-account-changed", of: scene.owner).count, 1)
            expect(try await !scene.get(scene.uri + "/profile").text.contains("3704"))
        }
    }

    @Test func aTreasurerSetsUpAnOrganizationOnceAndItsEventsDefaultToIt() async throws {
        try await CharityScene.run { scene in
            let treasurer = try await scene.client.user("berta")
            let browser = try await scene.browser(treasurer)
            let form = try await browser.open("/organizations/new").form()
            let wrong = try await browser.send(form, ["name": "Choir", "timeZone": "Mars"])
            expectEqual(wrong.status, 422)
            expectEqual(wrong.html.matches(of: #/aria-invalid="true"/#).count, 1)
            let typed = ["name": "Choir", "timeZone": "europe/london", "taxYearMonth": "4", "taxYearDay": "6"]
            let home = try await browser.send(form, typed)
            try await expectEqual(browser.send(form, typed).address, home.address)
            let id = try require(home.address.split(separator: "/").last)
            try await expectEqual(scene.get("/v1/organizations/\(id)/profile").json["taxYearStart"].string, "04-06")
            let fields = try await browser.open("/organize/new").form().fields
            expectEqual(fields["organization"], String(id))
            expectEqual(fields["timeZone"], "Europe/London")
            for tab in ["profile", "team", "statements", "activity", "notifications"] {
                try await expectEqual(browser.open("\(home.address)/\(tab)").status, 200, "\(tab)")
                try await expectEqual(browser.open("/organizations/\(scene.organization)/\(tab)").status, 403, "\(tab)")
            }
        }
    }
}
