import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainLedger
@testable import DomainTickets

/// `galactl verify` finds violations of the invariants of places and tickets.
@Suite struct TicketVerificationTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer

    private struct Records {
        let event: EventID
        let type: TicketTypeID
        let reservation: Reservation
        var ticket: TicketID { reservation.tickets[0] }
    }

    private func scene() async throws -> Records {
        let event = try await platform.event(capacity: 10)
        let type = try await platform.type(of: event, price: 100)
        try await platform.fund()
        let bought = try await platform.buy([(type, 2)], at: event)
        _ = try await platform.reserve([(type, 1)], at: event, key: "held")
        try await expectEqual(platform.breaches(), [])
        let id = ReservationID(bought.ids[0])
        let reservation = try await platform.tickets.reservations.reservation(id, for: buyer).reservation
        return Records(event: event, type: type, reservation: reservation)
    }

    private func rules() async throws -> Set<String> {
        Set(try await Verification(platform.services.database).run().breaches.map(\.rule))
    }

    @Test func anOversoldPlaceIsFound() async throws {
        let scene = try await scene()
        platform.model.damage(TicketKeys.places(.free, of: scene.event).bytes, .counter(8))
        try await expectEqual(rules(), ["places"])
    }

    @Test func aTicketWithoutAPaidReservationIsFound() async throws {
        let scene = try await scene()
        platform.model.damage(TicketKeys.reservation(scene.reservation.id, of: buyer).bytes, nil)
        expect(try await rules().isSuperset(of: ["ticket", "ticket-sale", "index", "places-of-user"]))
    }

    @Test func aPaidReservationWithoutItsTicketIsFound() async throws {
        let scene = try await scene()
        platform.model.damage(TicketKeys.ticket(scene.ticket, of: scene.event).bytes, nil)
        try await expectEqual(rules(), ["index", "places", "ticket", "ticket-counts"])
    }

    @Test func aMissingSaleTransferIsFound() async throws {
        let scene = try await scene()
        let sale = try require(scene.reservation.sale)
        platform.model.damage(LedgerKeys.transfer(sale).bytes, nil)
        try await expectEqual(rules(), ["ticket-sale", "side-has-transfer"])
    }
}
