import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct CauseOwnerTests {
    private static func move(
        _ cause: String,
        to id: String,
        as user: TestUser,
        _ scene: CharityScene
    ) async throws -> APIResponse {
        try await scene.client.send(
            .put,
            "/v1/events/\(cause)/organization",
            as: user,
            body: #"{"organizationId": "\#(id)"}"#
        )
    }

    @Test func theFormAsksForWhomAndAPersonalCauseCanMove() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let browser = try await scene.browser(berta)
            let page = try await browser.open("/organize/new")
            expectContains(page.text, "Who is the money for?")
            expectContains(page.html, #"href="/organizations/new""#)
            let home = try await browser.send(page.form(), ["name": "Boats"]).address
            let choir = try await scene.create("/v1/organizations", #"{"name": "Choir"}"#, as: berta)
            expect(try await browser.open(home + "/edit").html.contains("href=\"\(home)/move\""))
            let form = try await browser.open(home + "/move").form()
            for _ in 0..<2 { try await expectEqual(browser.send(form, ["organization": choir]).address, home) }
            expect(try await browser.open("/o/\(choir)").text.contains("Boats"))
        }
    }

    @Test func movingNeedsAnOwnerHereAndAManagerThere() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let choir = try await scene.create("/v1/organizations", #"{"name": "Choir"}"#, as: berta)
            try await expectEqual(scene.put("/members/\(berta.id)", #"{"role": "manager"}"#).status, 200)
            try await expectEqual(Self.move(scene.event, to: choir, as: berta, scene).status, 403)
            for target in [choir, scene.owner.id] {
                try await expectEqual(Self.move(scene.event, to: target, as: scene.owner, scene).status, 422)
            }
        }
    }

    @Test(arguments: ["refunded gift", "cheque", "ticket"])
    func aCauseThatWasUsedStays(use: String) async throws {
        try await CharityScene.run { scene in
            let cause = scene.event
            switch use {
            case "cheque":
                let gift = #"{"eventId": "\#(cause)", "amount": 1, "date": "2020-01-01", "method": "cheque"}"#
                try await scene.create(scene.uri + "/offline-gifts", gift)
            case "ticket":
                let type = try await scene.create("/v1/events/\(cause)/ticket-types", #"{"name": "A", "price": 0}"#)
                let items = #""items": [{"ticketTypeId": "\#(type)", "quantity": 1}]"#
                try await scene.create("/v1/reservations", #"{"eventId": "\#(cause)", \#(items)}"#)
            default: try await scene.create("/v1/donations/\(scene.fund(cause: cause))/refunds", "{}")
            }
            let choir = try await scene.create("/v1/organizations", #"{"name": "Choir"}"#)
            try await expectEqual(Self.move(cause, to: choir, as: scene.owner, scene).code, "event-in-use")
        }
    }

    @Test func theGiftFormOffersOnlyTheSameOrganizersCauses() async throws {
        try await CharityScene.run { scene in
            let doors = #"{"name": "Doors", "currency": "USD", "organizationId": "\#(scene.organization)"}"#
            let own = try await scene.create("/v1/events", doors)
            let foreign = try await scene.personalCause("Boats", of: scene.owner)
            let page = try await scene.browser(scene.owner).open("/causes/\(scene.event)").html
            expectContains(page, "to-\(own)")
            expectNotContains(page, "to-\(foreign)")
        }
    }
}
