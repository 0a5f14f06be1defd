import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct NavigationTests {
    private static let sections = [
        "Overview", "Causes and events", "Donors", "Money", "Reports", "Meetings", "Helpers and orders", "Team", "More",
    ]

    /// Opens every page that the menus lead to from one page, and returns those that have menus.
    private static func walk(from start: String, _ browser: Browser) async throws -> [Browser.Window] {
        var queue = [start]
        var seen = Set([start, "/docs"])
        var pages = [Browser.Window]()
        while let address = queue.popLast() {
            let page = try await browser.open(address)
            expectEqual(page.status, 200, "\(address)")
            let links = page.menu("Event") + page.menu("Sections") + page.menu("Pages")
            if !links.isEmpty { pages.append(page) }
            queue += links.map(\.address).filter { seen.insert($0).inserted }
        }
        return pages
    }

    /// Returns the links at the top level of one of the sidebar's groups.
    private static func sections(of page: Browser.Window, in group: String = "Sections") -> [String] {
        let nav = page.html.split(separator: #"<nav aria-label="\#(group)">"#).dropFirst().first ?? ""
        var depth = 0
        var names = [String]()
        for tag in nav.matches(of: #/<ul>|</ul>|</nav>|<a [^>]*>([^<]*)/#).prefix(while: { $0.0 != "</nav>" }) {
            if let name = tag.1 {
                if depth == 1 { names.append(String(name)) }
            } else {
                depth += tag.0 == "<ul>" ? 1 : -1
            }
        }
        return names
    }

    /// Returns the sidebar's open sections and its current page, from the outermost to the innermost.
    private static func position(of page: Browser.Window) -> [String] {
        page.html.matches(of: #/<a href="[^"]*" (?:aria-current="page"|class="open-section")[^>]*>([^<]*)/#)
            .map { String($0.1) }
    }

    @Test func everyPageOfAnOrganizerHasTheSameSectionsAndShowsItsPosition() async throws {
        try await CharityScene.run { scene in
            let pages = try await Self.walk(from: "/organize/\(scene.event)", scene.browser(scene.owner))
            for page in pages {
                expectEqual(Self.sections(of: page), Self.sections, "\(page.address)")
                expectEqual(
                    page.menu("Sections").first?.address,
                    "/dashboards/\(scene.organization)",
                    "\(page.address)"
                )
                expectEqual(page.html.ranges(of: "<h1").count, 1, "\(page.address)")
            }
            let overview = try require(pages.first { $0.address.hasPrefix("/dashboards/") })
            expect(Set(overview.entries(of: "Sections")).isSuperset(of: ["Year end", "Deposits", "Activity"]))
            let positions = pages.map(Self.position)
            for start in [
                ["Gifts", "Matching", "Causes and events"], ["Donors", "Import"], ["Reports", "Queries"],
                ["Meetings"], ["Helpers and orders", "Invoices"],
            ] {
                expect(positions.contains { $0.starts(with: start) }, "\(positions)")
            }
        }
    }

    @Test func aMemberIsOfferedOnlyPagesThatOpen() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            try await scene.put("/members/\(berta.id)", #"{"role": "member"}"#)
            let pages = try await Self.walk(from: "/organizations/\(scene.organization)", scene.browser(berta))
            expectEqual(
                pages.first.map { Self.sections(of: $0) },
                [
                    "Causes and events", "Reports", "Meetings", "Team", "More",
                ]
            )
        }
    }

    @Test func anAgentFindsSupportInTheSidebar() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            try await scene.put("/members/\(berta.id)", #"{"role": "member"}"#)
            try await scene.client.setRoles("agent", of: berta.id)
            let page = try await scene.browser(berta).open("/organizations/\(scene.organization)")
            expectContains(Self.sections(of: page), "Support")
        }
    }

    @Test func theDoorOfAnEventWithoutTicketsSaysSo() async throws {
        try await CharityScene.run { scene async throws in
            let door = "/events/\(scene.event)/door"
            expect(try await scene.browser(scene.owner).open(door).text.contains("“Roofs” has no tickets."))
            try await expectEqual(scene.browser(scene.client.user("berta")).open(door).status, 404)
        }
    }

    @Test func anAdminOutsideTheTeamIsLedToPublicPagesAndBackToTheConsole() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            try await scene.client.setRoles("admin", of: berta.id)
            let page = try await scene.browser(berta).open("/organizations/\(scene.organization)")
            expectEqual(page.menu("Main").first?.address, "/console")
            expectContains(page.html, "/events/\(scene.event)")
            expectNotContains(page.html, "/organize/")
        }
    }

    @Test func everyEntryOfTheConsoleOpens() async throws {
        try await TestServer(hasMail: true).browse { browser async throws in
            _ = try await browser.send(browser.open("/sign-in").form(), ["username": "admin", "password": "secret"])
            let reached = try await Self.walk(from: "/console", browser).map(\.address)
            expect(Set(reached).isSuperset(of: ["/console/debts", "/console/meetings", "/console/support"]))
        }
    }

    @Test func aRefusalShowsNoMenuAndNoName() async throws {
        try await CharityScene.run { scene in
            let page = try await scene.browser(scene.client.user("berta")).open("/organize/\(scene.event)/gifts")
            expectEqual(page.status, 403)
            expectNotContains(page.text, "Roofs")
            expectNotContains(page.text, "River Homes")
        }
    }

    @Test func aCauseShowsTicketsAndGuestsOnlyOnceItSellsTickets() async throws {
        try await CharityScene.run { scene in
            let browser = try await scene.browser(scene.owner)
            let start = "/organize/\(scene.event)"
            let before = try await browser.open(start)
            expectEqual(Self.sections(of: before, in: "Event"), ["Summary", "Gifts", "Balance", "Edit"])
            try await scene.create("/v1/events/\(scene.event)/ticket-types", #"{"name": "Seat", "price": 100}"#)
            let pages = try await Self.walk(from: start, browser).filter { !$0.menu("Event").isEmpty }
            expect(Set(pages.flatMap { $0.entries(of: "Event") }).isSuperset(of: ["Sales", "Seating", "Door"]))
            for page in pages {
                let sections = Self.sections(of: page, in: "Event")
                expectEqual(sections, ["Summary", "Gifts", "Tickets", "Guests", "Balance", "Edit"], "\(page.address)")
                let names = page.entries(of: "Event") + page.entries(of: "Sections")
                expectEqual(Set(names).count, names.count, "\(names)")
                expectEqual(page.menu("Breadcrumb").map(\.address), [start], "\(page.address)")
            }
        }
    }

    @Test func theHeaderNamesOnlyATeamThatTheUserHasJoined() async throws {
        try await CharityScene.run { scene in
            let link = try await scene.browser(scene.owner).open("/me").menu("Main").first
            expectEqual(link?.text, "River Homes")
            expectEqual(link?.address, "/dashboards/\(scene.organization)")
            let berta = try await scene.client.user("berta")
            let browser = try await scene.browser(berta)
            try await expectEqual(browser.open("/me").entries(of: "Main"), ["Causes", "Events"])
            try await scene.put("/members/\(berta.id)", #"{"role": "manager"}"#)
            try await expectEqual(browser.open("/me").entries(of: "Main"), ["Manage", "Causes", "Events"])
        }
    }

    @Test func theListOfEventsHasNoMenuForAnUnusedPersonalOrganization() async throws {
        try await CharityScene.run { scene in
            let page = try await scene.browser(scene.owner).open("/organize")
            expectContains(page.text, "Roofs")
            expectNotContains(page.html, "/\(scene.owner.id)/")
        }
    }

    @Test func aDonorsMenuHasOnlyWhatTheyUse() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let browser = try await scene.browser(berta)
            let before = try await browser.open("/me").entries(of: "Sections")
            expectContains(before, "Gifts")
            expect(
                Set(before).isDisjoint(with: [
                    "Tickets", "Recurring gifts", "Invitations", "Meetings", "Orders", "Shift",
                ])
            )
            try await scene.put("/members/\(berta.id)", #"{"role": "member"}"#)
            expect(try await browser.open("/me").entries(of: "Sections").contains("Invitations"))
        }
    }

    @Test(arguments: [false, true]) func helpersAreAdvertisedOnlyIfOffered(isOffered: Bool) async throws {
        try await DispatchScene.run { api in
            if isOffered { _ = try await api.service() }
            let page = try await Browser(api.client.client).open("/")
            expectEqual(page.html.contains(#"href="/helpers""#), isOffered)
        }
    }

    @Test func aVisitorReachesSupportAndHelpersInTheirLanguage() async throws {
        try await TestServer(hasMail: true).browse { browser async throws in
            let start = try await browser.open("/?lang=fr")
            expectEqual(start.menu("Plus").map(\.address), ["/", "/support", "/organize"])
            let support = try await browser.open("/support")
            expectEqual(support.address, "/support/ask")
            expectContains(support.text, "Contacter l’assistance")
            expect(try await browser.open("/helpers").text.contains("Utiliser ma position"))
        }
    }
}
