import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct FirstRunTests {
    private static let typed = [
        "name": "Village Hall", "country": "GB", "timeZone": "Europe/London", "color": "#aa2200",
        "cause": "A new floor", "goal": "5,000",
    ]

    private static func link(_ scene: CharityScene) async throws -> String {
        try require(try await scene.client.send(.post, "/v1/site/setup-link").json["path"].string)
    }

    @Test func oneFormMakesTheSiteACharitysWithAListedCause() async throws {
        try await CharityScene.run { scene in
            try await scene.client.configure("events.listing", #""approved""#)
            let link = try await Self.link(scene)
            let berta = try await scene.client.user("berta")
            let browser = try await scene.browser(berta)
            let form = try await browser.open(link).form()
            for (name, text) in [("currency", "£"), ("color", "red"), ("timeZone", "Mars"), ("cause", "")] {
                let wrong = try await browser.send(form, Self.typed.merging([name: text]) { $1 })
                expectEqual(wrong.html.matches(of: #/id="(\w+)-error"/#).map { String($0.1) }, [name])
            }
            let refused = try await browser.send(form, Self.typed)
            expectEqual(refused.status, 409)
            expectContains(refused.text, "Roofs")
            try await expectEqual(scene.post("/v1/events/\(scene.event)/close", "{}").status, 200)

            let cause = try await browser.send(form, Self.typed)
            expectPrefix(cause.address, "/causes/", "\(cause.text)")
            expectContains(cause.text, "£5,000", "\(cause.text)")
            try await expectEqual(browser.send(form, Self.typed).address, cause.address)
            let start = try await Browser(scene.client.client).open("/?q=floor").html
            expectContains(start, "A new floor")
            expectContains(start, "Village Hall</title>")
            let site = await scene.server.platform.siteIdentity()
            expect(site.isCharity)
            expectEqual(site.owner?.profile.color?.description, "#aa2200")
            expectEqual(site.owner?.profile.taxYearStart.description, "04-06")
            try await expectEqual(browser.open("/organize/new").form().fields["currency"], "GBP")

            try await expectEqual(scene.browser(scene.owner).open(link).status, 403)
            try await expectEqual(scene.client.send(.post, "/v1/site/setup-link").code, "site-already-set-up")
        }
    }

    @Test func aMissingReplacedExpiredOrOvertakenLinkClaimsNothing() async throws {
        try await CharityScene.run { scene in
            try await expectEqual(scene.post("/v1/events/\(scene.event)/close", "{}").status, 200)
            let browser = try await scene.browser(scene.owner)
            try await expectEqual(browser.open("/setup").status, 403)
            let replaced = try await browser.open(Self.link(scene)).form()
            let overtaken = try await browser.open(Self.link(scene)).form()
            try await expectEqual(browser.send(replaced, Self.typed).status, 403)
            for isOwn in [true, false] { try await scene.ownSite(isOwn) }
            try await expectEqual(browser.send(overtaken, Self.typed).status, 403)
            let expired = try await browser.open(Self.link(scene)).form()
            scene.server.backend.advance(by: .seconds(86_401))
            try await expectEqual(browser.send(expired, Self.typed).status, 403)
            try await expectEqual(scene.siteKind, "platform")
        }
    }

    /// Grant `setup-links` ends with: block, removal.
    @Test(arguments: [true, false]) func aLinkEndsWithItsAuthorsRight(isBlocked: Bool) async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            try await scene.client.setRoles("admin", of: berta.id)
            let admin = try await scene.browser(berta)
            let link = try await admin.send(admin.open("/console/site").form("/console/site/first-run")).address
            let browser = try await scene.browser(scene.owner)
            try await expectEqual(browser.open(link).form().fields["code"]?.count, 32)
            if isBlocked {
                try await expectComparison(scene.client.send(.post, "/v1/users/\(berta.id)/block").status, <, 300)
            } else {
                try await scene.client.setRoles("donor", of: berta.id)
            }
            try await expectEqual(browser.open(link).status, 403)
        }
    }
}
