internal import APIKit
internal import APIRoutes
internal import Domain
internal import HTTPTypes
internal import Hummingbird
internal import KVStore

/// A user's tickets: codes to show or print, transfers and refunds.
struct TicketPages: PageGroup {
    private static let pageSize = 40

    private let platform: Platform

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
    }

    var routes: [PageRoute] {
        [
            PageRoute("/me/tickets", for: .users, show: showAll),
            PageRoute("/tickets/{ticket}/pass-on", for: .users, show: showPassingOn, send: passOn),
            PageRoute("/tickets/{ticket}/give-back", for: .users, show: showGivingBack, send: giveBack),
        ]
    }

    // MARK: List

    private struct View: Sendable {
        let nav = AccountNav(current: .tickets)
        let passes: [PassView]
        let others: [Other]
        /// The URL of the next page.
        let more: String?
    }

    /// A ticket that is no longer valid for admission.
    private struct Other: Sendable {
        let name: String
        let what: String
        let state: String
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let page = try await platform.tickets.holders.list(of: call.user(), call.page(limit: Self.pageSize))
        let catalog = try await EventCatalog(page.items.map(\.ticket.event), platform)
        let now = platform.services.now
        var passes: [PassView] = []
        var others: [Other] = []
        // Sort by start time, keeping each event's tickets together.
        let sorted = page.items.sorted { a, b in
            let (first, second) = (
                catalog.events[a.ticket.event]?.details.starts, catalog.events[b.ticket.event]?.details.starts
            )
            return (first ?? .latest, a.ticket.event, a.ticket.id) < (second ?? .latest, b.ticket.event, b.ticket.id)
        }
        for shown in sorted {
            guard let event = catalog.events[shown.ticket.event] else { continue }
            let type = catalog.name(shown.ticket.type)
            if shown.ticket.status == .valid, !event.details.isOver(at: now), let code = shown.code {
                passes.append(PassView(shown.ticket, code: code, event, catalog.types[shown.ticket.type], now: now))
            } else {
                let when = event.details.starts.map {
                    ", " + TimeText.span($0, nil, in: event.details.timeZone, now: now)
                }
                others.append(Other(name: event.details.name, what: type + (when ?? ""), state: shown.ticket.state))
            }
        }
        let view = View(
            passes: passes,
            others: others,
            more: call.next(page)
        )
        return .page("tickets", view, title: "Your tickets")
    }

    // MARK: Transfers

    /// The ticket to transfer or refund.
    private struct One: Sendable {
        let name: String
        let type: String
        /// The price paid; nil for a free ticket.
        let price: String?
    }

    private func one(_ call: PageCall) async throws -> (view: One, ticket: Ticket) {
        let ticket = try await platform.tickets.holders.ticket(call.id("ticket"), for: call.user()).ticket
        guard ticket.holder == (try call.user()) else { throw Problem.notFound() }
        let catalog = try await EventCatalog([ticket.event], platform)
        let view = One(
            name: catalog.events[ticket.event]?.details.name ?? "",
            type: catalog.name(ticket.type),
            price: ticket.price.amount > 0 ? MoneyText.exact(ticket.price) : nil
        )
        return (view, ticket)
    }

    @Sendable private func showPassingOn(_ call: PageCall) async throws -> PageReply {
        .page("pass-on", try await one(call).view, title: "Pass a ticket on")
    }

    @Sendable private func passOn(_ call: PageCall) async throws -> PageReply {
        let id: TicketID = try call.id("ticket")
        let typed = try call.read { $0.required("username", "User name", .text(1...64)) }
        let key = try call.key(
            for: .transferTicket.with(id),
            choosing: .object([.init(name: "username", value: .string(typed))])
        )
        do {
            guard let username = Username(typed) else {
                throw DomainError(.absent, ProblemKind.unknownUser.code, "There is no such user.")
            }
            _ = try await call.runIdempotent {
                try await platform.tickets.holders.give(id, to: username, once: key) { ticket in
                    TicketSchemas.ticket.recorded(ticket, status: 200)
                }
            }
        } catch let error as DomainError where error.matches(.unknownUser) {
            var form = call.form.renewed()
            form.refuse("username", "User name", "Nobody here is called “\(typed)”. Ask for the exact user name.")
            throw FormRejection(form: form)
        } catch TransactionError.unknown {
            let lead = "One of our servers is being replaced. The ticket goes to \(typed) once, however often you look."
            return ConfirmingView("We are passing the ticket on", lead, call).reply
        }
        return ResultView(
            .lit,
            "The ticket is passed on",
            "\(typed) has it now, with a new code. Yours does not open the door any more.",
            [.init("/me/tickets", "Your tickets")]
        ).page()
    }

    // MARK: Refunds

    @Sendable private func showGivingBack(_ call: PageCall) async throws -> PageReply {
        .page("give-back", try await one(call).view, title: "Give a ticket back")
    }

    @Sendable private func giveBack(_ call: PageCall) async throws -> PageReply {
        let (view, ticket) = try await one(call)
        let draft = RefundDraft(tickets: [ticket.id])
        let body = JSONInput.object([
            .init(name: "ticketIds", value: .array([.string(ticket.id.description)]))
        ])
        let key = try call.key(for: .refundReservation.with(ticket.reservation), body)
        do {
            _ = try await call.runIdempotent { try await platform.refund(ticket.reservation, draft, once: key) }
        } catch TransactionError.unknown {
            let lead = "One of our servers is being replaced. The ticket goes back once, however often you look."
            return ConfirmingView("We are taking the ticket back", lead, call).reply
        }
        let money = view.price.map { "\($0) goes back to where it came from. " } ?? ""
        return ResultView(
            .lit,
            "The ticket is given back",
            money + "The place is free for somebody else.",
            [.init("/me/tickets", "Your tickets")]
        ).page()
    }
}

/// A ticket that is valid for admission.
struct PassView: Sendable {
    let id: String
    let name: String
    let when: String?
    let location: String?
    let type: String
    let code: String
    /// The QR code as trusted SVG markup.
    let picture: String
    let canPassOn: Bool
    let canGiveBack: Bool

    init(_ ticket: Ticket, code: String, _ event: Event, _ type: TicketType?, now: Instant) {
        id = ticket.id.description
        name = event.details.name
        when = event.details.starts.map { TimeText.span($0, event.details.ends, in: event.details.timeZone, now: now) }
        location = event.details.location
        self.type = type?.details.name ?? "Ticket"
        self.code = code
        picture = QRCode(code).svg
        canPassOn = type?.terms(of: ticket).isTransferable ?? false
        canGiveBack = ticket.holder == ticket.buyer && type?.terms(of: ticket).isRefundable(at: now) ?? false
    }
}

extension Ticket {
    /// A short label that explains why the ticket is not valid for admission.
    fileprivate var state: String {
        switch status {
        case .valid: "Over"
        case .used: "Used"
        case .refunded: "Given back"
        case .cancelled: "Cancelled"
        case .suspended: "On hold: the payment is disputed"
        }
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
