import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Joining and leaving the waitlist of a ticket type of which too few are left, with an account or as a guest.
struct WaitlistPages: PlatformPageGroup {
    private let platform: Platform
    private let sessions: PageSessions

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        sessions = services.sessions
    }

    var routes: [PageRoute] {
        [
            PageRoute("/events/{event}/waitlist", sending: .users, keeping: ["type", "places"], show: show, send: join)
                .admittingGuests(),
            PageRoute(sendingTo: "/waitlist/{entry}/leave", guests: .filtered, leave),
        ]
    }

    private struct View: Sendable {
        let event: String
        let name: String
        let type: String
        let price: String
        let question: String
        let options: [PlaceView.Option]
        /// Whether the form asks for a guest's name and address. Guests need an email for the offer, and a card to pay.
        let admitsGuests: Bool
        /// Changes the hint of the partial `guest-fields`.
        let isWaitlist = true
    }

    private struct Waiting: Sendable {
        let event: String
        let entry: String
        let places: String
        let name: String
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let event = try await platform.events.event(id, visibleTo: try? call.actor()).record
        let type = try await type(of: id, call)
        try await PageScope.host([event], platform)
        let own = try await OwnPlaces(.waitlist, at: id, call, sessions, platform)
        // A guest can have several entries for one type, one for each visit, so the URL may name the entry.
        let entries = own.entries.filter { $0.type == type.id }
        let named = entries.first { $0.id.description == call.query["entry"] }
        if let entry = named ?? entries.first { return Self.page(of: entry, type) }
        // The form offers only quantities above the available count, because smaller ones can be reserved directly.
        let offered = try await platform.tickets.types.availability(of: id).types.first { $0.type.id == type.id }
        guard let left = offered?.places.available, left < type.details.maxPerOrder else {
            return .redirect("/events/\(id)#tickets")
        }
        let chosen = call.form.text("places").flatMap { Int64($0) }
        let view = View(
            event: id.description,
            name: event.details.name,
            type: type.details.name,
            price: MoneyText.price(type.price),
            question: Self.question(for: type),
            options: (left + 1...type.details.maxPerOrder).map { .init(count: $0, isChosen: $0 == chosen) },
            admitsGuests: !call.isSignedIn && platform.guests.hasMail
                && (type.details.price == 0 || platform.acceptsCards)
        )
        return .page("waitlist", view, title: tr("Join the waitlist"), form: own.suggestingGuest(in: call.form))
    }

    private static func page(of entry: WaitlistEntry, _ type: TicketType) -> PageReply {
        if let offer = entry.reservation { return .redirect("/reservations/\(offer)") }
        let count = CountText.number(entry.quantity)
        let tickets = tr(entry.quantity, "\(count) ticket", "\(count) tickets")
        let tables = tr(entry.quantity, "\(count) table", "\(count) tables")
        let waiting = Waiting(
            event: entry.event.description,
            entry: entry.id.description,
            places: type.details.admits > 1 ? tables : tickets,
            name: type.details.name
        )
        return .page("waiting", waiting, title: tr("You are on the waitlist"))
    }

    private static func question(for type: TicketType) -> String {
        type.details.admits > 1 ? tr("How many tables?") : tr("How many tickets?")
    }

    private func type(of event: EventID, _ call: PageCall) async throws -> TicketType {
        guard let type = call.form.text("type").flatMap({ TicketTypeID($0) }) else { throw Problem.notFound() }
        return try await platform.tickets.types.type(type, of: event).record
    }

    @Sendable private func join(_ call: PageCall) async throws -> PageReply {
        let event: EventID = try call.id("event")
        let type = try await type(of: event, call)
        let maxPlaces = type.details.placesPerUser
        let count = try call.read { $0.requiredNumber("places", Self.question(for: type), 1...maxPlaces) }
        let body = JSONInput.object([
            .init(name: "ticketTypeId", value: .string(type.id.description)),
            .init(name: "quantity", value: .integer(count)),
        ])
        let key = try call.key(for: .joinWaitlist.with(event), choosing: body)
        do {
            _ = try await call.runIdempotent {
                try await platform.tickets.waitlist.join(
                    event,
                    for: type.id,
                    quantity: count,
                    once: key,
                    by: call.user(),
                    as: call.context.guestMark
                ) { shown in
                    WaitlistRoutes.entry.recorded(shown, location: "/v1/users/me/waitlist")
                }
            }
        } catch let error as DomainError where error.matches(WaitlistRoutes.available) {
            // Places have become available in the meantime.
            return .redirect("/events/\(event)#tickets")
        } catch let error as DomainError where error.matches(WaitlistRoutes.waiting) {
            // The waitlist's page shows the entry that this account or visit already has.
        }
        return .redirect("/events/\(event)/waitlist?type=\(type.id)")
    }

    private func entry(_ call: PageCall) async throws -> WaitlistEntry {
        let snapshot = try await platform.services.database.snapshot()
        for holder in try await PlaceHolder.all(of: call, sessions, platform) {
            if let entry = try await snapshot.waitlistEntry(call.id("entry"), of: holder.user), holder.opens(entry) {
                return entry
            }
        }
        throw Problem.notFound()
    }

    @Sendable private func leave(_ call: PageCall) async throws -> PageReply {
        let found = try await entry(call)
        do {
            try await call.repeating { try await platform.tickets.waitlist.leave(found.id, by: found.user) }
        } catch let error as DomainError where error.matches(ProblemKind.paymentInProgress) {
            // The reservation's page shows the status of the payment.
            guard let offer = try await entry(call).reservation else { throw error }
            return .redirect("/reservations/\(offer)")
        }
        return .redirect("/events/\(found.event)")
    }
}
