import APIPageFramework
import APISiteServices
import KVStore

/// A holder's tickets, for the partial `ticket-list`.
struct TicketListView: Sendable {
    private(set) var passes: [PassView] = []
    private(set) var others: [Other] = []
    let othersTitle: String

    /// A ticket that does not admit the viewer.
    struct Other: Sendable {
        let name: String
        let what: String
        let state: String
    }

    init(_ tickets: [VisibleTicket], othersTitle: String, _ catalog: EventCatalog, _ platform: Platform) async throws {
        self.othersTitle = othersTitle
        let now = platform.services.now
        var questions: [EventID: TicketQuestions] = [:]
        let pricedOffline = try await Self.ordersPricedOffline(among: tickets.map(\.ticket), catalog, platform)
        for shown in tickets {
            let ticket = shown.ticket
            guard let event = catalog.events[ticket.event] else { continue }
            guard shown.admits(to: event, at: now), let code = shown.code else {
                let when = event.details.starts.map {
                    ", " + TimeText.span($0, nil, in: event.details.timeZone, now: now)
                }
                let what = catalog.name(ticket.type) + (when ?? "")
                others.append(Other(name: event.details.name, what: what, state: shown.state))
                continue
            }
            if questions[event.id] == nil {
                questions[event.id] = try await platform.tickets.attendees.questions(of: event.id)
            }
            var pass = PassView(ticket, code: code, event, catalog.types[ticket.type], questions[event.id], now: now)
            if pricedOffline.contains(ticket.reservation) { pass.canGiveBack = false }
            passes.append(pass)
        }
    }

    /// Returns the tickets' orders that are paid outside the ledger. Their tickets look free, but only an organizer can
    /// cancel them.
    private static func ordersPricedOffline(
        among tickets: [Ticket],
        _ catalog: EventCatalog,
        _ platform: Platform
    ) async throws -> Set<ReservationID> {
        let unpriced = tickets.filter { $0.price.amount == 0 && catalog.types[$0.type]?.details.price != 0 }
        guard !unpriced.isEmpty else { return [] }
        let orders = try await platform.services.database.snapshot()
            .reservations(withIDs: unpriced.map { (id: $0.reservation, holder: $0.buyer) })
        return Set(orders.compactMap(\.self).filter(\.isPricedOffline).map(\.id))
    }
}

/// A ticket that is valid for admission.
struct PassView: Sendable {
    let id: String
    let name: String
    let when: String?
    let location: String?
    let type: String
    let guest: String?
    let code: String
    let shortCode: String?
    /// The QR code as trusted SVG markup.
    let picture: String
    let lacksAnswers: Bool
    let canChange: Bool
    /// The page on which a host names the guests of the ticket's table.
    let table: String?
    let canPassOn: Bool
    var canGiveBack: Bool

    /// - Parameter questions: Nil while the cluster cannot store names.
    init(
        _ ticket: Ticket,
        code: String,
        _ event: Event,
        _ type: TicketType?,
        _ questions: TicketQuestions?,
        now: Instant
    ) {
        id = ticket.id.description
        name = event.details.name
        when = event.details.starts.map { TimeText.span($0, event.details.ends, in: event.details.timeZone, now: now) }
        location = event.details.location
        self.type = type?.details.name ?? tr("Ticket")
        guest = ticket.attendee?.name
        self.code = code
        shortCode = ticket.shortCode(of: code)?.description
        picture = QRCode(code).svg
        lacksAnswers = questions?.isAnswered(by: ticket.attendee, for: ticket.type) == false
        canChange = questions != nil
        table = ticket.isWithHost ? "/reservations/\(ticket.reservation)/guests" : nil
        canPassOn = ticket.isWithHost || type?.terms(of: ticket).isTransferable ?? false
        canGiveBack = ticket.holder == ticket.buyer && type?.allowsReturn(of: ticket, at: now) ?? false
    }
}

extension VisibleTicket {
    func admits(to event: Event, at now: Instant) -> Bool {
        ticket.status == .valid && code != nil && !event.details.isOver(at: now)
    }

    /// A short label that explains why the ticket does not admit the viewer.
    fileprivate var state: String {
        switch ticket.status {
        case .valid where code == nil, .used where code == nil: tr("Transferred")
        case .valid: tr("Over")
        case .used: tr("Used")
        case .refunded, .cancelled: tr("Cancelled")
        case .suspended: tr("On hold: the payment is disputed")
        }
    }
}

/// The tickets of a purchase, or one ticket, for the template `purchase`.
struct PurchaseView: Sendable {
    let headline: String
    let lead: String
    var refunded: String?
    /// The page on which the buyer of a table names its guests.
    var naming: String?
    var addedGift: AddedGiftView?
    var unpaid: UnpaidView?
    var links: [ResultView.Link]
    let list: TicketListView

    init(
        _ headline: String,
        _ tickets: [VisibleTicket],
        _ event: Event,
        _ catalog: EventCatalog,
        _ call: PageCall,
        _ platform: Platform
    ) async throws {
        try await PageScope.host([event], platform)
        self.headline = headline
        let details = event.details
        let now = platform.services.now
        let when = details.starts.map { TimeText.span($0, details.ends, in: details.timeZone, now: now) }
        lead = [details.name, when, details.location].compactMap(\.self).joined(separator: ", ") + "."
        var links = [ResultView.Link("/events/\(event.id)", tr("Back to the event"))]
        if when != nil { links.insert(.init("/events/\(event.id)/calendar.ics", tr("Add to calendar")), at: 0) }
        if call.optionalUser?.isGuest != true { links.append(.init("/me/tickets", tr("All your tickets"))) }
        self.links = links
        list = try await TicketListView(tickets, othersTitle: tr("No longer valid"), catalog, platform)
    }

    var page: PageReply { .page("purchase", self, title: headline) }
}
