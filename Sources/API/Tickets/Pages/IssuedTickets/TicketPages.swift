import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// A user's tickets: codes to show or print, transfers and refunds.
struct TicketPages: SimplePageGroup {
    private static let pageSize = 40

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute("/me/tickets", for: .users, guests: .address, show: showAll),
            PageRoute("/tickets/{ticket}", for: .users, guests: .object(.ticket), show: show),
            PageRoute(
                "/tickets/{ticket}/details",
                for: .users,
                guests: .object(.ticket),
                performing: [.put("/v1/tickets/{ticket}/attendee")],
                show: showDetails,
                send: saveDetails
            ),
            PageRoute(
                "/tickets/{ticket}/pass-on",
                for: .users,
                guests: .object(.ticket),
                performing: [.transferTicket],
                show: showPassingOn,
                send: passOn
            ).admittingRepetitions { try Self.transfer(in: $0).key },
            PageRoute(
                "/tickets/{ticket}/give-back",
                for: .users,
                guests: .object(.ticket),
                performing: [.refundReservation],
                show: showGivingBack,
                send: giveBack
            ),
        ]
    }

    // MARK: List

    private struct View: Sendable {
        let list: TicketListView
        /// Whether no page of the list has a ticket that admits.
        let hasNone: Bool
        /// The URL of the next page.
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let page = try await platform.tickets.holders.listByDate(of: call.user(), call.page(limit: Self.pageSize))
        let catalog = try await EventCatalog(page.items.map(\.ticket.event), platform)
        let list = try await TicketListView(page.items, othersTitle: tr("Earlier"), catalog, platform)
        let view = View(list: list, hasNone: list.passes.isEmpty && call.query["cursor"] == nil, more: call.next(page))
        return .page("tickets", view, title: tr("Your tickets"))
    }

    // MARK: One ticket

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let shown = try await platform.tickets.holders.ticket(call.id("ticket"), for: call.user())
        // A caller who gets the ticket without its code is an organizer.
        guard shown.code != nil else { return .redirect(Self.inGuestList(shown.ticket)) }
        let catalog = try await EventCatalog([shown.ticket.event], platform)
        guard let event = catalog.events[shown.ticket.event] else { throw Problem.notFound() }
        var view = try await PurchaseView(tr("Your ticket"), [shown], event, catalog, call, platform)
        let ticket = shown.ticket
        let snapshot = try await platform.services.database.snapshot()
        if let paddle = try await snapshot.paddle(on: ticket),
            try await ticket.guestUser(soldBy: snapshot.sale(ticket.reservation, of: event.id)) == ticket.holder
        {
            view.links.insert(.init("/promisers/\(ticket.id)/commitments", tr("Your paddle: \(paddle)")), at: 0)
        }
        return view.page
    }

    private static func inGuestList(_ ticket: Ticket) -> String { "/organize/\(ticket.event)/guests?q=\(ticket.id)" }

    /// Returns the page that lists a ticket for the caller. A guest gets the ticket's own page, because their pass may
    /// not open `/me/tickets`.
    private func back(from ticket: Ticket, _ call: PageCall) -> String {
        if call.optionalUser?.isGuest == true { return "/tickets/\(ticket.id)" }
        return ticket.holder == call.optionalUser ? "/me/tickets" : Self.inGuestList(ticket)
    }

    /// Returns the link to show after the caller has returned a ticket.
    private func next(after ticket: Ticket, _ call: PageCall) -> [ResultView.Link] {
        [
            call.optionalUser?.isGuest == true
                ? .init("/events/\(ticket.event)", tr("Back to the event")) : .init("/me/tickets", tr("Your tickets"))
        ]
    }

    private struct Details: Sendable {
        let eventName: String
        let guest: AttendeeFields
        let back: String
    }

    @Sendable private func showDetails(_ call: PageCall) async throws -> PageReply {
        let ticket = try await platform.tickets.holders.ticket(call.id("ticket"), for: call.user()).ticket
        let catalog = try await EventCatalog([ticket.event], platform)
        let questions = try await platform.tickets.attendees.questions(of: ticket.event)
        let form = call.form.editing { AttendeeFields.suggest(ticket, questions, in: &$0) }
        let view = Details(
            eventName: catalog.events[ticket.event]?.details.name ?? "",
            guest: AttendeeFields(
                catalog.name(ticket.type),
                place: 0,
                questions,
                for: ticket.type,
                ticket.attendee,
                form
            ),
            back: back(from: ticket, call)
        )
        return .page("ticket-details", view, title: tr("Name and details"), form: form)
    }

    @Sendable private func saveDetails(_ call: PageCall) async throws -> PageReply {
        let ticket = try await platform.tickets.holders.ticket(call.id("ticket"), for: call.user()).ticket
        let questions = try await platform.tickets.attendees.questions(of: ticket.event)
        let stored: PageCall.StoredFields = { form in
            let current = try await platform.tickets.holders.ticket(ticket.id, for: call.user()).ticket
            AttendeeFields.suggest(current, questions, in: &form)
        }
        try await call.savingChanges(to: stored) { call in
            let attendee = try call.read { AttendeeFields.read(&$0, place: 0, questions, for: ticket.type) }
            try await call.repeating {
                try await platform.tickets.attendees.setAttendee(attendee, of: ticket.id, by: call.user())
            }
        }
        return .redirect(back(from: ticket, call))
    }

    // MARK: Transfers

    /// The ticket to transfer or refund.
    private struct One: Sendable {
        let name: String
        let type: String
        let back: String
        /// The amount that giving it back would refund; nil if there is none.
        var refund: String?
        var isRefundedAlready = false
        let isTable: Bool
    }

    private func one(_ call: PageCall) async throws -> (view: One, ticket: Ticket) {
        let ticket = try await platform.tickets.holders.ticket(call.id("ticket"), for: call.user()).ticket
        guard ticket.holder == (try call.user()) else { throw Problem.notFound() }
        let catalog = try await EventCatalog([ticket.event], platform)
        let view = One(
            name: catalog.events[ticket.event]?.details.name ?? "",
            type: catalog.name(ticket.type),
            back: back(from: ticket, call),
            isTable: ticket.group != nil
        )
        return (view, ticket)
    }

    @Sendable private func showPassingOn(_ call: PageCall) async throws -> PageReply {
        .page("pass-on", try await one(call).view, title: tr("Transfer a ticket"))
    }

    /// Reads the form of a transfer: the recipient's username or address as typed, their name, and the request's key.
    private static func transfer(in call: PageCall) throws -> (typed: String, name: String?, key: RequestKey) {
        let id: TicketID = try call.id("ticket")
        let (typed, name) = try call.read { form in
            (
                form.required("username", tr("Recipient"), .text(1...254)),
                form.optional("receiver", tr("Their name"), .text(1...TicketAttendee.nameLimit))
            )
        }
        let username = Username(marked: typed)
        let isAddress = username == nil
        let recipient = username?.description ?? typed
        var members = [JSONInput.Member(name: isAddress ? "email" : "username", value: .string(recipient))]
        if isAddress, let name { members.append(.init(name: "name", value: .string(name))) }
        return (typed, name, try call.key(for: .transferTicket.with(id), choosing: .object(members)))
    }

    @Sendable private func passOn(_ call: PageCall) async throws -> PageReply {
        let id: TicketID = try call.id("ticket")
        let (typed, name, key) = try Self.transfer(in: call)
        let username = Username(marked: typed)
        let holders = platform.tickets.holders
        let answer = TicketSchemas.transferred
        do {
            _ = try await call.runIdempotent {
                guard let username else {
                    return try await holders.give(id, toAddress: typed, name: name, once: key, answer: answer)
                }
                return try await holders.give(id, toUser: username, once: key, answer: answer)
            }
        } catch let error as DomainError where error.matches(.unknownUser) || error.faults.first?.pointer == "/email" {
            var form = call.form.renewed()
            let unknown = tr("There is no user named “\(typed)”. Use their email address.")
            form.refuse(
                "username",
                tr("Recipient"),
                username == nil ? tr("Please enter one email address, such as ada@example.org.") : unknown
            )
            throw FormRejection(form: form)
        } catch TransactionError.unknown {
            let lead = tr("Check again in a moment. The ticket will only be transferred to \(typed) once.")
            return ConfirmingView(tr("We are transferring the ticket"), lead, call).reply
        }
        return ResultView(
            .lit,
            tr("The ticket has been transferred"),
            tr("\(typed) has it now, with a new code. Your code is no longer valid."),
            [
                call.optionalUser?.isGuest == true
                    ? .init("/#events", tr("Find an event")) : .init("/me/tickets", tr("Your tickets"))
            ]
        ).page()
    }

    // MARK: Refunds

    @Sendable private func showGivingBack(_ call: PageCall) async throws -> PageReply {
        let found = try await one(call)
        var view = found.view
        if let refund = try await refundable(found.ticket) {
            view.refund = refund.amount > 0 ? MoneyText.exact(refund) : nil
            view.isRefundedAlready = refund.amount == 0
        }
        return .page("give-back", view, title: tr("Return a ticket"))
    }

    /// Returns the price, less any money that has gone back without ending a ticket. Nil for a ticket that has no price
    /// to return, and during a dispute. It does not check the deadline for returns.
    private func refundable(_ ticket: Ticket) async throws -> Money? {
        guard ticket.status == .valid, ticket.holder == ticket.buyer, ticket.price.amount > 0 else { return nil }
        let sold = try await platform.tickets.reservations.reservation(ticket.reservation, for: ticket.buyer)
            .reservation
        let price = try await returnedTogether(with: ticket).reduce(0) { $0 + $1.price.amount }
        let balance = try await platform.services.database.snapshot().saleBalance(of: sold)
        return balance.chargeback.isOpen ? nil : Money(balance.defaultRefund(forPrice: price), sold.currency)
    }

    /// Returns the ticket, or all tickets of its table if the host still holds it, because a table is returned as a
    /// whole.
    private func returnedTogether(with ticket: Ticket) async throws -> [Ticket] {
        guard ticket.isWithHost else { return [ticket] }
        let sale = try await platform.tickets.reservations.reservation(ticket.reservation, for: ticket.buyer)
        return (sale.tickets ?? []).map(\.ticket).filter { $0.group == ticket.group }
    }

    @Sendable private func giveBack(_ call: PageCall) async throws -> PageReply {
        let ticket = try await one(call).ticket
        let ids = try await returnedTogether(with: ticket).map(\.id)
        let draft = RefundDraft(tickets: ids)
        let body = JSONInput.object([
            .init(name: "ticketIds", value: .array(ids.map { .string($0.description) }))
        ])
        let key = try call.key(for: .refundReservation.with(ticket.reservation), body)
        do {
            _ = try await call.runIdempotent { try await platform.refund(ticket.reservation, draft, once: key) }
        } catch TransactionError.unknown {
            let lead = tr("Check again in a moment. The ticket will only be returned once.")
            return ConfirmingView(tr("We are processing your return"), lead, call).reply
        }
        let money = try await refundText(for: ticket, call).map { $0 + " " } ?? ""
        return ResultView(
            .lit,
            tr("The ticket has been returned"),
            money + tr("It is now available to someone else."),
            next(after: ticket, call)
        ).page()
    }

    /// Says where the money for a returned ticket goes. Nil if there is none.
    private func refundText(for ticket: Ticket, _ call: PageCall) async throws -> String? {
        let sold = try await platform.tickets.reservations.reservation(ticket.reservation, for: call.user()).reservation
        guard let id = sold.refunds.first(where: { $0.tickets.contains(ticket.id) })?.id,
            let refund = try await platform.services.database.snapshot().refund(id, of: sold.holder)?.record
        else { return nil }
        let amount = MoneyText.exact(refund.money)
        if refund.target == .wallet { return MoneyStatement.sentence(forWallet: amount, of: sold.holder) }
        return tr("\(amount) will be refunded to the original payment method.")
    }
}

extension Platform {
    /// Refunds tickets or an amount of a reservation.
    func refund(
        _ reservation: ReservationID,
        _ draft: RefundDraft,
        once key: RequestKey
    ) async throws -> IdempotentResult {
        try await tickets.reservations.refund(reservation, draft, once: key, answer: ReservationSchemas.answer)
    }
}
