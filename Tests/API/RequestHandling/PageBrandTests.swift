import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIPageFramework
@testable import APITestSupport

@Suite struct PageBrandTests {
    private static let profile = ##"{"color": "#ffff00", "timeZone": "Asia/Tokyo", "privacyNotice": "Ours"}"##

    @Test func aCharitysSiteHasItsBrandOnEveryPage() async throws {
        try await CharityScene.run { scene in
            try await scene.put("/profile", Self.profile)
            try await scene.ownSite()
            let browser = Browser(scene.client.client)
            for address in ["/", "/sign-in", "/nowhere", "/causes/\(scene.event)", "/causes/\(scene.event)/screen"] {
                let page = try await browser.open(address)
                expectContains(page.html, "– River Homes</title>", "\(address)")
                expectContains(page.html, "brand-ffff00.css", "\(address)")
                expectContains(page.menu("More").map(\.address), "/privacy", "\(address)")
                expectNotContains(page.text, "Gala", "\(address)")
                expectNotContains(page.html, "/organize", "\(address)")
            }
        }
    }

    @Test func aPlatformShowsACharitysBrandOnlyOnItsPages() async throws {
        try await CharityScene.run { scene in
            try await scene.put("/profile", Self.profile)
            let berta = try await scene.client.user("berta")
            let gift = try await scene.give(500, as: berta)
            let browser = try await scene.browser(berta)
            for address in ["/causes/\(scene.event)", "/causes/\(scene.event)/screen", "/me/gifts/\(gift)"] {
                let page = try await browser.open(address)
                expectContains(page.html, "brand-ffff00.css", "\(address)")
                expectEqual(page.entries(of: "About the charity"), ["River Homes", "Privacy notice"], "\(address)")
            }
            let start = try await browser.open("/")
            expectContains(start.html, "– Gala</title>")
            expectNotContains(start.html, "brand-")
        }
    }

    @Test func aCauseShowsItsLatestGiftsToVisitorsInTheCharitysZone() async throws {
        try await CharityScene.run { scene in
            try await scene.put("/profile", Self.profile)
            try await scene.give(512, as: scene.client.user("berta"))
            let page = try await Browser(scene.client.client).open("/causes/\(scene.event)")
            let gifts = try require(page.text.split(separator: "Latest gifts").last)
            expectContains(gifts, "$5.12")
            expectContains(gifts, "Tokyo time")
            expectNotContains(gifts, "berta")
            expectContains(page.text, "River Homes may write to me")
            let analytics = try await scene.browser(scene.owner).open("/organize/\(scene.event)/analytics")
            expectContains(analytics.text, "Tokyo")
            expectNotContains(analytics.text, "UTC")
        }
    }

    @Test func theStoryPrecedesTheFormAndTheFirstGiftLightsALamp() async throws {
        try await CharityScene.run { scene in
            let body = #"{"name": "A", "currency": "USD", "goal": 5000000, "description": "Lead\n\nOur story"}"#
            let cause = try await scene.create("/v1/events", body)
            try await scene.fund(cause: cause)
            let page = try await Browser(scene.client.client).open("/causes/\(cause)")
            expectContains(page.text, "Our story Give to this cause")
            expectContains(page.html, #"width="5%""#)
        }
    }

    @Test func anyColourContrastsWithTheDarkestLightSurfaces() throws {
        let surfaces = try ["#d5e3e2", "#e9ece4", "#fae3e1", "#e6e9f6"].map { try require(BrandColor($0)) }
        let loss = try require(surfaces.map(\.contrastWithWhite).max())
        let steps: [UInt8] = [0, 85, 170, 255]
        for index in 0..<64 {
            let color = BrandColor(red: steps[index / 16], green: steps[index / 4 % 4], blue: steps[index % 4])
            expectComparison(BrandPalette(color).surface.contrastWithWhite / loss, >=, 4.5, "\(color)")
        }
    }

    @Test func onlyAColourNamesAStyleSheet() async throws {
        try await TestServer().browse { browser async throws in
            let sheet = try await browser.open(PageAssets.root + "brand-c2185b.css")
            expectEqual(sheet.headers[.contentType], "text/css; charset=utf-8")
            expectContains(sheet.html, "--brand: #c2185b;")
            for name in ["brand-.css", "brand-red.css", "brand-c2185b0.css", "brand-c2185b.js"] {
                try await expectEqual(browser.open(PageAssets.root + name).status, 404)
            }
        }
    }
}
