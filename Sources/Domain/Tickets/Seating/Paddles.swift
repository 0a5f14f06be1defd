package import DomainCore
package import KVStore

/// Assigns paddles within one transaction. A number with which somebody has made a promise never passes to another
/// person. Any other number is free again when nobody has it. A promise that was undone does not count.
package struct Paddles {
    private let txn: Transaction

    package init(in txn: Transaction) { self.txn = txn }

    /// Sets the paddles of guests, and saves their tickets. Guests with the same number share that paddle, and the
    /// first of them holds it. A number of nil takes the guest's paddle away.
    ///
    /// - Throws: ``DomainError`` `invalid` or `paddle-taken`.
    package func set(_ paddles: [(ticket: TicketID, number: Int64?)], at event: EventID) async throws {
        var joining: [(ticket: TicketID, number: Int64)] = []
        // All guests give up their old paddles before any guest gets a new one, so that two guests can swap.
        for (id, number) in paddles {
            let old = try await ticket(id, at: event)
            guard try await txn.paddle(on: old) != number else { continue }
            var ticket = old
            try await leave(&ticket)?.replaceIfEmpty(in: txn)
            if ticket != old { try await txn.save(ticket, replacing: old) }
            if let number { joining.append((id, number)) }
        }
        for (id, number) in joining { try await join(number, ticket(id, at: event)) }
    }

    /// Gives a party a number that all its guests share, unless they have their own.
    func set(_ number: Int64, of party: ReservationID, at event: EventID) async throws {
        guard Paddle.numbers.contains(number) else { throw DomainError.paddleOutOfRange }
        let known = try await txn.paddle(number, at: event)
        let current = try await txn.paddle(of: party, at: event)
        if current?.number == number { return }
        var paddle = Paddle(number, of: party, at: event)
        if let known, known.party == party, !known.isForGuests {
            paddle = known
            paddle.isReplaced = false
        } else if let known, try await !isFree(known) {
            throw DomainError(.conflict, "paddle-taken", "Paddle \(number) was already given to another party.")
        }
        if let current { try await Change(current) { $0.isForGuests = !$0.tickets.isEmpty }.replaceIfEmpty(in: txn) }
        try await txn.save(paddle, replacing: known)
    }

    /// Updates the paddle and the promiser of a place whose guest changes. The caller saves the ticket afterwards.
    ///
    /// A new guest takes over an unused paddle, unless it is shared. A used paddle stays with the person who made the
    /// promise. The new guest does share the paddle of a party with several places, even a used one.
    func handOver(_ old: Ticket, as new: inout Ticket) async throws {
        if new.guestNumber == old.guestNumber { return try await correct(old, as: &new) }
        if let id = new.promiser.take(), var left = try await txn.storedPromiser(id, at: old.event), left.ticket != nil
        {
            left.name = old.attendee?.name ?? left.name
            left.ticket = nil
            try await txn.keep(left)
        }
        guard let number = try await txn.paddle(on: old), let paddle = try await txn.paddle(number, at: old.event)
        else { return }
        // A party's paddle still belongs to all of the party's places.
        if old.paddle == nil, try await txn.sale(old.reservation, of: old.event).tickets.count > 1 { return }
        if paddle.tickets == (paddle.isForGuests ? [old.id] : []), try await !isUsed(paddle) {
            new.paddle = number
            try await Change(paddle) {
                $0.isForGuests = true
                $0.tickets = [old.id]
            }.save(in: txn)
        } else {
            new.paddle = Ticket.noPaddle
            try await Change(paddle) { $0.tickets.removeAll { $0 == old.id } }.save(in: txn)
        }
    }

    /// Moves a person's promises to the address that an organizer has corrected. Promises that belong to the buyer's
    /// own address do not move.
    private func correct(_ old: Ticket, as new: inout Ticket) async throws {
        guard old.promiser != nil || new.holder != old.holder else { return }
        let sale = try await txn.sale(old.reservation, of: old.event)
        let ofBuyer = old.isOfBuyerWithoutAddress(sale) ? PromiserID(buyerOf: sale.id) : nil
        guard new.guestUser(soldBy: sale) != old.guestUser(soldBy: sale), let id = old.promiser ?? ofBuyer else {
            return
        }
        var promiser = try await txn.promiser(id, at: old.event)
        if promiser.hasBuyersAddress {
            new.promiser = nil
            promiser.ticket = nil
        } else {
            new.promiser = id
            promiser.follow(holderOf: new, soldBy: sale)
        }
        try await txn.keep(promiser)
    }

    /// Records whether a person has made a promise with a paddle.
    package func setUsed(_ isUsed: Bool, _ number: Int64, by promiser: PromiserID, at event: EventID) async throws {
        guard let paddle = try await txn.paddle(number, at: event) else { return }
        try await Change(paddle) { $0.promisers = $0.promisers.filter { $0 != promiser } + (isUsed ? [promiser] : []) }
            .save(in: txn)
    }

    // MARK: Steps

    private struct Change {
        let old: Paddle
        var new: Paddle

        init(_ old: Paddle, _ change: (inout Paddle) -> Void) {
            self.old = old
            new = old
            change(&new)
        }

        func save(in txn: Transaction) async throws { if new != old { try await txn.save(new, replacing: old) } }

        /// Saves the change, and marks the paddle as replaced if no individual guest has it any more.
        func replaceIfEmpty(in txn: Transaction) async throws {
            var change = self
            change.new.isReplaced = new.tickets.isEmpty
            try await change.save(in: txn)
        }
    }

    private func ticket(_ id: TicketID, at event: EventID) async throws -> Ticket {
        guard let ticket = try await txn.storedTicket(id, of: event)?.record, ticket.canBeSeated else {
            throw DomainError.invalid("/paddles", "unknown-ticket", "must be valid tickets of the event")
        }
        return ticket
    }

    /// Takes a guest's paddle off their ticket. Returns the unsaved change to that paddle, or nil if the guest had no
    /// paddle or it remains a party's paddle.
    private func leave(_ ticket: inout Ticket) async throws -> Change? {
        let old = ticket
        let ofParty = try await txn.paddle(of: ticket.reservation, at: ticket.event)
        ticket.paddle = ofParty == nil ? nil : Ticket.noPaddle
        if let number = old.paddle, let paddle = try await txn.paddle(number, at: old.event) {
            let change = Change(paddle) { $0.tickets.removeAll { $0 == old.id } }
            if paddle.isForGuests { return change }
            try await change.save(in: txn)
        }
        guard old.paddle == nil, let ofParty else { return nil }
        for id in try await txn.sale(old.reservation, of: old.event).tickets where id != old.id {
            let other = try await txn.storedTicket(id, of: old.event)?.record
            if let other, other.canBeSeated, other.paddle == nil { return nil }
        }
        return Change(ofParty) { $0.isForGuests = true }
    }

    private func join(_ number: Int64, _ old: Ticket) async throws {
        guard Paddle.numbers.contains(number) else { throw DomainError.paddleOutOfRange }
        var paddle = Paddle(number, of: old.reservation, at: old.event)
        paddle.isForGuests = true
        let known = try await txn.paddle(number, at: old.event)
        if let known, try await !isFree(known) {
            paddle = known
            if known.isReplaced || known.isForGuests && known.tickets.isEmpty {
                guard try await hasPromised(with: known, old) else {
                    let reason = "Somebody else has promised with paddle \(number). Choose another number."
                    throw DomainError(.conflict, "paddle-taken", reason)
                }
                paddle.isReplaced = false
                paddle.isForGuests = true
            }
        }
        var ticket = old
        ticket.paddle = !paddle.isForGuests && paddle.party == old.reservation ? nil : number
        if ticket.paddle != nil, !paddle.tickets.contains(old.id) { paddle.tickets.append(old.id) }
        guard paddle.tickets.count <= Paddle.sharersLimit else {
            throw DomainError.invalid("/paddle", "out-of-range", "can be shared by \(Paddle.sharersLimit) guests")
        }
        if paddle != known { try await txn.save(paddle, replacing: known) }
        try await txn.save(ticket, replacing: old)
    }

    /// Returns whether ``set(_:at:)`` would refuse a number because somebody else has promised with it.
    ///
    /// - Parameters:
    ///   - ticket: Nil for a guest who has no ticket yet.
    ///   - leaving: The guests who give up their paddles in the same call.
    func isTaken(_ number: Int64, for ticket: Ticket?, leaving: Set<TicketID>, at event: EventID) async throws -> Bool {
        guard let known = try await txn.paddle(number, at: event),
            known.isReplaced || known.isForGuests && known.tickets.allSatisfy(leaving.contains), try await isUsed(known)
        else { return false }
        guard let ticket else { return true }
        if known.tickets.contains(ticket.id) { return false }
        return try await !hasPromised(with: known, ticket)
    }

    private func hasPromised(with paddle: Paddle, _ ticket: Ticket) async throws -> Bool {
        let own = try await txn.promiser(on: ticket, newID: PromiserID(ticket.id.rawValue)).id
        return own == paddle.promisers.last ?? PromiserID(buyerOf: paddle.party)
    }

    /// Returns whether the number may go to anybody: nobody has the paddle, and nobody has made a promise with it.
    private func isFree(_ paddle: Paddle) async throws -> Bool {
        guard paddle.isReplaced || paddle.isForGuests && paddle.tickets.isEmpty else { return false }
        return try await !isUsed(paddle)
    }

    /// Returns whether somebody has made a promise with the paddle.
    private func isUsed(_ paddle: Paddle) async throws -> Bool {
        if paddle.listsPromisers || !paddle.promisers.isEmpty { return !paddle.promisers.isEmpty }
        return try await txn.get(Table.commitments.rows(ownedBy: paddle.event).appending(paddle.party).bytes) != nil
    }
}

extension RecordView {
    /// Returns the person who makes a promise if a paddle number is raised now. It also returns their ticket, unless
    /// the paddle is a party's or the person has left the place.
    ///
    /// - Throws: ``DomainError`` `invalid`.
    package func promiser(
        raising number: Int64,
        at event: EventID,
        newID: PromiserID
    ) async throws -> (promiser: Promiser, ticket: Ticket?) {
        func unknown(_ reason: String) -> DomainError { .invalid("/paddle", "unknown-paddle", reason) }
        guard let paddle = try await paddle(number, at: event) else { throw unknown("nobody has this paddle") }
        if paddle.isReplaced { throw unknown("this paddle was replaced") }
        if !paddle.isForGuests, try await sale(paddle.party, of: event).status == .paid {
            return (try await promiser(PromiserID(buyerOf: paddle.party), at: event), nil)
        }
        for id in paddle.tickets {
            guard let ticket = try await storedTicket(id, of: event)?.record, ticket.isLive else { continue }
            return (try await promiser(on: ticket, newID: newID), ticket)
        }
        guard paddle.isForGuests, paddle.tickets.isEmpty, let last = paddle.promisers.last else {
            throw unknown("the tickets of this paddle were cancelled")
        }
        return (try await promiser(last, at: event), nil)
    }
}

extension DomainError {
    static let paddleOutOfRange = DomainError.invalid(
        "/paddle",
        "out-of-range",
        "must be from 1 to \(Paddle.numbers.upperBound)"
    )
}
