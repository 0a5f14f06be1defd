import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct StartPageTests {
    /// The verification after the script checks that the files, their charges and the page agree.
    @Test func aStartPageHasItsOwnWordsPictureAndSponsorsAndKeepsNoOtherFile() async throws {
        try await CharityScene.run { world in
            try await world.ownSite()
            let second = #"{"name": "Boats", "currency": "USD", "organizationId": "\#(world.organization)"}"#
            let boats = try await world.create("/v1/events", second)
            let owner = Browser(world.client.client)
            let visitor = Browser(world.client.client)
            let editor = "/organizations/\(world.organization)/home-page"
            // A plain sign-in ends on the start page, which would then be cached for a second.
            let login = ["username": world.owner.username, "password": world.owner.password]
            _ = try await owner.send(owner.open("/sign-in?next=\(editor)").form(), login)
            let long = try await owner.send(owner.open(editor).form(), ["headline": String(repeating: "a", count: 81)])
            expectEqual(long.status, 422)
            let typed = ["headline": "Dry <homes>", "text": "We mend roofs.", "cause": boats]
            expect(try await owner.send(owner.open(editor).form(), typed).text.contains("Saved."))

            let profiles = world.server.platform.profiles
            let id = try require(OrganizationID(world.organization))
            let actor = Actor(user: try require(UserID(world.owner.id)), roles: [])
            for digest in [0xA, 0xB] as [UInt64] {
                let picture = NewEventPicture(.init(digest: digest, width: 2, height: 1), large: [1, 2], small: [1])
                try await profiles.setStartPicture(picture, of: id, actor)
            }
            for name in ["Mill", "Mill’s twin"] {
                try await profiles.addSponsor(name, png: [3], digest: 0xC, to: id, actor)
            }
            _ = try await owner.send(owner.open(editor).form(), ["remove": "Mill’s twin"])

            let root = "/o/\(id)/pictures/"
            for path in ["/", "/o/\(id)"] {
                let html = try await visitor.open(path).html
                let parts = [
                    "Dry &lt;homes&gt;", "We mend roofs.", "/causes/\(boats)#give", root + "b-small.jpg",
                    #"alt="Mill""#,
                ]
                expectEqual(parts.filter { !html.contains($0) }, [])
                expectNotContains(html, "twin")
                expectNotContains(html, "scene-table-dusk")
            }
            try await expectEqual(visitor.open(root + "c.png").headers[.contentType], "image/png")
            try await expectEqual(visitor.open(root + "b-large.jpg").status, 200)
            try await expectEqual(visitor.open(root + "a-large.jpg").status, 404)
        }
    }

    @Test func theGiveButtonStaysWithTheOldestCause() async throws {
        try await CharityScene.run { world in
            try await world.ownSite()
            for number in 1...13 {
                let body =
                    #"{"name": "Appeal \#(number)", "currency": "GBP", "organizationId": "\#(world.organization)"}"#
                try await expectEqual(world.client.send(.post, "/v1/events", as: world.owner, body: body).status, 201)
            }
            try await expectContains(Browser(world.client.client).open("/").html, "/causes/\(world.event)#give")
        }
    }

    @Test func theOverviewListsOnlyTheStepsThatAreLeft() async throws {
        try await CharityScene.run { world in
            try await world.ownSite()
            try await world.put("/profile", #"{"country": "GB"}"#)
            let owner = try await world.browser(world.owner)
            let path = "/dashboards/\(world.organization)"
            let first = try await owner.open(path).text
            for step in ["Next steps (7)", "postal address", "privacy notice", "refund policy", "Turn on Gift Aid"] {
                expectContains(first, step)
            }
            let profile = """
                {"country": "GB", "address": "1 Quay", "contactEmail": "help@river.example", \
                "registrationNumber": "1234567", "privacyNotice": "Little.", "refundPolicy": "Ask."}
                """
            try await world.put("/profile", profile)
            try await world.put("/receipt-settings", #"{"country": "GB"}"#)
            expect(try await owner.open(path).text.contains("Next steps (1)"))
            let editor = try await owner.open("/organizations/\(world.organization)/home-page")
            _ = try await owner.send(editor.form(), ["text": "We mend roofs."])
            expect(try await !owner.open(path).text.contains("Next steps"))
        }
    }

    @Test func aReceiptAndItsMailLabelTheCharityNumberAndFormatTheAmount() async throws {
        try await CharityScene.run { world in
            try await world.put("/profile", #"{"registrationNumber": "SC012345"}"#)
            let gift = try await world.give(110_000, as: world.owner)
            let mail = try require(try await world.mails("donation-receipt", to: "amelie").first).firstText
            expectContains(mail, "$1,100")
            expectContains(mail, "Charity or tax number: SC012345")
            let page = try await world.browser(world.owner).open("/me/gifts/\(gift)/receipt")
            expectContains(page.text, "Charity or tax number: SC012345")
        }
    }
}
