import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Runs the same cases on an event's page with accounts and with guests.
@Suite struct OwnPlacesTests {
    enum Identity: CaseIterable {
        case account
        case guest
    }

    /// A visitor in a browser of their own.
    struct Person: Sendable {
        let browser: Browser
        let address: String
        /// What they type into a form besides their choice.
        let details: [String: String]

        func send(_ page: Browser.Window, _ choice: [String: String]) async throws -> Browser.Window {
            try await browser.send(page.form(), choice.merging(details) { first, _ in first })
        }
    }

    /// A concert with eight places, of which one person may have six.
    struct Concert: Sendable {
        let scene: GuestScene
        let identity: Identity
        let path: String
        let seat: String

        var waitlist: String { "\(path)/waitlist?type=\(seat)" }

        init(_ scene: GuestScene, _ identity: Identity, price: Int = 1_200) async throws {
            let token = scene.organizer.accessToken
            let event = #"{"name": "Concert", "currency": "USD", "capacity": 8}"#
            let type = #"{"name": "Seat", "price": \#(price), "quantity": 8, "maxPerUser": 6}"#
            self.scene = scene
            self.identity = identity
            path = "/events/" + (try await scene.make("/v1/events", event, token))
            seat = try await scene.make("/v1\(path)/ticket-types", type, token)
        }

        func person(_ name: String) async throws -> Person {
            let browser = Browser(scene.client.client)
            let address = "\(name)@example.org"
            if identity == .account { try await browser.signUp(name, name: name) }
            let details = identity == .guest ? ["name": name, "email": address] : [:]
            return Person(browser: browser, address: address, details: details)
        }

        func hold(_ seats: Int, for person: Person) async throws -> Browser.Window {
            try await person.send(person.browser.open(path), ["places1": "\(seats)"])
        }

        func wait(for seats: Int, _ person: Person) async throws -> Browser.Window {
            try await person.send(person.browser.open(waitlist), ["places": "\(seats)"])
        }

        /// Takes seats for the organizer, and returns the reservation's path in the API.
        @discardableResult func take(_ seats: Int) async throws -> String {
            let id = path.dropFirst("/events/".count)
            let body = #"{"eventId": "\#(id)", "items": [{"ticketTypeId": "\#(seat)", "quantity": \#(seats)}]}"#
            return "/v1/reservations/" + (try await scene.make("/v1/reservations", body, scene.organizer.accessToken))
        }

        func addType(_ type: String) async throws {
            _ = try await scene.make("/v1\(path)/ticket-types", type, scene.organizer.accessToken)
        }

        func held() async throws -> Int64 {
            let id = try require(EventID(String(path.dropFirst("/events/".count))))
            return try await scene.server.platform.tickets.types.availability(of: id).capacity.held
        }

        func pay(_ hold: Browser.Window, _ person: Person) async throws -> Browser.Window {
            _ = try await person.browser.send(hold.form(), ["source": "card"])
            return try await scene.payByCard(person.browser)
        }
    }

    enum Case: CaseIterable {
        case findingAndChanging, goingBack, renewing, scarcity, exceedingACode
        case waiting, takingAnOffer, leavingAnOffer
    }

    @Test func holdingThePlacesAgainKeepsThePromoCode() async throws {
        try await GuestScene.run { scene in
            let concert = try await Concert(scene, .account)
            let code = #"{"code": "A&B", "percentOff": 25}"#
            _ = try await scene.send(.post, "/v1\(concert.path)/promo-codes", scene.organizer.accessToken, code)
            let ann = try await concert.person("ann")
            let held = try await ann.send(ann.browser.open(concert.path), ["places1": "1", "code": "A&B"])
            try await scene.runJobs(after: .seconds(3_600))
            let expired = try await ann.browser.open(held.address)
            let link = try require(expired.html.firstMatch(of: #/href="([^"]+)#tickets"/#)?.1, "\(expired.text)")
            let again = try await ann.send(ann.browser.open(link.replacing("&amp;", with: "&").description), [:])
            expectContains(again.text, "$9")
        }
    }

    @Test(arguments: Case.allCases, Identity.allCases)
    func accountsAndGuestsCanDoTheSame(_ tested: Case, _ identity: Identity) async throws {
        try await GuestScene.run { scene in
            let concert = try await Concert(scene, identity)
            let vera = try await concert.person("vera")
            switch tested {
            case .findingAndChanging: try await findAndChangeTheLastSeats(concert, vera)
            case .goingBack: try await goBackAndChooseAgain(concert, vera)
            case .renewing: try await renew(concert, vera)
            case .scarcity: try await seeWhatIsForSale(concert, vera)
            case .exceedingACode: try await exceedAPromoCode(concert, vera)
            case .waiting: try await waitAndLeave(concert, vera)
            case .takingAnOffer: try await takeAnOffer(concert, vera)
            case .leavingAnOffer: try await leaveAnOffer(concert, vera)
            }
        }
    }

    // MARK: Holds

    private func findAndChangeTheLastSeats(_ concert: Concert, _ vera: Person) async throws {
        try await concert.take(4)
        try await concert.addType(#"{"name": "Child", "price": 600}"#)
        let first = try await concert.hold(4, for: vera)
        let page = try await vera.browser.open(concert.path)
        expectContains(page.text, "Four tickets held for you")
        expectContains(page.html, first.address)
        try expectEqual(page.form().fields["places1"], "4")

        let refused = try await vera.browser.send(page.form(), ["places2": "1"])
        expectContains(refused.text, "There are not enough tickets left")
        expectContains(refused.html, first.address)

        let changed = try await vera.browser.send(refused.form(), ["places1": "2", "places2": "1"])
        expectContains(changed.text, "Three tickets are held for you")
        try await expectEqual(concert.held(), 7)
        try await expectContains(vera.browser.open(first.address).text, "The tickets were released")
        try await expectContains(concert.pay(changed, vera).text, "You have three tickets")
        expectEqual(concert.scene.world.charges(at: concert.scene.now).map(\.amount), [3_000])
    }

    /// The back button shows the form from before the hold.
    private func goBackAndChooseAgain(_ concert: Concert, _ vera: Person) async throws {
        let page = try await vera.browser.open(concert.path)
        _ = try await vera.send(page, ["places1": "6"])
        let changed = try await vera.send(page, ["places1": "5"])
        expectContains(changed.text, "Five tickets are held for you")
        try await expectEqual(vera.send(page, ["places1": "5"]).address, changed.address)
        try await expectEqual(concert.held(), 5)

        // A hold whose payment has begun is not replaced.
        _ = try await vera.browser.send(changed.form(), ["source": "card"])
        _ = try await vera.send(page, ["places1": "1"])
        try await expectEqual(concert.held(), 6)
    }

    /// A change does not extend a hold.
    private func renew(_ concert: Concert, _ vera: Person) async throws {
        _ = try await concert.hold(2, for: vera)
        try await concert.scene.runJobs(after: .seconds(400))
        let changed = try await concert.hold(3, for: vera)
        try await concert.scene.runJobs(after: .seconds(300))
        let expired = try await vera.browser.open(changed.address)
        expectContains(expired.text, "Your tickets are no longer held")
        let again = try require(expired.html.firstMatch(of: #/href="(/events/[0-9]+\?places[^"#]*)/#)?.1)
        let renewed = try await vera.browser.send(vera.browser.open(String(again)).form())
        expectContains(renewed.text, "Three tickets are held for you")
        try await expectEqual(concert.held(), 3)
    }

    /// The uses of the hold that a change replaces are available to it.
    private func exceedAPromoCode(_ concert: Concert, _ vera: Person) async throws {
        let code = #"{"code": "HALF", "percentOff": 50, "maxTickets": 3}"#
        _ = try await concert.scene.send(
            .post,
            "/v1\(concert.path)/promo-codes",
            concert.scene.organizer.accessToken,
            code
        )
        _ = try await vera.send(vera.browser.open(concert.path), ["places1": "2", "code": "half"])
        try await expectContains(concert.hold(4, for: vera).text, "This code is good for only 3 more tickets")
    }

    private func seeWhatIsForSale(_ concert: Concert, _ vera: Person) async throws {
        try await concert.addType(#"{"name": "Surplus", "price": 600, "quantity": 0}"#)
        let plenty = try await vera.browser.open(concert.path)
        for text in ["Surplus", "tickets left", "Join the waitlist"] { expectNotContains(plenty.text, text) }
        try expectEqual(plenty.form().fields["places1"], "1")
        try await concert.take(6)
        let scarce = try await vera.browser.open(concert.path)
        expectContains(scarce.text, "2 left")
        expectContains(scarce.html, concert.waitlist)
    }

    // MARK: The waitlist

    private func waitAndLeave(_ concert: Concert, _ vera: Person) async throws {
        try await concert.take(6)
        try await expectEqual(vera.browser.open(concert.waitlist).form().fields["places"], "3")
        let waiting = try await concert.wait(for: 4, vera)
        expectContains(waiting.text, "You are on the waitlist For four tickets: Seat")
        let page = try await vera.browser.open(concert.path)
        expectContains(page.text, "You are on the waitlist for four tickets")
        expectNotContains(page.text, "Join the waitlist")

        let leave = try Self.leaveForm(of: waiting)
        let other = try await concert.person("walter")
        let own = try await concert.wait(for: 3, other)
        try await expectEqual(other.browser.send(Self.leaveForm(of: own).sent(to: leave.action)).status, 404)
        for _ in 0..<2 {
            let left = try await vera.browser.send(leave)
            expectEqual(left.address, concert.path)
            expectNotContains(left.text, "You are on the waitlist")
        }
    }

    /// The seats that a changed hold keeps are not offered, although they would suit the first in the queue.
    private func takeAnOffer(_ concert: Concert, _ vera: Person) async throws {
        let holder = try await concert.person("hanna")
        let first = try await concert.person("frida")
        try await concert.take(4)
        _ = try await concert.hold(4, for: holder)
        _ = try await concert.wait(for: 4, first)
        _ = try await concert.wait(for: 1, vera)
        try await expectContains(concert.hold(3, for: holder).text, "Three tickets are held for you")
        expect(try await concert.scene.mails(to: vera.address).contains { $0.contains("Gala-Notice: places-offered") })

        let page = try await vera.browser.open(concert.path)
        expectContains(page.text, "One ticket held for you")
        for text in ["You are on the waitlist", "Change my tickets"] { expectNotContains(page.text, text) }
        try await expectContains(concert.pay(vera.browser.open(concert.waitlist), vera).text, "You have one ticket")
        try await expectContains(first.browser.open(concert.path).text, "You are on the waitlist for four tickets")
    }

    private func leaveAnOffer(_ concert: Concert, _ vera: Person) async throws {
        let holder = try await concert.person("hanna")
        let next = try await concert.person("nelly")
        try await concert.take(6)
        let held = try await concert.hold(2, for: holder)
        let waiting = try await concert.wait(for: 2, vera)
        _ = try await concert.wait(for: 2, next)
        _ = try await holder.browser.send(held.form(held.address + "/release"))
        try await concert.scene.runJobs()
        try await expectContains(vera.browser.open(concert.path).text, "Two tickets held for you")

        try await expectNotContains(vera.browser.send(Self.leaveForm(of: waiting)).text, "held for you")
        try await concert.scene.runJobs()
        try await expectContains(next.browser.open(concert.path).text, "Two tickets held for you")
    }

    private static func leaveForm(of page: Browser.Window) throws -> Browser.WebForm {
        try page.form(String(require(page.html.firstMatch(of: #/action="(/waitlist/[0-9]+/leave)"/#)?.1)))
    }

    // MARK: Only for guests

    @Test func typingAGuestsAddressNeitherOpensNorBlocksTheirEntry() async throws {
        try await GuestScene.run { scene in
            let concert = try await Concert(scene, .guest)
            let vera = try await concert.person("vera")
            let stranger = try await concert.person("vera")
            let taken = try await concert.take(2)
            _ = try await concert.pay(concert.hold(6, for: stranger), stranger)
            try await expectContains(concert.wait(for: 3, stranger).text, "You are on the waitlist For three tickets")
            let form = try await vera.browser.open(concert.waitlist)
            let waiting = try await vera.send(form, ["places": "2"])
            expectContains(waiting.text, "You are on the waitlist For two tickets")
            // One visit still has only one entry.
            try await expectContains(vera.send(form, ["places": "1"]).text, "You are on the waitlist For two tickets")
            try await expectNotContains(stranger.browser.open(concert.path).text, "on the waitlist for two tickets")
            try await expectEqual(stranger.browser.send(Self.leaveForm(of: waiting)).status, 404)

            let owner = Browser(scene.client.client)
            _ = try await owner.send(owner.open("/guest/sign-in?token=\(scene.signInLink())").form())
            let all = try await owner.open(concert.path).text
            for count in ["two", "three"] { expectContains(all, "You are on the waitlist for \(count) tickets") }
            let links = try await owner.open(concert.path).html.matches(of: #/href="([^"]*entry=[0-9]+)"/#)
            expectEqual(links.count, 2)
            for (link, count) in zip(links, ["two", "three"]) {
                let address = String(link.1).replacing("&amp;", with: "&")
                try await expectContains(owner.open(address).text, "For \(count) tickets")
                try await expectContains(stranger.browser.open(address).text, "For three tickets")
            }

            // The stranger's six seats do not count towards the limit of the offer.
            _ = try await scene.send(.delete, taken, scene.organizer.accessToken)
            try await scene.runJobs()
            try await expectContains(vera.browser.open(concert.path).text, "Two tickets held for you")
            try await expectNotContains(stranger.browser.open(concert.path).text, "Two tickets held for you")
        }
    }

    @Test(arguments: [0, 1_200])
    func offersToOneClientsGuestsAreLimitedUntilTheyAreTaken(price: Int) async throws {
        try await GuestScene.run { scene in
            let concert = try await Concert(scene, .guest, price: price)
            let token = scene.organizer.accessToken
            try await scene.patch("/v1\(concert.path)", #"{"capacity": 1}"#, token)
            try await concert.take(1)
            var guests: [Person] = []
            for number in 1...5 { guests.append(try await concert.person("guest\(number)")) }
            for guest in guests { _ = try await concert.wait(for: 4, guest) }
            let member = Person(browser: Browser(scene.client.client), address: "mia@example.org", details: [:])
            try await member.browser.signUp("mia", name: "Mia")
            _ = try await concert.wait(for: 2, member)

            // The client gets two offers of the 20 new places, and the account after it is served too.
            try await scene.patch("/v1\(concert.path)/ticket-types/\(concert.seat)", #"{"quantity": 21}"#, token)
            try await scene.patch("/v1\(concert.path)", #"{"capacity": 21}"#, token)
            try await scene.runJobs()
            try await expectContains(member.browser.open(concert.path).text, "Two tickets held for you")
            try await expectContains(guests[1].browser.open(concert.path).text, "Four tickets held for you")
            try await expectContains(guests[2].browser.open(concert.path).text, "You are on the waitlist")

            for guest in guests.prefix(2) { try await acceptOffer(concert, guest, isFree: price == 0) }
            try await scene.runJobs()
            try await expectContains(guests[2].browser.open(concert.path).text, "Four tickets held for you")
            try await expectContains(guests[3].browser.open(concert.path).text, "You are on the waitlist")
            try await scene.server.verify()
        }
    }

    private func acceptOffer(_ concert: Concert, _ guest: Person, isFree: Bool) async throws {
        let offer = try await guest.browser.open(concert.waitlist)
        guard isFree else { return try await expectContains(concert.pay(offer, guest).text, "You have four tickets") }
        let emails = try await concert.scene.mails(to: guest.address).joined()
        let link = try require(emails.firstMatch(of: #/\/guest/open\?token=[0-9A-Za-z]+/#)?.0)
        let confirmation = try await guest.browser.open(String(link))
        try await expectContains(guest.browser.send(confirmation.form()).text, "You have four tickets")
    }

    @Test func manyEntriesDoNotFloodAnAddressWhenTheEventIsCancelled() async throws {
        try await GuestScene.run { scene in
            let concert = try await Concert(scene, .guest)
            try await concert.take(6)
            for _ in 0..<14 { _ = try await concert.wait(for: 3, concert.person("vera")) }
            _ = try await scene.send(.post, "/v1\(concert.path)/cancel", scene.organizer.accessToken)
            let emails = try await scene.mails(to: "vera@example.org")
            expectEqual(emails.count { $0.contains("Concert") }, 10)
        }
    }

    @Test func aGuestWhoHasWaitedForWeeksConfirmsAFreeOfferByEmail() async throws {
        try await GuestScene.run { scene in
            let concert = try await Concert(scene, .guest, price: 0)
            try await concert.take(6)
            _ = try await concert.wait(for: 3, concert.person("vera"))
            try await concert.scene.runJobs(after: .seconds(15 * 86_400))
            let token = scene.organizer.accessToken
            try await scene.patch("/v1\(concert.path)", #"{"capacity": 9}"#, token)
            try await scene.patch("/v1\(concert.path)/ticket-types/\(concert.seat)", #"{"quantity": 9}"#, token)

            let links = try await scene.links("/guest/open")
            expectEqual(links.count, 1)
            let browser = Browser(scene.client.client)
            let offer = try await browser.open("/guest/open?token=\(require(links.first))")
            try await expectContains(browser.send(offer.form()).text, "You have three tickets")
        }
    }

    @Test func erasingAGuestRemovesTheNamesFromTheEntriesOfAllVisits() async throws {
        try await GuestScene.run { scene in
            let concert = try await Concert(scene, .guest)
            try await concert.take(6)
            let names = ["Vera Verity", "Vera Second"]
            for name in names {
                let browser = Browser(scene.client.client)
                let typed = ["places": "3", "name": name, "email": GuestScene.address]
                _ = try await browser.send(browser.open(concert.waitlist).form(), typed)
            }
            let token = try await scene.token(of: scene.signInLink())
            let export = try await scene.send(.get, "/v1/guests/me/export", token).text
            for name in names { expectContains(export, name) }
            try await expectComparison(scene.send(.delete, "/v1/guests/me", token).status, <, 300)
            try await scene.runJobs()
            for name in names { try await expectEqual(scene.tables(containing: name), []) }
        }
    }
}
