import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which a guest confirms free places. The places stay held until the guest opens the emailed link and
/// confirms.
struct GuestConfirmationPages: SimplePageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/reservations/{reservation}/confirm",
                for: .users,
                guests: .object(.reservation),
                performing: [.payReservation],
                show: show,
                send: confirm
            )
        ]
    }

    /// The query with which a confirmed guest gets the reservation's own page, to answer the organizer's questions.
    private static let answers = "answers"

    /// Returns the redirect from a held reservation's page to this one, if it needs a confirmation.
    static func redirect(for reservation: Reservation, _ call: PageCall) -> PageReply? {
        let isAnswering = call.query[answers] != nil || !call.request.isRead
        guard reservation.needsConfirmation, !isAnswering || call.context.caller?.guest?.mark.isConfirmed != true else {
            return nil
        }
        return .redirect("/reservations/\(reservation.id)/confirm")
    }

    private struct View {
        let id: String
        let name: String
        let places: String
        let isConfirmed: Bool
        let email: String
        let minutes: String
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        let shown = try await platform.tickets.reservations.reservation(id, for: call.user())
        let reservation = shown.reservation
        guard let pass = call.context.caller?.guest, shown.status == .held, reservation.needsConfirmation else {
            return .redirect("/reservations/\(id)")
        }
        let holder = try await platform.services.database.snapshot().user(pass.user)
        let seconds = reservation.expires.duration(since: platform.services.now).components.seconds
        let view = View(
            id: "\(id)",
            name: try await platform.events.event(reservation.event).record.details.name,
            places: tr(reservation.places, "{n} free ticket is held for you", "{n} free tickets are held for you"),
            isConfirmed: pass.mark.isConfirmed,
            email: holder?.profile.email ?? "",
            minutes: tr(max(1, seconds / 60), "The hold ends in {n} minute.", "The hold ends in {n} minutes.")
        )
        return .page("guest-confirm", view, title: view.places)
    }

    @Sendable private func confirm(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        let key = try call.key(for: .payReservation.with(id), nil)
        do {
            _ = try await call.runIdempotent {
                try await platform.tickets.reservations.pay(
                    id,
                    fromWallet: false,
                    as: call.context.guestMark,
                    once: key,
                    answer: ReservationSchemas.answer
                )
            }
        } catch let error as DomainError where error.matches(ReservationRoutes.limitReached) {
            let notice = tr("This email address has reached the limit per person for these tickets")
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        } catch let error as DomainError where error.matches(TicketGuestRoutes.attendeesMissing) {
            return .redirect("/reservations/\(id)?\(Self.answers)")
        } catch let error as DomainError where Self.stateErrors.contains(where: error.matches) {
            // The reservation's page shows its current state.
        }
        return .redirect("/reservations/\(id)")
    }

    private static let stateErrors = [ProblemKind.alreadyPaid, ReservationRoutes.holdExpired, .eventClosed]
}
