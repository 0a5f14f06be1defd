import DomainAccounts
package import DomainCore
package import KVStore

/// A ``Promiser`` with the name and address that the event's team may see.
package struct NamedPromiser: Sendable {
    package let promiser: Promiser
    /// The name to show. For a buyer without a name, it is the name on their first ticket.
    package let name: String?
    /// The person's own name. Their consent to be named covers only this name.
    package let ownName: String?
    /// The person's email address. The caller must show it only to organizers.
    package let email: String?
    /// The number of the person's current paddle, or else of the one that they held last.
    package let paddle: Int64?
}

extension RecordView {
    /// Returns an event's reservation that has tickets, or had them.
    ///
    /// - Throws: ``DomainError`` `not-found`.
    package func sale(_ id: ReservationID, of event: EventID) async throws -> Reservation {
        guard let holder = try await record(ReservationHolder.self, at: TicketKeys.holder(of: id))?.record.user,
            let found = try await reservation(id, of: holder), found.event == event, found.isSold
        else { throw DomainError.notFound }
        return found
    }
}

extension Snapshot {
    /// Returns the given promisers of an event with their names, in order. It checks no permission.
    package func promisers(
        _ ids: [(id: PromiserID, party: ReservationID, buyer: UserID)],
        at event: EventID
    ) async throws -> [NamedPromiser] {
        let stored: [Promiser?] = try await optionalRecords(at: ids.map { Promiser.key($0.id, at: event) })
        let keys = ids.map { TicketKeys.reservation($0.party, of: $0.buyer) }
        let sales: [Reservation] = try await records(at: keys).map(\.record)
        return try await named(zip(stored, sales).map { $0 ?? Promiser(of: $1) }, sales, at: event)
    }

    /// Returns a promiser with their name. The promiser need not be stored.
    package func named(_ promiser: Promiser) async throws -> NamedPromiser {
        try await named([promiser], [sale(promiser.party, of: promiser.event)], at: promiser.event)[0]
    }

    private func named(_ people: [Promiser], _ sales: [Reservation], at event: EventID) async throws -> [NamedPromiser]
    {
        let places = zip(people, sales).map { TicketKeys.ticket($0.ticket ?? $1.tickets[0], of: event) }
        let tickets: [Ticket] = try await records(at: places).map(\.record)
        let users = try await disclose(
            people.map { NamedUser($0.user ?? $0.buyer, $0.user == nil ? .invited : $0.consent) }
        )
        let names = try await names(on: tickets)
        let paddles = try await paddles(on: tickets)
        let ofParties = try await self.paddles(of: people.filter(\.isBuyer).map(\.party), at: event)
        return people.indices.map { index in
            let person = people[index]
            let ticket = tickets[index]
            let user = users[index]
            let isPresent = person.ticket != nil
            let stated = (isPresent ? ticket.attendee?.name : nil) ?? person.name
            var own = person.isBuyer ? names[index].buyer : stated ?? (user.id.isGuest ? nil : user.name)
            // Hide the name of an erased user, who is recognized by having no address.
            if person.user != nil, person.consent == .accepted, user.email == nil, !person.hasBuyersAddress {
                own = nil
            }
            let isBuyersPlace = person.hasBuyersAddress && ticket.holder == person.buyer
            return NamedPromiser(
                promiser: person,
                name: own ?? (isBuyersPlace ? names[index].attendee : nil),
                ownName: own,
                email: user.email,
                paddle: (isPresent ? paddles[index] : nil) ?? (person.isBuyer ? ofParties[person.party] : nil)
                    ?? person.paddle
            )
        }
    }
}
