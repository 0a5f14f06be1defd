import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainTickets

/// Places that organizers give away.
@Suite struct ComplimentaryTests {
    private let platform = TicketFixture()
    private let organizer = TicketFixture.organizer
    private let guest = UserID(30)

    private func give(
        _ items: [(TicketTypeID, Int64)],
        at event: EventID,
        to receiver: UserID? = nil,
        by user: UserID = TicketFixture.organizer,
        key: String
    ) async throws -> IdempotentResult {
        let draft = ReservationDraft(event: event, items: items.map { .init(type: $0.0, quantity: $0.1) })
        let key = TestDomain.key(key, user, route: "POST /v1/reservations")
        return try await platform.tickets.reservations.giveAway(draft, to: receiver, once: key) { shown in
            let codes = (shown.tickets ?? []).compactMap(\.code)
            let parts = [shown.reservation.id.description, shown.status.name] + codes
            return RecordedResponse(status: 201, content: Array(parts.joined(separator: " ").utf8))
        }
    }

    @Test func blockedPlacesAreUsedFirst() async throws {
        let event = try await platform.event(capacity: 6)
        let type = try await platform.type(of: event, price: 100, quantity: 5) { details in
            details.blocked = 2
            details.placesPerUser = 1
            details.saleEnds = Instant(milliseconds: 1)
        }
        let given = try await give([(type, 3)], at: event, key: "a")
        expectEqual(given.status, 201)
        expectEqual(given.codes.count, 3)
        expect(try await give([(type, 3)], at: event, key: "a").isReplay)
        let places = try await platform.tickets.types.availability(of: event).types[0].places
        expectEqual(places.sold, 3)
        expectEqual(places.blocked, 0)
        expectEqual(places.available, 2)
        expectEqual(places.held, 0)
        try await expectEqual(give([(type, 3)], at: event, key: "b").refusal, "sold-out")
        try await expectEqual(platform.scan(given.codes[0], nonce: "a").verdict, .valid)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [nil, 1])
    func goingLiveBlocksThePlacesThatOrganizersLastSet(changed: Int64?) async throws {
        let event = try await platform.event(capacity: 6)
        let type = try await platform.type(of: event, price: 100, quantity: 5) { $0.blocked = 2 }
        _ = try await give([(type, 3)], at: event, key: "a")
        if let changed { try await platform.change(type, of: event) { $0.blocked = changed } }
        var carryOver = CarryOver(Capabilities.all)
        for row in platform.model.contents { try carryOver.read(row) }
        let live = TicketFixture()
        for row in try carryOver.finish(newSigningKey: { ([1], [2]) }) { live.model.damage(row.key, row.entry.content) }
        let places = try await live.tickets.types.availability(of: event).types[0].places
        expectEqual(places.blocked, changed ?? 2)
        expectEqual(places.available, 5 - places.blocked)
        expectEqual(places.held, 0)
    }

    /// They can also be revoked by a refund.
    @Test func complimentaryPlacesDoNotCountTowardsTheUserLimit() async throws {
        let event = try await platform.event(capacity: 6)
        let type = try await platform.type(of: event, price: 100) { $0.placesPerUser = 1 }
        let given = try await give([(type, 2)], at: event, key: "a")
        try await platform.fund(organizer)
        let bought = try await platform.buy([(type, 1)], at: event, by: organizer)
        expectEqual(bought.status, 200)
        let id = ReservationID(given.ids[0])
        let key = TestDomain.key("back", organizer)
        let back = try await platform.tickets.reservations.refund(id, RefundDraft(), once: key) { refund in
            RecordedResponse(status: 201, content: Array("\(refund.part.amount)".utf8))
        }
        expectEqual(back.ids, [0])
        try await expectEqual(platform.tickets.types.availability(of: event).capacity.available, 5)
        try await expectEqual(platform.breaches(), [])
        try await platform.runJobs()
        try await expectEqual(platform.breaches(), [])
    }

    @Test func onlyOrganizersIssueThemAndOnlyToExistingUsers() async throws {
        let event = try await platform.event()
        let type = try await platform.type(of: event, price: 100)
        let refused = await expectThrows(DomainError.self) {
            try await give([(type, 1)], at: event, by: guest, key: "a")
        }
        expectEqual(refused?.code, "forbidden")
        let unknown = await expectThrows(DomainError.self) {
            try await give([(type, 1)], at: event, to: guest, key: "b")
        }
        expectEqual(unknown?.faults.first?.code, "unknown-user")
        let name = try require(Username("guest"))
        let profile = Profile(name: "A guest", email: "guest@example.org")
        let accounts = Accounts(platform.services, secrets: SeededSecrets())
        let ada = try await accounts.signUp(.init(username: name, passwordHash: "", profile: profile)).record.id
        // Only the guest gets the codes, in their ticket list.
        try await expectEqual(give([(type, 1)], at: event, to: ada, key: "d").codes, [])
        expect(try await platform.tickets.holders.list(of: ada, PageRequest()).items.first?.code != nil)
        let other = await expectThrows(DomainError.self) { try await give([(type, 1)], at: EventID(5), key: "c") }
        expectEqual(other?.faults.first?.code, "unknown-event")
        try await expectEqual(platform.breaches(), [])
    }
}
