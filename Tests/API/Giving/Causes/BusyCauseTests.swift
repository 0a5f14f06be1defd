import Domain
import DomainHarness
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

@Suite(.timeLimit(.minutes(5))) struct BusyCauseTests {
    /// The pages of a node on which the cause is busy, and whose clock the test moves.
    private struct Crowd: Sendable {
        let world: CharityScene
        let pages: BusyPages<CauseState>
        let id: EventID

        var client: any TestClientProtocol { pages.client }
        var states: CauseStates { pages.states }
        var path: String { "/causes/\(id)" }

        static func run(_ script: @Sendable (Crowd) async throws -> Void) async throws {
            try await CharityScene.run(sandbox: SandboxWorld()) { world in
                let id = try require(EventID(world.event))
                try await BusyPages.run(on: world.server, { CauseStates($0, now: $1) }) { pages in
                    let crowd = Crowd(world: world, pages: pages, id: id)
                    try await crowd.pass(.zero)
                    try await script(crowd)
                }
            }
        }

        /// Lets time pass while the crowd keeps opening the page.
        func pass(_ time: Duration) async throws {
            advance(by: time)
            _ = try await open()
        }

        func advance(by time: Duration) { pages.advance(by: time, crowding: id) }

        func open(_ query: String = "") async throws -> Browser.Window { try await Browser(client).open(path + query) }

        func browser(_ user: TestUser) async throws -> Browser {
            let browser = Browser(client)
            browser.session = try await world.browser(user).session
            return browser
        }

        func give(as donor: TestUser, choosing option: String) async throws {
            let topUp = #"{"amount": 500, "currency": "USD", "source": "tok_ok"}"#
            try await world.create("/v1/wallet/top-ups", topUp, as: donor)
            let gift = """
                {"allocations": [{"eventId": "\(id)", "amount": 500}], "currency": "USD", \
                "source": {"type": "wallet"}, "\(option)": true}
                """
            try await world.create("/v1/donations", gift, as: donor)
        }

        func erase(_ user: TestUser) async throws {
            let password = #"{"password": "\#(user.password)"}"#
            try await expectComparison(
                world.client.send(.delete, "/v1/users/me", as: user, body: password).status,
                <,
                300
            )
        }
    }

    @Test func trackingParametersAndCookiesShareTheStateAndAreNotPassedOn() async throws {
        try await Crowd.run { crowd in
            try await crowd.world.give(700, as: crowd.world.owner)
            let first = try await crowd.open("?utm_source=secret")
            expectContains(first.text, "0 gifts")
            expectNotContains(first.html, "secret")
            let state = try require(crowd.states.shared(crowd.id))
            expectEqual(crowd.states.rendering(of: state, for: .init(kind: .anonymous))?.isFirst, false)
            let headers: HTTPFields = [.cookie: "_ga=1; consent=yes"]
            let other = try await crowd.client.executeRequest(
                uri: crowd.path,
                method: .get,
                headers: headers,
                body: nil
            )
            expectEqual(other.body.readableBytes, first.html.utf8.count)
            expect(try await crowd.open("?lang=de").html.contains(#"<html lang="de">"#))

            try await crowd.pass(CauseStates.maxAge)
            expect(try await crowd.open("?utm_source=card").text.contains("1 gift"))
        }
    }

    @Test func prefilledLinksAndNoncesStayPersonal() async throws {
        try await Crowd.run { crowd in
            let prefilled = try await crowd.open("?amount=77&message=For+Gran&attempt=mine").form().fields
            expectEqual(prefilled["own"], "77")
            expectEqual(prefilled["message"], "For Gran")
            expectEqual(prefilled["attempt"], "mine")
            var forms = [try await crowd.open("?attempt=a").form().fields]
            for _ in 0..<3 { forms.append(try await crowd.open().form().fields) }
            expectAll(forms) { $0["own"] == "" && $0["message"] == "" }
            for name in ["attempt", "guest"] { expectEqual(Set(forms.compactMap { $0[name] }).count, forms.count) }
            try await expectEqual(crowd.open("?attempt=%22%3E%3Cb%3E").html.contains("\"><b>\""), false)
        }
    }

    @Test func signedInVisitorsKeepTheirOwnNameTokenAndWallet() async throws {
        try await Crowd.run { crowd in
            var users: [TestUser] = []
            for name in ["berta", "carla", "dolly"] { users.append(try await crowd.world.client.user(name)) }
            let topUp = #"{"amount": 4321, "currency": "USD", "source": "tok_ok"}"#
            try await crowd.world.create("/v1/wallet/top-ups", topUp, as: users[1])
            var attempts: Set<String> = []
            for user in users {
                let page = try await crowd.browser(user).open(crowd.path)
                let fields = try page.form().fields
                try expectEqual(fields["token"], page.form("/sign-out").fields["token"])
                expectNil(fields["guest"])
                expect(attempts.insert(fields["attempt"] ?? "").inserted)
                expectEqual(page.text.contains("$43.21"), user.id == users[1].id)
                expectEqual(users.filter { page.text.lowercased().contains($0.username) }.map(\.id), [user.id])
            }
            let state = try require(crowd.states.shared(crowd.id))
            expectEqual(crowd.states.rendering(of: state, for: .init(kind: .signedIn))?.isFirst, false)
        }
    }

    @Test func theThanksIncludeTheDonorsOwnGift() async throws {
        try await Crowd.run { crowd in
            let world = crowd.world
            let browser = try await crowd.browser(crowd.world.owner)
            try await world.give(500, as: world.owner)
            let thanks = "/me/gifts/" + (try await world.give(700, as: world.owner))
            expect(try await crowd.open().text.contains("0 gifts"))
            expect(try await browser.open(thanks).text.contains("$12"))

            try await crowd.pass(CauseStates.maxAge)
            try await world.give(100, as: world.owner)
            expect(try await browser.open(thanks).text.contains("$12"), "a state that has the gift is used")
        }
    }

    @Test func hidingEndsTheFeedAndTheSharedState() async throws {
        try await Crowd.run { crowd in
            let feed = CauseFeed(crowd.world.server.platform, crowd.states)
            var viewer = FeedViewer(try await feed.follow(crowd.id, for: nil))
            expect(await viewer.next() != nil)
            try await expectEqual(crowd.world.client.send(.post, "/v1/events/\(crowd.id)/hide").status, 200)
            await expectNil(viewer.next())
            try await expectEqual(crowd.open().status, 404)
            try await expectEqual(crowd.browser(crowd.world.owner).open(crowd.path).status, 200)
            for part in ["", "/total", "/live"] { try await expectEqual(crowd.open(part).status, 404) }
        }
    }

    @Test func hidingDropsTheStateOfACauseWithoutAFeed() async throws {
        try await Crowd.run { crowd in
            expect(crowd.states.shared(crowd.id) != nil)
            try await expectEqual(crowd.world.client.send(.post, "/v1/events/\(crowd.id)/hide").status, 200)
            try await crowd.pages.waitUntilUnshared(crowd.id)
            try await expectEqual(crowd.open().status, 404)
        }
    }

    @Test func aSignedInVisitorSeesAChangeToTheCauseAtOnce() async throws {
        try await Crowd.run { crowd in
            let browser = try await crowd.browser(crowd.world.client.user("berta"))
            try await expectEqual(crowd.world.client.send(.post, "/v1/events/\(crowd.id)/hide").status, 200)
            try await expectEqual(browser.open(crowd.path).status, 404)
            try await expectEqual(crowd.open().status, 404)
        }
    }

    @Test func anErasedNameLeavesThePageAndTheFeedWithTheState() async throws {
        try await Crowd.run { crowd in
            let world = crowd.world
            let donor = try await crowd.world.client.user("berta")
            try await crowd.give(as: donor, choosing: "showName")
            try await crowd.pass(CauseStates.maxAge)
            let feed = CauseFeed(world.server.platform, crowd.states)
            var early = FeedViewer(try await feed.follow(crowd.id, for: nil))
            await expectEqual(early.next()?.lowercased().contains("berta"), true)

            try await crowd.erase(donor)
            try await crowd.pass(CauseStates.maxAge)
            expect(try await !crowd.open().html.lowercased().contains("berta"))
            var late = FeedViewer(try await feed.follow(crowd.id, for: nil))
            await expectEqual(late.next()?.lowercased().contains("berta"), false)
            for viewer in [early, late] { viewer.leave() }
        }
    }

    @Test func anErasedNameLeavesAnOpenScreenWithoutAnotherGift() async throws {
        try await Crowd.run { crowd in
            let donor = try await crowd.world.client.user("berta")
            try await crowd.give(as: donor, choosing: "showName")
            try await crowd.pass(CauseStates.maxAge)
            let feed = CauseFeed(crowd.world.server.platform, crowd.states, isScreen: true, pollTimeout: .zero)
            var viewer = FeedViewer(try await feed.follow(crowd.id, for: nil))
            var update = await viewer.next()
            expectEqual(update?.lowercased().contains("berta"), true)
            try await crowd.erase(donor)
            while update?.lowercased().contains("berta") == true { update = await viewer.next() }
            expectEqual(update?.contains("1 gift"), true)
            viewer.leave()
        }
    }

    @Test func aStateThatAnAnonymousDonorHasReadDoesNotNameThem() async throws {
        try await Crowd.run { crowd in
            let donor = try await crowd.world.client.user("berta")
            try await crowd.give(as: donor, choosing: "anonymous")
            crowd.advance(by: CauseStates.maxAge)
            expect(try await crowd.browser(donor).open(crowd.path).text.contains("1 gift"))
            let state = try require(crowd.states.shared(crowd.id))
            let other = try await crowd.browser(crowd.world.client.user("carla"))
            for page in [try await crowd.open(), try await other.open(crowd.path)] {
                expectContains(page.text, "1 gift")
                expectNotContains(page.html.lowercased(), "berta")
            }
            expect(crowd.states.shared(crowd.id) === state)
        }
    }

    @Test func aSlowReadIsSharedForLongerButNotWithoutALimit() async throws {
        try await Crowd.run { crowd in
            let clock = crowd.pages.clock
            let readTime = NIOLockedValueBox(Duration.zero)
            let states = CauseStates(crowd.world.server.platform) {
                clock.withLockedValue { $0 } - readTime.withLockedValue { exchange(&$0, with: .zero) }
            }
            let stay = { for _ in 0..<PageDemand.threshold { states.count(crowd.id, isSignedIn: false) } }
            stay()
            readTime.withLockedValue { $0 = .seconds(1.5) }
            let slow = try await states.refresh(crowd.id)
            clock.withLockedValue { $0 = slow.readAt + CauseStates.maxAge * 2 }
            stay()
            expect(states.shared(crowd.id) === slow)
            clock.withLockedValue { $0 = slow.readAt + CauseStates.maxAgeUnderOverload }
            stay()
            expectNil(states.shared(crowd.id))
        }
    }

    @Test func visitorsDoNotWaitForARenderingThatWasAbandoned() async {
        let pending = PendingRendering()
        async let rendering = pending.value()
        _ = PendingRendering.Duty(pending)
        await expectNil(rendering)
    }

    @Test func aCrowdOnManyCausesMakesThemAllBusy() {
        var demand = PageDemand()
        let causes = (1...PageDemand.threshold / 2).map { EventID(UInt64($0)) }
        for id in causes + causes + [EventID(99)] { demand.count(id, isSignedIn: false) }
        expect(causes.allSatisfy(demand.isBusy))
        expect(!demand.isBusy(EventID(99)))
    }

    @Test func steadyAnonymousDemandMakesACauseBusyUntilAQuietSecond() {
        var demand = PageDemand()
        let crowded = EventID(1)
        let edited = EventID(2)
        let seconds = Int64(PageDemand.steadySeconds)
        for second in 0..<seconds {
            demand.advance(to: second)
            for _ in 0..<3 {
                demand.count(crowded, isSignedIn: false)
                demand.count(edited, isSignedIn: true)
            }
            expect(!demand.isBusy(crowded))
        }
        demand.advance(to: seconds)
        expect(demand.isBusy(crowded))
        expect(!demand.isBusy(edited))
        for _ in 0..<PageDemand.threshold { demand.count(edited, isSignedIn: true) }
        expect(demand.isBusy(edited))
        demand.advance(to: seconds + 1)
        expect(!demand.isBusy(crowded))
        expect(demand.isBusy(edited))
    }
}
