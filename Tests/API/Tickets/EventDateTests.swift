import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCore
@testable import DomainEvents
@testable import DomainTickets

/// The times that depend on an event's date.
@Suite struct EventDateTests {
    private static func instant(_ london: String) throws -> Instant {
        NamedTimeZone(storedOrUTC: "Europe/London").instant(of: try require(LocalDateTime(london)))
    }

    private static func change(_ scene: CharityScene, at path: String = "", _ body: String) async throws {
        let uri = "/v1/events/\(scene.event)" + path
        let version = try require(try await scene.get(uri).headers[.eTag])
        let changed = try await scene.client.send(.patch, uri, as: scene.owner, ifMatch: version, body: body)
        expectEqual(changed.status, 200, "\(changed.text)")
    }

    private static func order(_ scene: CharityScene, of type: String) -> String {
        #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
    }

    /// The concert is on 10 March at 19:00, and it is 1 February. British summer time begins on 30 March.
    @Test func aMoveKeepsWhatHasBegunOrEnded() throws {
        let cases: [(start: String, date: String, opening: String, deadline: String)] = [
            ("04-19T19:00", "03-03T23:59", "04-12T23:59", "04-12T23:59"),
            ("04-19T19:00", "01-20T10:00", "01-20T10:00", "01-20T10:00"),
            ("03-10T19:30", "03-03T23:59", "03-03T23:59", "03-03T23:59"),
            ("03-10T19:30", "03-10T18:00", "03-10T18:30", "03-10T18:30"),
            ("03-01T19:00", "03-03T23:59", "02-22T23:59", "02-22T23:59"),
            // These would fall in the past.
            ("02-05T19:00", "03-03T23:59", "02-01T12:00", "02-05T19:00"),
            ("02-20T19:00", "02-10T23:59", "02-01T12:00", "02-10T23:59"),
            ("01-10T19:00", "03-03T23:59", "03-03T23:59", "03-03T23:59"),
        ]
        func at(_ time: String) throws -> Instant { try Self.instant("2031-" + time) }
        func concert(_ start: String, until end: String? = nil) throws -> EventDetails {
            var details = EventDetails(name: "Concert")
            details.starts = try at(start)
            details.ends = try end.map(at)
            details.timeZone = "Europe/London"
            return details
        }
        let planned = try concert("03-10T19:00", until: "03-10T22:00")
        let now = try at("02-01T12:00")
        for row in cases {
            let shift = try require(EventShift(from: planned, to: try concert(row.start)))
            try expectEqual(shift.opening(at(row.date), at: now), at(row.opening), "\(row)")
            try expectEqual(shift.deadline(at(row.date), at: now), at(row.deadline), "\(row)")
        }
        let postponed = try require(EventShift(from: planned, to: try concert("04-19T19:00")))
        try expectEqual(postponed.deadline(at("03-10T18:00"), at: at("03-11T09:00")), at("04-19T18:00"))
        let corrected = try require(EventShift(from: try concert("01-10T19:00"), to: planned))
        try expectEqual(corrected.deadline(at("03-03T23:59"), at: now), at("03-03T23:59"))
        let extended = try require(EventShift(from: planned, to: try concert("03-10T19:00", until: "03-11T22:00")))
        try expectEqual(extended.deadline(at("03-10T22:00"), at: now), at("03-11T22:00"))
    }

    /// Buys a ticket for 100. A free one would have no deadline for returns.
    private static func buy(_ scene: CharityScene, _ type: String, as buyer: TestUser) async throws -> String {
        let topUp = #"{"amount": 100, "currency": "USD", "source": "tok_ok"}"#
        try await scene.create("/v1/wallet/top-ups", topUp, as: buyer)
        let sale = try await scene.create("/v1/reservations", order(scene, of: type), as: buyer)
        try await scene.create("/v1/reservations/\(sale)/payment", #"{"source": {"type": "wallet"}}"#, as: buyer)
        return sale
    }

    @Test func salesReturnsAndPromoCodesMoveWithTheEvent() async throws {
        try await CharityScene.run { scene in
            let uri = "/v1/events/\(scene.event)"
            try await Self.change(scene, #"{"startsAt": "2031-03-10T19:00:00Z", "timeZone": "Europe/London"}"#)
            let seat = """
                {"name": "Seat", "price": 100, "saleStartsAt": "2020-01-01T00:00:00Z", \
                "saleEndsAt": "2031-03-10T18:00:00Z", "refundableUntil": "2031-03-03T12:00:00Z"}
                """
            let type = try await scene.create(uri + "/ticket-types", seat)
            let code = #"{"code": "EARLY", "percentOff": 10, "endsAt": "2031-02-01T12:00:00Z"}"#
            try await expectEqual(scene.post(uri + "/promo-codes", code).status, 201)
            let berta = try await scene.client.user("berta")
            let sale = try await Self.buy(scene, type, as: berta)
            func dates() async throws -> [String?] {
                let found = try await scene.get(uri + "/ticket-types/\(type)").json
                let code = try await scene.get(uri + "/promo-codes").json["items"].array?.first
                let times = [found["saleStartsAt"], found["saleEndsAt"], found["refundableUntil"], code?["endsAt"]]
                return times.map { $0?.string.map { String($0.prefix(13)) } }
            }

            let browser = try await scene.browser(scene.owner)
            let form = try await browser.open("/organize/\(scene.event)/edit").form()
            _ = try await browser.send(form, ["startsAt": "2031-04-19T19:00"])
            try await expectEqual(dates(), ["2020-01-01T00", "2031-04-19T17", "2031-04-12T11", "2031-03-13T12"])
            let list = try await browser.open("/organize/\(scene.event)/tickets").text
            expect(list.contains(#/Sale ends \w+,? 19 April/#), "\(list)")

            try await Self.change(scene, #"{"startsAt": "2031-02-10T19:00:00Z"}"#)
            try await expectEqual(dates(), ["2020-01-01T00", "2031-02-10T18", "2031-02-03T12", "2031-01-04T12"])
            // The sold ticket keeps the deadline that it was sold with.
            try await scene.advance(to: "2031-02-10T18:30:00Z")
            try await expectEqual(scene.post("/v1/reservations/\(sale)/refunds", "{}", as: berta).status, 201)
        }
    }

    @Test func correctingAMistypedDateLosesNothing() async throws {
        try await CharityScene.run { scene in
            let uri = "/v1/events/\(scene.event)"
            func move(to day: String) async throws {
                try await Self.change(scene, #"{"startsAt": "\#(day)T19:00:00Z", "endsAt": "\#(day)T22:00:00Z"}"#)
                try await scene.runJobs(after: .seconds(60))
            }
            try await scene.advance(to: "2031-06-01T12:00:00Z")
            try await move(to: "2031-09-01")
            let early = """
                {"name": "Early", "price": 100, "saleEndsAt": "2031-07-01T12:00:00Z", \
                "refundableUntil": "2031-08-01T12:00:00Z"}
                """
            let type = try await scene.create(uri + "/ticket-types", early)
            let late = #"{"name": "Late", "price": 100, "saleStartsAt": "2031-07-01T12:00:00Z"}"#
            try await scene.create(uri + "/ticket-types", late)
            let code = #"{"code": "JULY", "percentOff": 10, "startsAt": "2031-07-01T12:00:00Z"}"#
            try await expectEqual(scene.post(uri + "/promo-codes", code).status, 201)
            let berta = try await scene.client.user("berta")
            let sale = try await Self.buy(scene, type, as: berta)
            let box = try await scene.create(uri + "/ticket-types", #"{"name": "Box", "price": 0, "quantity": 1}"#)
            try await scene.create("/v1/reservations", Self.order(scene, of: box))
            try await scene.create(uri + "/waitlist", #"{"ticketTypeId": "\#(box)", "quantity": 1}"#, as: berta)
            try await scene.runJobs(after: .seconds(60))
            func state() async throws -> [String] {
                var lists: [String] = []
                for list in ["ticket-types", "promo-codes", "waitlist"] {
                    lists.append(try await scene.get(uri + "/" + list).text)
                }
                return lists
            }

            let planned = try await state()
            for mistyped in ["2032-09-01", "2031-06-03", "2030-09-01"] {
                try await move(to: mistyped)
                try await move(to: "2031-09-01")
                try await expectEqual(state(), planned, "\(mistyped)")
            }

            // A correction does not undo an edit.
            try await Self.change(scene, at: "/ticket-types/\(type)", #"{"saleEndsAt": "2031-07-10T12:00:00Z"}"#)
            try await move(to: "2031-09-02")
            let edited = try await scene.get(uri + "/ticket-types/\(type)").json
            expectEqual(edited["saleEndsAt"].string?.prefix(10), "2031-07-11")

            try await scene.advance(to: "2031-08-03T12:00:00Z")
            let refused = try await scene.post("/v1/reservations/\(sale)/refunds", "{}", as: berta)
            expectContains(refused.text, "can no longer be returned")
        }
    }

    @Test func offersNearTheStartGiveTheNextInLineATurn() async throws {
        try await CharityScene.run { scene in
            let uri = "/v1/events/\(scene.event)"
            let starts = scene.server.backend.estimatedNow.instant.advanced(by: .seconds(3_600))
            try await Self.change(scene, #"{"startsAt": "\#(starts)"}"#)
            let type = try await scene.create(uri + "/ticket-types", #"{"name": "Seat", "price": 100, "quantity": 1}"#)
            try await scene.create("/v1/reservations", Self.order(scene, of: type))
            var users: [UserID] = []
            for name in ["berta", "carla", "dora", "erik"] {
                let user = try await scene.client.user(name)
                try await scene.create(uri + "/waitlist", #"{"ticketTypeId": "\#(type)", "quantity": 1}"#, as: user)
                users.append(try require(UserID(user.id)))
            }
            // The first hold ends 50 minutes before the start.
            try await scene.runJobs(after: .seconds(601))
            var minutes: [Int64] = []
            for user in users {
                try await scene.runJobs(after: .seconds(1))
                let offers = try await scene.server.platform.tickets.reservations.list(of: user, PageRequest())
                let offer = try require(offers.items.first).reservation
                let length = offer.expires.duration(since: offer.made)
                minutes.append(length.components.seconds / 60)
                try await scene.runJobs(after: length)
            }
            expectEqual(minutes, [24, 12, 10, 10])
        }
    }

    @Test func thePageOffersOnlyGiftsThatCanRepeat() async throws {
        try await CharityScene.run { scene in
            let now = scene.server.platform.services.now
            func day(_ days: Int) -> String { #""\#(now.advanced(by: .seconds(days * 86_400)))""# }
            let cases = [
                (#""location": "Hall""#, ["once", "weekly", "monthly", "yearly"]),
                (#""startsAt": \#(day(40))"#, []),
                (#""startsAt": \#(day(-2))"#, []),
                (#""endsAt": \#(day(100))"#, ["once", "weekly", "monthly"]),
                (#""startsAt": \#(day(-2)), "endsAt": \#(day(20))"#, ["once", "weekly"]),
            ]
            for (dates, expected) in cases {
                let event = try await scene.create("/v1/events", #"{"name": "Concert", "currency": "USD", \#(dates)}"#)
                let page = try await Browser(scene.client.client).open("/causes/\(event)?amount=40&interval=monthly")
                let offered = page.html.matches(of: #/name="interval" value="(\w+)"/#).map { String($0.1) }
                expectEqual(offered, expected, "\(dates)")
                expectEqual(page.html.contains("Give $40 every month"), expected.contains("monthly"), "\(dates)")
            }
        }
    }
}
