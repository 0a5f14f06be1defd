import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainTickets

@Suite struct TicketListTests {
    private let platform = TicketFixture()

    private func move(_ event: EventID, toHour hours: Int64) async throws {
        let start = Instant(milliseconds: UInt64(Int64(platform.services.now.milliseconds) + hours * 3_600_000))
        _ = try await platform.events.change(
            event,
            seen: platform.events.event(event).version,
            by: TicketFixture.organizer
        ) { event in
            var details = event.details
            details.starts = start
            return details
        }
    }

    private func listed(_ user: UserID) async throws -> [TicketID] {
        try await ListCursor(pageSize: 3) { try await platform.tickets.holders.listByDate(of: user, $0) }.collect().map(
            \.ticket.id
        )
    }

    @Test func comingTicketsAreFirstAndEarlierOnesFollow() async throws {
        let ada = try await platform.signUp("ada", name: "Ada")
        let bob = try await platform.signUp("bob", name: "Bob")
        var events = [EventID]()
        var sold = [TicketID]()
        for hours: Int64 in [50, -100, 10, -50, -1] {
            let event = try await platform.event()
            sold += try await platform.register(
                ada,
                2,
                of: platform.type(of: event) { $0.isTransferable = true },
                at: event
            )
            try await move(event, toHour: hours)
            events.append(event)
            if hours == 10 { try await platform.runJobs() }
        }
        try await expectEqual(listed(ada), [8, 9, 4, 5, 0, 1, 7, 6, 3, 2].map { sold[$0] })
        try await move(events[1], toHour: 20)
        try await expectEqual(listed(ada).sorted(), sold.sorted())
        try await platform.runJobs()
        try await platform.transfer(sold[4], from: ada, to: "bob")
        _ = try await platform.tickets.doors.admit(sold[8], gate: "A", nonce: "1", by: TicketFixture.organizer)
        for _ in 0..<2 {
            try await expectEqual(listed(ada), [9, 5, 2, 3, 0, 1, 8, 7, 6].map { sold[$0] })
            try await expectEqual(listed(bob), [sold[4]])
            try await expectEqual(platform.breaches(), [])
            try await platform.runJobs()
        }
    }

    @Test func aHolderOfOverAThousandTicketsIsListedOnceWithAllOfAnEvent() async throws {
        let event = try await platform.event()
        let other = try await platform.event()
        let user = TicketFixture.buyer
        func register(_ count: Int64, at event: EventID) async throws -> [TicketID] {
            try await platform.register(user, count, of: platform.type(of: event) { $0.placesPerUser = 100 }, at: event)
        }
        var sold = try await register(100, at: event)
        for _ in 0..<10 { _ = try await register(100, at: other) }
        sold += try await register(1, at: event)
        let snapshot = try await platform.services.database.snapshot()
        try await expectEqual(snapshot.tickets(of: user, for: event).map(\.id), sold)
        let first = try await snapshot.ticketHolders(of: event, after: nil)
        expectEqual(first.holders, [user])
        try await expectEqual(snapshot.ticketHolders(of: event, after: first.next).holders, [])
    }

    @Test func aGuestsLimitCountsPlacesBehindManyLaterReservations() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 100) { $0.placesPerUser = 1 }
        let guest = try await platform.services.database.transact {
            try await $0.guestUser(for: "guest@example.org", SeededSecrets()).id
        }.value
        func reserve(visit: UInt64, key: String) async throws -> String? {
            try await platform.tickets.reservations.reserve(
                ReservationDraft(event: event, items: [.init(type: type, quantity: 1)]),
                as: GuestMark(visit: visit),
                once: TestDomain.key(key, guest)
            ) { _ in RecordedResponse(status: 201, content: []) }.refusal
        }
        for visit: UInt64 in 0...200 { try await expectNil(reserve(visit: visit, key: "\(visit)")) }
        try await expectEqual(reserve(visit: 0, key: "again"), "limit-reached")
    }
}
