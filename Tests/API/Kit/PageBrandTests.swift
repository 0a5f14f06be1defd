import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIFrame
@testable import APITestSupport

@Suite struct PageBrandTests {
    private static let profile = ##"{"color": "#ffff00", "timeZone": "Asia/Tokyo", "privacyNotice": "Ours"}"##

    @Test func aCharitysSiteHasItsBrandOnEveryPage() async throws {
        try await CharityWorld.run { world in
            try await world.put("/profile", Self.profile)
            try await world.ownSite()
            let browser = Browser(world.client.client)
            for address in ["/", "/sign-in", "/nowhere", "/causes/\(world.event)", "/causes/\(world.event)/screen"] {
                let page = try await browser.open(address)
                #expect(
                    page.html.contains("– River Homes</title>") && page.html.contains("brand-ffff00.css"),
                    "\(address)"
                )
                #expect(page.menu("More").map(\.address).contains("/privacy"), "\(address)")
                #expect(!page.text.contains("Gala") && !page.html.contains("/organize"), "\(address)")
            }
        }
    }

    @Test func aPlatformShowsACharitysBrandOnlyOnItsPages() async throws {
        try await CharityWorld.run { world in
            try await world.put("/profile", Self.profile)
            let berta = try await world.client.user("berta")
            let (gift, browser) = (try await world.give(500, as: berta), try await world.browser(berta))
            for address in ["/causes/\(world.event)", "/causes/\(world.event)/screen", "/me/gifts/\(gift)"] {
                let page = try await browser.open(address)
                #expect(page.html.contains("brand-ffff00.css"), "\(address)")
                expectEqual(page.entries(of: "About the charity"), ["River Homes", "Privacy notice"], "\(address)")
            }
            let start = try await browser.open("/")
            #expect(start.html.contains("– Gala</title>") && !start.html.contains("brand-"))
        }
    }

    @Test func aCauseShowsItsLatestGiftsToVisitorsInTheCharitysZone() async throws {
        try await CharityWorld.run { world in
            try await world.put("/profile", Self.profile)
            try await world.give(512, as: world.client.user("berta"))
            let page = try await Browser(world.client.client).open("/causes/\(world.event)")
            let gifts = try #require(page.text.split(separator: "Latest gifts").last)
            #expect(gifts.contains("$5.12") && gifts.contains("Tokyo time") && !gifts.contains("berta"))
            #expect(page.text.contains("River Homes may write to me"))
            let analytics = try await world.browser(world.owner).open("/organize/\(world.event)/analytics")
            #expect(analytics.text.contains("Tokyo") && !analytics.text.contains("UTC"))
        }
    }

    @Test func theStoryPrecedesTheFormAndTheFirstGiftLightsALamp() async throws {
        try await CharityWorld.run { world in
            let body = #"{"name": "A", "currency": "USD", "goal": 5000000, "description": "Lead\n\nOur story"}"#
            let cause = try await world.create("/v1/events", body)
            try await world.fund(cause: cause)
            let page = try await Browser(world.client.client).open("/causes/\(cause)")
            #expect(page.text.contains("Our story Give to this cause") && page.html.contains(#"width="5%""#))
        }
    }

    @Test func anyColourContrastsWithTheDarkestLightSurfaces() throws {
        let surfaces = try ["#d5e3e2", "#e9ece4", "#fae3e1", "#e6e9f6"].map { try #require(BrandColor($0)) }
        let loss = try #require(surfaces.map(\.contrastWithWhite).max())
        let steps: [UInt8] = [0, 85, 170, 255]
        for index in 0..<64 {
            let color = BrandColor(red: steps[index / 16], green: steps[index / 4 % 4], blue: steps[index % 4])
            #expect(BrandPalette(color).surface.contrastWithWhite / loss >= 4.5, "\(color)")
        }
    }

    @Test func onlyAColourNamesAStyleSheet() async throws {
        try await TestServer().browse { browser async throws in
            let sheet = try await browser.open(PageAssets.root + "brand-c2185b.css")
            expectEqual(sheet.headers[.contentType], "text/css; charset=utf-8")
            #expect(sheet.html.contains("--brand: #c2185b;"))
            for name in ["brand-.css", "brand-red.css", "brand-c2185b0.css", "brand-c2185b.js"] {
                try await expectEqual(browser.open(PageAssets.root + name).status, 404)
            }
        }
    }
}
