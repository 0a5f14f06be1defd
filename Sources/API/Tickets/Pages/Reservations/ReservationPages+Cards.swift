import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Paying for a reservation by card. By default the buyer pays on the gateway's page; see ``CheckoutPages``. With
/// `gateway.cardPage`, the card is entered on the provider's page that the setting names, and charged when the buyer
/// returns:
///
///     /reservations/{id} ──▶ …/card ──▶ the provider's page ──▶ …/card?card=TOKEN ──▶ payment ──▶ /reservations/{id}
extension ReservationPages {
    var cardRoutes: [PageRoute] {
        [
            PageRoute(
                "/reservations/{reservation}/card",
                for: .users,
                guests: .object(.reservation),
                keeping: ["card", "attempt"],
                performing: [.payReservation],
                show: showCard,
                send: payFromCard
            )
        ]
    }

    /// Sends the buyer to the page on which they enter their card.
    func beginCardPayment(_ call: PageCall, _ id: ReservationID) async throws -> PageReply {
        let order = try await platform.tickets.reservations.reservation(id, for: call.user()).reservation
        if let fault = platform.cardFault(in: order.amountToCharge) {
            throw FormRejection(form: call.form.withNotice(fault + " " + tr("Please pay from your wallet")))
        }
        if platform.cardPage != nil { return .redirect("/reservations/\(id)/card") }
        let back = call.site(or: platform.site) + "/reservations/\(id)" + CheckoutReturn.query(for: call)
        let body = JSONInput.object([.init(name: "source", value: .checkout(returnURL: back))])
        let key = try call.key(for: .payReservation.with(id), choosing: body)
        return try await conclude(call, id, query: "?" + CheckoutView.forward) {
            try await platform.tickets.reservations.pay(
                id,
                by: .checkout(returnURL: back),
                as: call.context.guestMark,
                once: key,
                answer: ReservationSchemas.answer
            )
        }
    }

    /// Returns the page for a hold that has ended although its card was charged, or may still be.
    static func latePayment(_ shown: VisibleReservation, _ links: [ResultView.Link]) -> ResultView? {
        guard shown.status == .expired || shown.status == .cancelled, let payment = shown.payment else { return nil }
        let headline =
            shown.status == .expired ? tr("Your tickets are no longer held") : tr("The event has been cancelled")
        switch payment.status {
        case .declined: return nil
        case .processing:
            let lead = tr(
                """
                Your bank has not answered yet. If the payment goes through and you get no tickets, it \
                will be refunded.
                """
            )
            return ResultView(.waiting, headline, lead, links)
        case .succeeded:
            guard shown.reservation.tickets.isEmpty else { return nil }
            let lead = tr(
                "Your payment of \(MoneyText.exact(payment.money)) came too late for tickets, so it is refunded."
            )
            return ResultView(.off, headline, lead, links)
        }
    }

    private struct CardView: Sendable {
        let id: String
        let total: String
        let name: String
        /// The URL of the provider's card entry page; nil once a card has been entered.
        let provider: String?
        let card: String?
    }

    @Sendable private func showCard(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        let back = "/reservations/\(id)/card?" + call.form.query(["attempt"])
        guard let provider = call.cardPage(of: platform, backTo: back) else { throw Problem.notFound() }
        // This throws `not-found` for a user who may not see the reservation.
        let shown = try await platform.tickets.reservations.reservation(id, for: call.user())
        guard shown.status == .held || shown.reservation.acceptsCard, shown.reservation.holder == (try call.user())
        else {
            return .redirect("/reservations/\(id)")
        }
        let event = try await platform.events.event(shown.reservation.event).record
        let card = call.form.notice == nil ? call.form.text("card") : nil
        let order = shown.reservation
        let view = CardView(
            id: "\(id)",
            total: MoneyText.short(order.isUnpaid ? order.due : order.total(withGift: order.addedGift)),
            name: event.details.name,
            provider: card == nil ? provider : nil,
            card: card
        )
        return .page("hold-card", view, title: tr("Pay by card"))
    }

    @Sendable private func payFromCard(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        guard let card = call.form.text("card") else { return .redirect("/reservations/\(id)/card") }
        let source = JSONInput.object([
            .init(name: "type", value: .string("card")), .init(name: "token", value: .string(card)),
        ])
        let key = try call.key(
            for: .payReservation.with(id),
            choosing: .object([.init(name: "source", value: source)])
        )
        return try await conclude(call, id) {
            try await platform.tickets.reservations.pay(
                id,
                by: .token(card, returnURL: call.site(or: platform.site) + "/reservations/\(id)"),
                as: call.context.guestMark,
                once: key,
                answer: ReservationSchemas.answer
            )
        }
    }
}
