import Domain
import DomainHarness
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APIPageFramework
@testable import APITestSupport
@testable import APITickets

@Suite(.timeLimit(.minutes(5))) struct BusyEventTests {
    /// A charity's concert with ten seats, on a node where its page is busy.
    private struct Crowd: Sendable {
        let world: CharityScene
        let pages: BusyPages<EventState>
        let id: EventID

        var path: String { "/events/\(id)" }

        static func run(_ script: @Sendable (Crowd) async throws -> Void) async throws {
            try await CharityScene.run(sandbox: SandboxWorld()) { world in
                let concert = """
                    {"name": "Concert", "currency": "USD", "organizationId": "\(world.organization)", \
                    "startsAt": "2031-09-20T16:00:00Z"}
                    """
                let id = try require(EventID(try await world.create("/v1/events", concert)))
                let seat = #"{"name": "Seat", "price": 1200, "quantity": 10}"#
                try await world.create("/v1/events/\(id)/ticket-types", seat)
                try await BusyPages.run(on: world.server, { EventStates($0, now: $1) }) { pages in
                    let crowd = Crowd(world: world, pages: pages, id: id)
                    try await crowd.pass(.zero)
                    try await script(crowd)
                }
            }
        }

        /// Lets time pass while the crowd keeps opening the page.
        func pass(_ time: Duration) async throws {
            pages.advance(by: time, crowding: id)
            _ = try await open()
        }

        func open(_ query: String = "") async throws -> Browser.Window {
            try await Browser(pages.client).open(path + query)
        }

        func browser(_ user: TestUser) async throws -> Browser {
            let browser = Browser(pages.client)
            browser.session = try await world.browser(user).session
            return browser
        }

        func hold(_ seats: Int, in browser: Browser) async throws -> Browser.Window {
            let typed = ["places1": "\(seats)", "name": "Vera", "email": "vera@example.org"]
            return try await browser.send(browser.open(path).form(), typed)
        }

        /// Returns whether the current state has a rendering for an audience.
        func isRendered(for kind: PageAudience.Kind) throws -> Bool {
            let state = try require(pages.states.shared(id))
            return pages.states.rendering(of: state, for: .init(kind: kind))?.isFirst == false
        }
    }

    @Test func anonymousVisitorsShareThePageButNotItsSecrets() async throws {
        try await Crowd.run { crowd in
            let trips = try await crowd.world.server.backend.trips { _ = try await crowd.open("?utm_source=card") }
            expectEqual(trips.count, 0)
            expect(try crowd.isRendered(for: .anonymous))
            var forms = [try await crowd.open("?places1=3&code=WINTER").form().fields]
            expectEqual([forms[0]["places1"], forms[0]["code"]], ["3", "WINTER"])
            for _ in 0..<3 {
                let page = try await crowd.open()
                expectContains(page.html, #"href="/o/\#(crowd.world.organization)""#)
                expectNotContains(page.html, "WINTER")
                forms.append(try page.form().fields)
            }
            for name in ["attempt", "guest"] { expectEqual(Set(forms.compactMap { $0[name] }).count, forms.count) }
            try await expectContains(crowd.open("?lang=de").html, #"<html lang="de">"#)
            try await expectContains(crowd.open().html, #"<html lang="en">"#)
        }
    }

    /// Both guests type the same address, which proves nothing.
    @Test func eachGuestSeesOnlyTheirOwnHold() async throws {
        try await Crowd.run { crowd in
            let first = Browser(crowd.pages.client)
            let second = Browser(crowd.pages.client)
            let holds = [try await crowd.hold(2, in: first), try await crowd.hold(3, in: second)]
            let expected = ["Two tickets held for you", "Three tickets held for you"]
            for (index, browser) in [first, second].enumerated() {
                let page = try await browser.open(crowd.path)
                expectEqual(expected.filter { page.text.contains($0) }, [expected[index]])
                expectEqual(holds.map(\.address).filter { page.html.contains($0) }, [holds[index].address])
                let stranger = try await crowd.open()
                expectNotContains(stranger.html, "/reservations/")
                expectNotContains(stranger.html, "vera")
            }
        }
    }

    @Test func theCountLagsOnlyForThoseWhoHaveNotChangedIt() async throws {
        try await Crowd.run { crowd in
            let guest = Browser(crowd.pages.client)
            let held = try await crowd.hold(4, in: guest)
            try await expectContains(crowd.open().text, "10 left")
            try await crowd.pass(EventStates.maxAge)
            try await expectContains(crowd.open().text, "6 left")

            _ = try await guest.send(held.form(held.address + "/release"))
            try await expectContains(crowd.open().text, "6 left")
            try await expectContains(guest.open(crowd.path).text, "10 left")

            _ = try await crowd.hold(4, in: guest)
            let refused = try await crowd.hold(7, in: crowd.browser(crowd.world.client.user("berta")))
            expectContains(refused.text, "There are not enough tickets left")
            expectContains(refused.text, "6 left")
        }
    }

    @Test func accountsShareTheContentAndOrganizersDoNot() async throws {
        try await Crowd.run { crowd in
            var users = [crowd.world.owner]
            for name in ["berta", "carla"] { users.append(try await crowd.world.client.user(name)) }
            var attempts: Set<String> = []
            for user in users + users {
                let page = try await crowd.browser(user).open(crowd.path)
                let fields = try page.form().fields
                try expectEqual(fields["token"], page.form("/sign-out").fields["token"])
                expectNil(fields["guest"])
                expect(attempts.insert(fields["attempt"] ?? "").inserted)
                expectEqual(page.text.contains("Manage this event"), user.id == crowd.world.owner.id)
                expectEqual(users.filter { page.text.lowercased().contains($0.username) }.map(\.id), [user.id])
            }
            expect(try crowd.isRendered(for: .signedIn))
        }
    }

    @Test func hidingDropsTheStateBeforeItExpiresAndRefusesHolds() async throws {
        try await Crowd.run { crowd in
            let guest = Browser(crowd.pages.client)
            let form = try await guest.open(crowd.path).form()
            expect(crowd.pages.states.shared(crowd.id) != nil)
            try await expectEqual(crowd.world.client.send(.post, "/v1/events/\(crowd.id)/hide").status, 200)
            try await crowd.pages.waitUntilUnshared(crowd.id)
            try await expectEqual(crowd.open().status, 404)
            try await expectEqual(guest.send(form, ["name": "Vera", "email": "vera@example.org"]).status, 404)
            try await expectEqual(crowd.world.server.platform.tickets.types.availability(of: crowd.id).capacity.held, 0)
        }
    }

    @Test func anOrganizerSeesTheirChangeAtOnceAndAHiddenEventIsNotShared() async throws {
        try await Crowd.run { crowd in
            let organizer = try await crowd.browser(crowd.world.owner)
            try await crowd.world.create("/v1/events/\(crowd.id)/ticket-types", #"{"name": "Balcony", "price": 900}"#)
            try await expectNotContains(crowd.open().text, "Balcony")
            try await expectContains(organizer.open(crowd.path).text, "Balcony")

            try await expectEqual(crowd.world.client.send(.post, "/v1/events/\(crowd.id)/hide").status, 200)
            try await expectEqual(organizer.open(crowd.path).status, 200)
            expectNil(crowd.pages.states.shared(crowd.id))
            try await expectEqual(crowd.open().status, 404)
            try await expectEqual(crowd.browser(crowd.world.client.user("berta")).open(crowd.path).status, 404)
        }
    }
}
