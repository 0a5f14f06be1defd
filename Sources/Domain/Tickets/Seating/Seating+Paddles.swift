package import DomainCore
import KVStore

/// Only the event's organizers can change paddles. Other users get `not-found`.
extension Seating {
    /// The default first paddle number. It has three digits, so that a paddle number is not mistaken for a table
    /// number.
    package static let firstPaddle: Int64 = 101
    private static let paddlesPerCommit = 60

    /// Gives a party the number on its printed card.
    ///
    /// - Throws: ``DomainError`` `invalid`, or `paddle-taken` if somebody else has the number or has promised with it.
    package func setPaddle(_ number: Int64, of party: ReservationID, at event: EventID, by user: UserID) async throws {
        try await change(event, by: user) { txn in
            _ = try await txn.sale(party, of: event)
            try await Paddles(in: txn).set(number, of: party, at: event)
        }
    }

    /// Sets the paddles of individual guests, 60 per commit. See ``Paddles/set(_:at:)``.
    package func setPaddles(
        _ paddles: [(ticket: TicketID, number: Int64?)],
        at event: EventID,
        by user: UserID
    ) async throws {
        for start in stride(from: 0, to: paddles.count, by: Self.paddlesPerCommit) {
            let batch = Array(paddles[start...].prefix(Self.paddlesPerCommit))
            try await change(event, by: user) { try await Paddles(in: $0).set(batch, at: event) }
        }
    }

    /// Gives each party in which nobody has a paddle the next unused number from `first`, in the order of their names.
    package func assignPaddles(from first: Int64, at event: EventID, by user: UserID) async throws {
        let parties = try await chart(of: event, for: user).parties.filter { $0.guests.allSatisfy { $0.paddle == nil } }
        try await assign(from: first, to: parties.map(\.id), at: event, by: user) { number, id, txn in
            let party = ReservationID(id)
            guard try await txn.paddle(of: party, at: event) == nil else { return false }
            try await Paddles(in: txn).set(number, of: party, at: event)
            return true
        }
    }

    /// Gives each guest without a paddle their own paddle, party by party.
    package func assignGuestPaddles(from first: Int64, at event: EventID, by user: UserID) async throws {
        let guests = try await chart(of: event, for: user).guests.filter { $0.paddle == nil }
        try await assign(from: first, to: guests.map(\.ticket.id), at: event, by: user) { number, id, txn in
            guard let ticket = try await txn.storedTicket(TicketID(id), of: event)?.record, ticket.canBeSeated,
                try await txn.paddle(on: ticket) == nil
            else { return false }
            try await Paddles(in: txn).set([(ticket.id, number)], at: event)
            return true
        }
    }

    /// Gives each receiver the next unused number from `first`.
    ///
    /// - Parameter give: Returns false if the receiver has got a paddle meanwhile.
    private func assign(
        from first: Int64,
        to receivers: [some Identifier],
        at event: EventID,
        by user: UserID,
        _ give: (_ number: Int64, _ receiver: UInt64, Transaction) async throws -> Bool
    ) async throws {
        let given = try await services.database.snapshot().allRecords(
            Paddle.self,
            under: Table.paddles.rows(ownedBy: event)
        )
        let taken = Set(given.map(\.record.number))
        var waiting = receivers.map(\.rawValue)[...]
        var next = first
        while !waiting.isEmpty {
            let batch = waiting.prefix(Self.paddlesPerCommit)
            let start = next
            try await change(event, by: user) { txn in
                next = start
                for receiver in batch {
                    while try await taken.contains(next) ? true : txn.paddle(next, at: event) != nil { next += 1 }
                    if try await give(next, receiver, txn) { next += 1 }
                }
            }
            waiting = waiting.dropFirst(batch.count)
        }
    }
}
