import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport

/// A form names the routes whose operations it performs, and inherits their access rules.
@Suite struct FormRouteTests {
    /// The forms that declare their own access rule.
    private static let formsWithoutRoute: Set = [
        // The API has no route for these operations.
        "/console/checks",
        "/console/personal-data",
        "/guest/sign-out",
        "/me/sessions/{session}",
        "/organizations/{organization}/home-page",
        "/setup",
        "/sign-in/confirm",
        // Signing out also removes the cookies of guests and operators, who have no session for the route to end.
        "/sign-out",
        // These forms admit guests, and the routes of the waitlist do not.
        "/events/{event}/waitlist",
        "/waitlist/{entry}/leave",
    ]

    private static let reply: PageRoute.Handler = { _ in .redirect("/") }

    @Test func onlyTheListedFormsNameNoRoute() async throws {
        let pages = try await Pages.routes(TestServer().service.pageServices)
        let found = pages.filter { $0.send != nil && $0.performed.isEmpty }.map(\.path)
        expectEqual(Set(found), Self.formsWithoutRoute, "name the form's route in `performing:`")
    }

    @Test func aFormGetsTheStrictestRuleOfItsPageAndItsRoutes() async throws {
        let declarations = try await TestServer().service.pageServices.declarations
        let cases: [(page: PageRoute.Access, routes: [Endpoint], form: PageRoute.Access)] = [
            (.everybody, [.post("/v1/sessions")], .everybody),
            (.everybody, [.post("/v1/events")], .users),
            (.users, [.put("/v1/users/me/password")], .sessions),
            (.users, [.post("/v1/events/{event}/hide"), .post("/v1/events")], .admins),
            (.admins, [.post("/v1/events")], .admins),
        ]
        for (page, routes, form) in cases {
            let declared = PageRoute("/raffle", for: page, performing: routes, show: Self.reply, send: Self.reply)
            let inherited = try declared.inheritingAccess(from: declarations)
            expectEqual(inherited.sending, form, "\(routes)")
            expectEqual(inherited.access, page)
        }
    }

    @Test func aFormCannotNameAnUnknownRouteOrOpenARouteToGuests() async throws {
        let declarations = try await TestServer().service.pageServices.declarations
        let unknown = Endpoint.post("/v1/raffles")
        let closed = Endpoint.post("/v1/events")
        let cases: [(PageRoute, PageRoute.InheritanceError)] = [
            (PageRoute(sendingTo: "/raffle", performing: [unknown], Self.reply), .unknownRoute(unknown)),
            (
                PageRoute(sendingTo: "/raffle", guests: .visit, performing: [closed], Self.reply),
                .closedToGuests(closed)
            ),
            (
                PageRoute(sendingTo: "/raffle", performing: [closed], Self.reply).admittingGuests(),
                .closedToGuests(closed)
            ),
        ]
        for (form, error) in cases {
            expectThrows(error) { _ = try form.inheritingAccess(from: declarations) }
        }
    }

    @Test func formsInheritTheLimitsPerAddressOfTheirRoutes() async throws {
        let pages = try await Pages.routes(TestServer().service.pageServices)
        let found = pages.flatMap { page in page.addressLimits.map { "\(page.path) \($0.policy.name)" } }
        let expected = [
            "/confirm-email password-reset",
            "/forgot-password password-reset",
            "/guest guest",
            "/guest/sign-in guest",
            "/new-password password-reset",
            "/sign-up sign-up",
            "/support/ask support-question",
        ]
        expectEqual(found.sorted(), expected)
    }
}
