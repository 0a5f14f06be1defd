import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Sales, recurring gifts, payouts and labels agree on when an event without an end is over.
@Suite struct EventEndTests {
    @Test(arguments: [false, true]) func everythingEndsADayAfterTheStart(isFromEarlierRelease: Bool) async throws {
        try await SiteScene.run { site in
            let platform = site.server.platform
            // Five minutes are left, so that the access tokens outlast the event.
            let starts = platform.services.now.advanced(by: .seconds(300) - EventDetails.assumedLength)
            let details = #"{"name": "Supper", "currency": "USD", "startsAt": "\#(starts)"}"#
            let event = try await site.make("/v1/events", details, as: site.olga)
            let seat = #"{"name": "Seat", "price": 1000}"#
            let type = try await site.make("/v1/events/\(event)/ticket-types", seat, as: site.olga)
            // The rows have the same event and ticket type, with the same ids.
            if isFromEarlierRelease { try await site.server.migrate("event-without-an-end") }
            let order = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            let wallet = #""source": {"type": "wallet"}"#
            let gift = #""allocations": [{"eventId": "\#(event)", "amount": 500}], "currency": "USD", \#(wallet)"#
            let weekly = #"{\#(gift), "interval": "weekly"}"#
            let payout = #"{"from": "sales", "amount": 1000, "bankAccount": "DE89370400440532013000"}"#
            let visitor = Browser(site.client.client)

            let reservation = try await site.make("/v1/reservations", order, as: site.dora)
            try await expectComparison(
                site.post("/v1/reservations/\(reservation)/payment", "{\(wallet)}", as: site.dora).status,
                <,
                300
            )
            let recurring = try await site.make("/v1/recurring-gifts", weekly, as: site.dora)
            try await expectEqual(
                site.post("/v1/events/\(event)/payouts", payout, as: site.olga).code,
                "event-not-over"
            )
            expect(try await visitor.open("/?q=supper").text.contains("On now"))

            site.server.advance(seconds: 301)
            try await expectEqual(site.post("/v1/reservations", order, as: site.dora).code, "not-on-sale")
            try await expectEqual(site.post("/v1/recurring-gifts", weekly, as: site.dora).code, "event-closed")
            try await expectEqual(site.post("/v1/donations", "{\(gift)}", as: site.dora).status, 201)
            try await expectEqual(site.post("/v1/events/\(event)/payouts", payout, as: site.olga).status, 201)
            expect(try await visitor.open("/?q=supper").text.contains("Over"))

            site.server.advance(seconds: 8 * 86_400)
            try await site.runJobs()
            let id = try require(RecurringGiftID(recurring))
            let donor = try require(UserID(site.dora.id))
            let stopped = try await platform.registry[RecurringGifts.self].gift(id, for: donor).record
            expectEqual(stopped.uncharged.map(\.description), [event])
            try await expectEqual(platform.causes.totals(of: require(EventID(event))).raised.amount, 1_000)
        }
    }
}
