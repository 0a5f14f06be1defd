import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainTickets

/// Waitlisted users keep their turn, and refusals give their reason.
@Suite struct TicketAvailabilityTests {
    private let platform = TicketFixture()
    private let waiter = UserID(11)

    /// An event whose only place is held, with one user on the waitlist.
    private func soldOut() async throws -> (EventID, TicketTypeID) {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 100, quantity: 1)
        _ = try await platform.reserve([(type, 1)], at: event, key: "a")
        _ = try await platform.tickets.waitlist.join(event, for: type, quantity: 1, once: nil, by: waiter) { _ in
            RecordedResponse(status: 201, content: [])
        }
        return (event, type)
    }

    private func statuses() async throws -> [WaitlistEntry.Status] {
        try await platform.tickets.waitlist.list(of: waiter, PageRequest()).items.map(\.status)
    }

    @Test func aPlaceThatGoesOnSaleLaterIsKeptForTheWaitlist() async throws {
        let (event, type) = try await soldOut()
        let starts = platform.services.now.advanced(by: .seconds(60))
        try await platform.change(type, of: event) {
            $0.quantity = 3
            $0.saleStarts = starts
        }
        try await platform.runJobs()
        try await expectEqual(statuses(), [.waiting])
        platform.model.advance(by: .seconds(61))
        // Newcomers are there before the timer has run, and get only the other place.
        try await expectEqual(platform.reserve([(type, 2)], at: event, by: UserID(12), key: "b").refusal, "sold-out")
        try await expectEqual(platform.reserve([(type, 1)], at: event, by: UserID(12), key: "c").status, 201)
        try await platform.runJobs()
        try await expectEqual(statuses(), [.offered])
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aCodeThatCoversFewerPlacesSaysHowMany() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 1_000)
        let code = PromoCode("HALF", for: event, discount: .percent(50), budget: 1_000)
        _ = try await platform.tickets.promoCodes.make(code, by: TicketFixture.organizer, once: nil) { _ in
            RecordedResponse(status: 201, content: [])
        }
        func detail(_ places: Int64, key: String) async throws -> String? {
            let result = try await platform.reserve([(type, places)], at: event, key: key) { $0.promoCode = "half" }
            if case .refused(let error) = result.conclusion { return error.detail } else { return nil }
        }
        try await expectEqual(detail(3, key: "a"), "The promo code covers only 2 of these places.")
        try await expectNil(detail(2, key: "b"))
        try await expectEqual(detail(1, key: "c"), "The promo code is used up.")
    }

    @Test func eachHolderIsListedOnceOverAllPages() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event) { $0.placesPerUser = 100 }
        for (key, user, count) in [("a", 7, 60), ("b", 8, 60), ("c", 7, 1), ("d", 9, 1)] as [(String, UInt64, Int64)] {
            try await expectEqual(platform.reserve([(type, count)], at: event, by: UserID(user), key: key).status, 201)
        }
        let snapshot = try await platform.services.database.snapshot()
        let first = try await snapshot.ticketHolders(of: event, after: nil)
        try require(first.next != nil)
        let second = try await snapshot.ticketHolders(of: event, after: first.next)
        expectEqual(first.holders + second.holders, [UserID(7), UserID(8), UserID(9)])
        expectNil(second.next)
    }
}
