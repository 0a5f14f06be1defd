import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainTickets

extension TicketFixture {
    var accounts: Accounts { Accounts(services, secrets: SeededSecrets(), capabilities: [TicketsCapability.self]) }

    func signUp(_ username: String, name: String, email: String? = nil) async throws -> UserID {
        let profile = Profile(name: name, email: email ?? username + "@example.org")
        return try await accounts.signUp(
            .init(username: require(Username(username)), passwordHash: "", profile: profile)
        ).record.id
    }

    /// Registers a user for free places.
    @discardableResult
    func register(
        _ user: UserID,
        _ count: Int64 = 1,
        of type: TicketTypeID,
        at event: EventID
    ) async throws -> [TicketID] {
        let sale = try await buy([(type, count)], at: event, by: user, key: "\(services.ids.mint() as EventID)")
        return try await tickets.reservations.reservation(ReservationID(require(sale.ids.first)), for: user)
            .reservation.tickets
    }

    func transfer(_ ticket: TicketID, from user: UserID, to username: String) async throws {
        let key = TestDomain.key("\(ticket)", user)
        let result = try await tickets.holders.give(ticket, to: require(Username(username)), once: key) { _ in
            RecordedResponse(status: 200, content: [])
        }
        expectNil(result.refusal)
    }
}
