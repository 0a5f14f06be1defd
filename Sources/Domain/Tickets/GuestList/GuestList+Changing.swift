import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// Corrects and replaces guests. A *correction* changes the details of the same person. A *replacement* gives the place
/// to another person, with a new code and without the previous guest's details.
///
/// | role | may change |
/// | --- | --- |
/// | organizers | everything |
/// | door staff | the name, and they may replace the guest |
/// | a table's host | name, address and answers, unless somebody else named the guest; they may replace any guest |
///
/// A host can change only the places at their own tables, and none whose guest has been admitted.
extension GuestList {
    /// The number of changes per commit. A change that creates the guest user of an address takes about fifty
    /// operations.
    private static let changesPerCommit = 10
    /// The maximum number of tickets that one call can send again.
    package static let mailsLimit = 100

    /// The role in which a user changes guests.
    package enum Editor: Hashable, Sendable {
        /// An organizer or a member of the door staff, according to the user's role.
        case staff(of: EventID)
        /// The buyer of the reservation's tables.
        case host(of: ReservationID)
    }

    /// Applies changes to guests. All changes are validated before the first is saved, except that `paddle-taken` is
    /// only detected after the other details are saved. Repeating the call changes nothing.
    ///
    /// A guest whose address is new is emailed their ticket, with a new code. Required answers may be missing. Once a
    /// named guest has made a promise at a paddle raise or has agreed to be named (see ``Promiser``), this method lets
    /// only organizers correct the name.
    ///
    /// - Throws: ``DomainError``: `not-found`, `invalid`, `forbidden`, `not-changeable`, `guest-changed`,
    ///   `paddle-taken`.
    package func change(_ changes: [GuestChange], as editor: Editor, by user: UserID) async throws {
        let database = context.services.database
        let snapshot = try await database.snapshot().remembering()
        let scope = try await GuestEditing(editor, user, context, in: snapshot)
        let checked = try await scope.checked(changes, in: snapshot)
        for start in stride(from: 0, to: checked.count, by: Self.changesPerCommit) {
            _ = try await database.transact { txn in
                let editing = try await GuestEditing(editor, user, context, in: txn)
                for change in checked[start...].prefix(Self.changesPerCommit) {
                    try await editing.apply(change, in: txn)
                }
            }
        }
        // Paddles are set last and together, so that two guests can swap their numbers.
        let paddles = checked.compactMap { change in change.paddle.map { (ticket: change.ticket, number: $0) } }
        if !paddles.isEmpty { try await Seating(context: context).setPaddles(paddles, at: scope.event.id, by: user) }
    }

    /// Checks changes as ``change(_:as:by:)`` would, and saves nothing. Organizers call it before they add guests.
    ///
    /// - Parameter newGuests: The details of guests who are to get a ticket of `type`. Their ticket ids are ignored.
    ///   Errors number them after the changes.
    /// - Throws: The errors of ``change(_:as:by:)``, except that a paddle that is taken is `invalid`; or `sold-out`.
    package func check(
        _ changes: [GuestChange],
        adding newGuests: [GuestChange],
        as type: TicketTypeID?,
        at event: EventID,
        by user: UserID
    ) async throws {
        let snapshot = try await context.services.database.snapshot().remembering()
        let scope = try await GuestEditing(.staff(of: event), user, context, in: snapshot)
        guard scope.role == .organizer else { throw DomainError.notFound }
        _ = try await scope.checked(
            changes,
            adding: type.map { type in newGuests.map { ($0, type) } } ?? [],
            in: snapshot
        )
        try await checkPaddles(of: changes, adding: newGuests, at: event)
        guard !newGuests.isEmpty else { return }
        let types = try await TicketTypes(context).availability(of: scope.event, in: snapshot).types
        guard let places = types.first(where: { $0.type.id == type })?.places else { throw DomainError.notFound }
        // Guests whom staff add take the blocked places first.
        if let left = places.available.map({ $0 + places.blocked }), left < newGuests.count {
            let detail = "The list has \(newGuests.count) new guests, but only \(left) of these tickets are left."
            throw DomainError(.conflict, "sold-out", detail)
        }
    }

    private func checkPaddles(
        of changes: [GuestChange],
        adding newGuests: [GuestChange],
        at event: EventID
    ) async throws {
        let leaving = Set(changes.filter { $0.paddle != nil }.map(\.ticket))
        let all = changes + newGuests
        let numbers = all.enumerated().compactMap { index, change in (change.paddle ?? nil).map { (index, $0) } }
        var errors = ValidationErrorCollector()
        for start in stride(from: 0, to: numbers.count, by: Self.changesPerCommit) {
            let taken = try await context.services.database.transact { txn in
                var taken: [Int] = []
                for (index, number) in numbers[start...].prefix(Self.changesPerCommit) {
                    let ticket = index < changes.count ? try await txn.storedTicket(all[index].ticket, of: event) : nil
                    if try await Paddles(in: txn).isTaken(number, for: ticket?.record, leaving: leaving, at: event) {
                        taken.append(index)
                    }
                }
                return taken
            }
            for index in taken.value {
                errors.add(
                    "/guests/\(index)/paddle",
                    "paddle-taken",
                    "must not be one with which somebody has promised"
                )
            }
        }
        for (index, number) in numbers where numbers.count(where: { $0.1 == number }) > Paddle.sharersLimit {
            errors.add("/guests/\(index)/paddle", "out-of-range", "can be shared by \(Paddle.sharersLimit) guests")
        }
        try errors.finish()
    }

    /// Emails tickets again, with their current codes. Organizers and hosts may do so, but door staff may not. A buyer
    /// gets one email for all the tickets of a sale that they hold.
    ///
    /// - Parameter answer: Builds the response from the number of emails. Tickets without an address, and those that
    ///   are not valid, are left out.
    /// - Throws: ``DomainError``: `not-found`, `forbidden`, `invalid`.
    package func send(
        _ ids: [TicketID],
        as editor: Editor,
        once key: RequestKey,
        answer: (Int) -> RecordedResponse
    ) async throws -> IdempotentResult {
        guard let first = ids.first, ids.count <= Self.mailsLimit else {
            throw DomainError.invalid("/ticketIds", "out-of-range", "must be 1 to \(Self.mailsLimit) tickets")
        }
        return try await Requests(context.services).run(key, .init(.ticketChange, first)) { txn in
            let editing = try await GuestEditing(editor, key.caller, context, in: txn)
            guard editing.role != .door else { throw DomainError.onlyForOrganizers("send tickets") }
            var subjects: Set<UInt64> = []
            for id in ids {
                guard let ticket = try await editing.ticket(id, in: txn) else {
                    throw DomainError.invalid("/ticketIds", "unknown-ticket", editing.ticketRule)
                }
                guard ticket.status == .valid, !ticket.isKeptByOrganization, editing.mayCorrect(ticket) else {
                    continue
                }
                let news = editing.mail(of: ticket)
                if subjects.insert(news.subject).inserted { try news.schedule(at: context.services.now, in: txn) }
            }
            return answer(subjects.count)
        }
    }
}

/// One user's changes to the guests of one event.
private struct GuestEditing {
    enum Role: Hashable {
        case organizer
        case door
        case host(ReservationID)
    }

    let context: TicketContext
    let user: UserID
    let event: Event
    let role: Role

    private var isHost: Bool { role != .organizer && role != .door }
    private var now: Instant { context.services.now }

    var ticketRule: String { isHost ? "must be a place at your table" : "must be a ticket of the event" }

    init(_ editor: GuestList.Editor, _ user: UserID, _ context: TicketContext, in view: some RecordView) async throws {
        self.context = context
        self.user = user
        switch editor {
        case .staff(let id):
            guard let event = try await view.event(id), try await context.isStaff(user, event, in: view) else {
                throw DomainError.notFound
            }
            self.event = event
            role = try await context.organizers.mayOrganize(user, event, in: view) ? .organizer : .door
        case .host(let id):
            guard let sale = try await view.reservation(id, of: user), !sale.isKeptByStaff,
                let event = try await view.event(sale.event)
            else { throw DomainError.notFound }
            self.event = event
            role = .host(id)
        }
    }

    func ticket(_ id: TicketID, in view: some RecordView) async throws -> Ticket? {
        guard let ticket = try await view.storedTicket(id, of: event.id)?.record else { return nil }
        return !isHost || role == .host(ticket.reservation) && ticket.group != nil ? ticket : nil
    }

    /// Returns whether the user may correct the details of a ticket's guest. If somebody else put the guest in the
    /// place, a host may only replace that guest.
    func mayCorrect(_ ticket: Ticket) -> Bool { !isHost || ticket.holder == user || ticket.hostEntry != nil }

    func mail(of ticket: Ticket) -> TicketNews {
        if ticket.holder == ticket.buyer { return TicketNews(resending: ticket, by: user) }
        return TicketNews(isHost ? .received : .sent, of: ticket, for: ticket.holder, giver: user)
    }

    // MARK: Validation

    /// Returns the changes with each choice spelled as the organizer wrote it.
    func checked(
        _ changes: [GuestChange],
        adding newGuests: [(details: GuestChange, type: TicketTypeID)] = [],
        in snapshot: Snapshot
    ) async throws -> [GuestChange] {
        guard changes.count <= GuestChange.limit, Set(changes.map(\.ticket)).count == changes.count else {
            let rule = "must be at most \(GuestChange.limit) guests, each named once"
            throw DomainError.invalid("/guests", "out-of-range", rule)
        }
        // One round trip fills the snapshot's cache.
        _ = try await snapshot.entries(at: changes.map { TicketKeys.ticket($0.ticket, of: event.id) })
        let sales = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: event.id))?.record
        let questions = sales?.questions ?? TicketQuestions()
        let plan = try await SeatingPlan.read(of: event.id, snapshot)
        var errors = ValidationErrorCollector()
        func checkedAnswers(_ change: GuestChange, _ type: TicketTypeID, at index: Int) -> [TicketAttendee.Answer] {
            let pointer = "/guests/\(index)"
            change.validate(at: pointer, &errors)
            let answers = questions.checked(changed: change.answers, type, at: pointer, &errors)
            if let number = change.table ?? nil, !plan.has(number) {
                errors.add(pointer + "/table", "unknown-table", Self.tableRule)
            }
            if let number = change.paddle ?? nil, !Paddle.numbers.contains(number) {
                errors.add(pointer + "/paddle", "out-of-range", "must be from 1 to \(Paddle.numbers.upperBound)")
            }
            return answers
        }
        var result = changes
        for (index, change) in changes.enumerated() {
            guard let ticket = try await ticket(change.ticket, in: snapshot) else {
                errors.add("/guests/\(index)/ticketId", "unknown-ticket", ticketRule)
                continue
            }
            _ = try admit(change, of: ticket)
            result[index].answers = checkedAnswers(change, ticket.type, at: index)
        }
        for (index, guest) in newGuests.enumerated() {
            _ = checkedAnswers(guest.details, guest.type, at: changes.count + index)
        }
        try errors.finish()
        return result
    }

    private static let tableRule = "must be the number of one of the event’s tables"

    /// Checks that the change is allowed. Returns false for a replacement that has already been made.
    @inline(never)
    private func admit(_ change: GuestChange, of ticket: Ticket) throws(DomainError) -> Bool {
        if role != .organizer, change.note != nil || change.table != nil || change.paddle != nil {
            throw .onlyForOrganizers("change seats, paddles and notes")
        }
        if role == .door, change.email != nil || !change.answers.isEmpty {
            throw .onlyForOrganizers("change addresses and answers")
        }
        guard isHost ? ticket.status == .valid : ticket.canBeSeated, event.status != .cancelled, ticket.revision < .max
        else { throw DomainError(.conflict, "not-changeable", "Only a valid ticket can be changed.") }
        guard let number = change.replaces else {
            if role != .organizer, change.name != nil, ticket.promiser != nil, ticket.attendee?.name != nil {
                // This guest may have made a promise at a paddle raise. The screen and the donor record would show that
                // promise under the new name.
                throw DomainError(.conflict, "not-changeable", "Only the organizer can change the name on this ticket.")
            }
            if mayCorrect(ticket) { return true }
            throw DomainError(.conflict, "not-changeable", "Somebody else named this guest. You can replace them.")
        }
        if number == ticket.guestNumber { return true }
        if number < ticket.guestNumber, mayCorrect(ticket), ticket.attendee?.name == change.name??.full { return false }
        throw DomainError(.conflict, "guest-changed", "The place has another guest by now. Look at it again.")
    }

    // MARK: Changing

    func apply(_ change: GuestChange, in txn: Transaction) async throws {
        guard let old = try await ticket(change.ticket, in: txn),
            let sale = try await txn.reservation(old.reservation, of: old.buyer)
        else { throw DomainError.notFound }
        guard try admit(change, of: old) else { return }
        var ticket = old
        if let number = change.table {
            if let number, try await !SeatingPlan.read(of: event.id, txn).has(number) {
                throw DomainError.invalid("/guests", "unknown-table", Self.tableRule)
            }
            ticket.tableNumber = number
        }
        guard change.changesGuest else {
            if ticket != old { try await txn.save(ticket, replacing: old) }
            return
        }
        if change.replaces != nil {
            ticket = ticket.vacated(for: holderWithoutAddress(of: old, sale))
            if ticket.isWithBuyer(of: sale) { ticket.isBuyersOwn = false }
        }
        try await setDetails(change, on: &ticket, sale, in: txn)
        if let email = change.email { try await setAddress(email, on: &ticket, sale, in: txn) }
        if ticket.note != old.note { ticket.isNoteAboutBuyer = try await isBuyerTheGuest(of: ticket, sale, in: txn) }
        if ticket == old { return }
        if ticket.holder != old.holder { ticket.revision = old.revision + 1 }
        // If a host changes the address, treat the guest as a new person. The owner of the new address must not get the
        // promises of the previous guest.
        if role != .organizer, old.promiser != nil, ticket.guestUser(soldBy: sale) != old.guestUser(soldBy: sale) {
            ticket.guestNumber = old.guestNumber + 1
        }
        // If the holder was erased, the organization takes over the ticket, because the finished erasure would not
        // remove the new details. The ticket's code stays valid.
        if try await txn.isErased(ticket.holder) {
            ticket.holder = .keeper(of: event.id)
            ticket.isPassedByMail = false
            ticket.hostEntry = nil
        }
        ticket = try await txn.handOver(old, as: ticket, at: now)
        try await announce(change, from: old, to: ticket, in: txn)
    }

    /// Returns the holder for a ticket whose guest has no email address. The host holds a place that they change or
    /// have not handed out. The organization keeps the ticket of any other guest whom staff enter.
    private func holderWithoutAddress(of ticket: Ticket, _ sale: Reservation) -> UserID {
        let staysWithHost = ticket.isWithHost && !sale.isKeptByStaff && ticket.guestUser(soldBy: sale) == nil
        return isHost || staysWithHost ? ticket.buyer : .keeper(of: event.id)
    }

    /// Returns whether the buyer is known to be a ticket's guest. Unlike ``Ticket/guestUser(soldBy:)``, it does not
    /// assume that the first of several tickets is the buyer's own.
    private func isBuyerTheGuest(of ticket: Ticket, _ sale: Reservation, in txn: Transaction) async throws -> Bool {
        guard ticket.guestUser(soldBy: sale) == ticket.buyer else { return false }
        guard let attendee = ticket.attendee, attendee.name != nil else {
            return ticket.isBuyersOwn ?? (sale.tickets.count == 1)
        }
        let accountName = try await txn.disclose(sale.namedHolder).name
        guard let buyer = sale.statedName ?? accountName else { return false }
        return attendee.isNamed(buyer) == true
    }

    private func setDetails(
        _ change: GuestChange,
        on ticket: inout Ticket,
        _ sale: Reservation,
        in txn: Transaction
    ) async throws {
        let attendee = change.applied(to: ticket.attendee)
        if attendee.name != ticket.attendee?.name, ticket.holder == ticket.buyer, change.replaces == nil,
            sale.statedName == nil, let buyer = try await txn.disclose(sale.namedHolder).name
        {
            ticket.isBuyersOwn = attendee.isNamed(buyer)
        }
        ticket.attendee = attendee.isEmpty ? nil : attendee
        if isHost, let entry = ticket.hostEntry { ticket.hostEntry?.attendee = change.applied(to: entry.attendee) }
        if let note = change.note { ticket.note = note }
    }

    private func setAddress(
        _ email: String?,
        on ticket: inout Ticket,
        _ sale: Reservation,
        in txn: Transaction
    ) async throws {
        var holder = holderWithoutAddress(of: ticket, sale)
        if let email {
            let known = [sale.isKeptByStaff ? nil : sale.namedHolder, ticket.namedHolder(soldBy: sale)].compactMap(
                \.self
            )
            var found: UserID?
            for person in known
            where try await txn.disclose(person).email.map(FoldedAddress.init) == FoldedAddress(email) {
                found = person.id
            }
            if let found { holder = found } else { holder = try await txn.guestUser(for: email, context.secrets).id }
        }
        if holder != ticket.holder {
            if let entry = ticket.hostEntry, isHost {
                // The owner of the new address must not see what the previous guest or staff have added.
                ticket.attendee = entry.attendee.isEmpty ? nil : entry.attendee
            }
            if !isHost, ticket.attendee?.name == nil, let name = try await impliedName(on: ticket, sale, in: txn) {
                ticket.attendee = TicketAttendee(name: name, answers: ticket.attendee?.answers ?? [])
            }
            ticket.hostEntry?.email = nil
            ticket.holder = holder
            ticket.acceptedAt = nil
            ticket.isPassedByMail = holder.isGuest && holder != ticket.buyer
        }
        ticket.isBuyersOwn = holder == ticket.buyer ? email != nil : nil
        if holder == ticket.buyer {
            ticket.hostEntry = nil
        } else if isHost {
            ticket.hostEntry = HostEntry(
                ticket.hostEntry?.attendee ?? ticket.attendee ?? TicketAttendee(),
                email: email
            )
        }
    }

    /// Returns the name that the guest list takes from a ticket's holder. That name would be lost when the holder
    /// changes.
    private func impliedName(on ticket: Ticket, _ sale: Reservation, in txn: Transaction) async throws -> String? {
        if ticket.isWithBuyer(of: sale) {
            guard ticket.showsBuyersName(sale) else { return nil }
            if let name = sale.statedName { return name }
        }
        return ticket.holder.isGuest ? nil : try await txn.disclose(ticket.namedHolder(soldBy: sale)).name
    }

    private func announce(_ change: GuestChange, from old: Ticket, to ticket: Ticket, in txn: Transaction) async throws
    {
        guard ticket.revision != old.revision else { return }
        if ticket.status == .valid, !ticket.isKeptByOrganization, ticket.holder != user {
            try mail(of: ticket).schedule(at: now, in: txn)
        }
        // Notify the old holder only of a replacement. If the address was corrected, the old address was probably a
        // stranger's.
        if change.replaces != nil, ![ticket.holder, user].contains(old.holder), !old.isKeptByOrganization {
            try TicketNews(.replaced, of: ticket, for: old.holder, giver: user).schedule(at: now, in: txn)
        }
        if isHost { return }
        try await context.services.recordActivity(
            change.replaces == nil ? .guestAddressChanged : .guestReplaced,
            by: user,
            for: event.organizationID,
            event: event.id,
            subject: ticket.id.rawValue,
            in: txn
        )
    }
}

extension DomainError {
    fileprivate static func onlyForOrganizers(_ action: String) -> DomainError {
        DomainError(.forbidden, "forbidden", "Only the event’s organizers can \(action).")
    }
}

extension ActivityAction {
    fileprivate static let guestReplaced = ActivityAction("guest-replaced", "replaced a guest")
    fileprivate static let guestAddressChanged = ActivityAction("guest-address-changed", "changed a guest’s address")
}
