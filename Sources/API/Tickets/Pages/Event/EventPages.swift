import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// An event's page: its total, a link to the gift form, and its ticket selection, which is preserved across sign-in.
struct EventPages: PlatformPageGroup {
    private let platform: Platform
    private let promoCodeLimit: PromoCodeLimit
    private let sessions: PageSessions
    private let states: EventStates

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        promoCodeLimit = PromoCodeLimit(services.api, platform)
        sessions = services.sessions
        states = services.shared { EventStates(platform) }
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/events/{event}",
                keeping: PlaceChoice.names,
                performing: [.createReservation],
                show: show,
                send: reserve
            )
            .admittingGuests(),
            PageRoute("/events/{event}/calendar.ics", show: showCalendar),
        ]
    }

    // MARK: Event page

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        if call.request.isRead { states.count(id, isSignedIn: call.isSignedIn) }
        let own = try await OwnPlaces(at: id, call, sessions, platform)
        let state = try await state(of: id, including: own, call)
        try await platform.events.requireVisible(state.event, to: try? call.actor())
        // An event with no date and no tickets is shown as a cause.
        if state.places.types.isEmpty, state.event.details.starts == nil { return .redirect("/causes/\(id)") }
        PageScope.update { $0.host = state.organizer }
        var isOrganizer = false
        if let user = call.optionalUser { isOrganizer = try await platform.causes.viewer(of: id, user) == .organizer }
        func content(_ form: Form) -> PageContent {
            let view = EventView(state, form, own: own, isSignedIn: call.isSignedIn, isOrganizer: isOrganizer, platform)
            let occasion = [view.when, view.location].compactMap(\.self).joined(separator: ", ")
            let about = occasion.isEmpty ? view.name : occasion
            return PageContent(template: "event", view: view, title: view.name, about: about, form: form)
                .previewing(state.event, at: view.path, site: platform.site)
        }
        guard own.isEmpty, !isOrganizer, !call.form.isPrefilled else {
            var form = own.suggestingGuest(in: call.form)
            if call.request.isRead, !call.form.isPrefilled, let hold = own.changeable {
                PlaceChoice.suggest(hold, state.places.types.map(\.type), in: &form)
            }
            return PageReply(kind: .content(content(form)))
        }
        return await states.page(of: state, for: call, sessions, content: content)
    }

    /// Returns the event's state, which may be a shared one unless that would contradict what the visitor has just done.
    private func state(of id: EventID, including own: OwnPlaces, _ call: PageCall) async throws -> EventState {
        // A rejected form gets a fresh state, so that the numbers of free places agree with the error message.
        guard call.request.isRead else { return try await states.refresh(id) }
        var changedAt = own.changedAt
        if call.isSignedIn {
            // An organizer or admin sees their change at once.
            changedAt = max(changedAt, try await platform.services.database.snapshot().lastChangeToOffer(at: id))
        }
        let (state, isOld) = try await states.current(id)
        // The state from before an outage may have any age, so its counts are not shown.
        return isOld || state.timestamp < changedAt ? try await states.refresh(id) : state
    }

    @Sendable private func showCalendar(_ call: PageCall) async throws -> PageReply {
        let stored = try await platform.events.event(call.id("event"), visibleTo: try? call.actor())
        guard let file = EventCalendarFile(stored, site: platform.site) else {
            throw Problem.notFound()
        }
        return .other(
            Response(
                status: .ok,
                headers: [.contentType: "text/calendar; charset=utf-8", .cacheControl: "no-cache"],
                body: .init(byteBuffer: ByteBuffer(bytes: file.bytes))
            )
        )
    }

    // MARK: Holding places

    @Sendable private func reserve(_ call: PageCall) async throws -> PageReply {
        let event: EventID = try call.id("event")
        let types = try await platform.tickets.types.all(of: event)
        let choice = try call.read { form in PlaceChoice.read(&form, types.map(\.record)) }
        let key = try call.key(for: .createReservation, choosing: choice.json(event))
        let draft = ReservationDraft(event: event, items: choice.items, promoCode: choice.code)
        let replaced = try await OwnPlaces(at: event, call, sessions, platform).changeable
        do {
            let answer = try await call.runIdempotent {
                try await promoCodeLimit.check(draft, by: call.context)
                return try await platform.tickets.reservations.reserve(
                    draft,
                    as: call.context.guestMark,
                    replacing: replaced,
                    once: key
                ) { shown in
                    let location = "/v1/reservations/\(shown.reservation.id)"
                    return ReservationSchemas.reservation.recorded(shown, location: location)
                }
            }
            return .redirect("/reservations/\(try answer.made(ReservationID.self))")
        } catch let error as DomainError {
            let codes = platform.tickets.promoCodes
            if error.matches(ProblemKind.promoExhausted),
                case let count = try await codes.coveredPlaces(in: draft, replacing: replaced), count > 0
            {
                var form = call.form.renewed()
                let text = tr(
                    count,
                    "This code is good for only {n} more ticket.",
                    "This code is good for only {n} more tickets."
                )
                form.refuse("code", tr("Code"), text)
                throw FormRejection(form: form, status: 409)
            }
            throw FormRejection(form: Self.explained(error, call.form.renewed()), status: Problem(error).status.code)
        } catch TransactionError.unknown {
            return ConfirmingView(
                tr("We are checking availability"),
                tr("Check again in a moment. You have not been charged, and you do not have to choose again."),
                call
            ).reply
        }
    }

    /// Returns the form with a user-facing message for the error.
    private static func explained(_ error: DomainError, _ form: Form) -> Form {
        var form = form
        if error.faults.contains(where: { $0.pointer == "/promoCode" })
            || error.matches(ProblemKind.promoExhausted)
        {
            let isUsedUp = error.matches(ProblemKind.promoExhausted)
            form.refuse(
                "code",
                tr("Code"),
                isUsedUp ? tr("This code is used up.") : tr("This code is not valid for these tickets.")
            )
            return form
        }
        switch error.code {
        case ReservationRoutes.soldOut.code:
            return form.withNotice(tr("There are not enough tickets left. Please choose fewer, or join the waitlist"))
        case ReservationRoutes.tooManyUnconfirmed.code:
            return form.withNotice(
                tr("Many tickets are waiting to be paid or confirmed. Please try again later, or sign in")
            )
        case ReservationRoutes.limitReached.code:
            return form.withNotice(tr("That is over the ticket limit per person. Please choose fewer"))
        default: return form.refused(Problem(error))
        }
    }
}
