import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// Receives the donation form of a cause's page.
///
///     /causes/{id} ── wallet ──▶ one request of the API, `POST /v1/donations` ──▶ /me/gifts/{id}
///                  ├─ card ────▶ the same request ──▶ the gateway's page, see ``CheckoutPages``
///                  └─ card, with `gateway.cardPage` ──▶ /causes/{id}/card ──▶ the provider's page ──▶ back ──▶ the same request
///
/// Recurring gifts follow the same flow; the donor is shown the status of the first gift.
struct GiftSubmission: Sendable {
    let platform: Platform

    /// Returns the routes that serve the pay button's text and the step before and after a provider's card page.
    ///
    /// - Parameter event: Returns the event in the path if the caller may see it.
    func routes(event: @escaping @Sendable (PageCall) async throws -> Event) -> [PageRoute] {
        [
            PageRoute("/causes/{event}/total", keeping: GiftForm.names) { call in
                let cause = try await event(call)
                let fee = platform.cardFee
                var form = call.form
                // Only a guest's form has no source, and a guest pays by card.
                if platform.acceptsCards { form.suggest("card", for: "source") }
                let label =
                    GiftForm.label(of: form, for: cause, fee: fee) + "\n"
                    + GiftFormView.feeHint(of: form, for: cause, fee: fee)
                let headers: HTTPFields = [
                    .contentType: "text/plain; charset=utf-8", .cacheControl: "no-store", .noSniff: "nosniff",
                ]
                return .other(
                    Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(string: label)))
                )
            },
            PageRoute(
                "/causes/{event}/card",
                for: .users,
                guests: .visit,
                keeping: GiftForm.linkNames + ["card"],
                performing: [.donate, .post("/v1/recurring-gifts")],
                show: showCard,
                send: giveFromCard
            ).drafting(GiftForm.personalNames),
        ]
    }

    @Sendable func give(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let event = try await platform.events.event(id).record
        let gift = try call.read { GiftForm.read(&$0, for: event, fee: platform.cardFee) }
        guard gift.isFromCard else { return try await submit(call, gift, from: nil) }
        if let fault = platform.acceptsCards ? platform.cardFault(in: gift.total) : tr("Cards cannot be used here.") {
            var form = call.form
            form.refuse("source", tr("Card"), fault + " " + tr("Please change the gift, or pay from your wallet."))
            throw FormRejection(form: form)
        }
        if platform.cardPage != nil { return .redirect("/causes/\(id)/card?" + call.form.query(GiftForm.names)) }
        return try await submit(call, gift, from: .checkout(returnURL: returnURL(call)))
    }

    private func returnURL(_ call: PageCall) -> String {
        call.site(or: platform.site) + "/me/gifts/by/" + URLText.encoded(call.form.attempt)
            + CheckoutReturn.query(for: call)
    }

    /// Makes a one-time gift, or starts a recurring one if the form has an interval.
    ///
    /// - Parameter card: Nil to pay from the wallet.
    private func make(
        _ form: GiftForm,
        from card: CardSource?,
        by caller: APIContext,
        once key: RequestKey
    ) async throws -> IdempotentResult {
        var gift = form.gift(from: try caller.user())
        gift.guest = caller.guestMark
        if let interval = form.interval { return try await interval.start(gift, card, key, platform) }
        guard let card else {
            return try await platform.donations.give(gift, once: key, answer: DonationSchemas.answer)
        }
        return try await platform.donations.give(gift, by: card, once: key, answer: DonationSchemas.answer)
    }

    /// Submits a gift and redirects to its status page.
    private func submit(
        _ call: PageCall,
        _ gift: GiftForm,
        from card: CardSource?
    ) async throws -> PageReply {
        let key = try call.key(for: GiftForm.route, gift.body(card: card?.name))
        do {
            let answer = try await call.runIdempotent { try await make(gift, from: card, by: call.context, once: key) }
            let onward = card?.isCheckout == true ? "?" + CheckoutView.forward : "#go"
            return .redirect("/me/gifts/\(try answer.made(DonationID.self))" + onward)
        } catch let error as DomainError {
            throw try await refusal(of: error, call, gift)
        } catch let error as GatewayUnavailable {
            throw FormRejection(card: error, call.form) ?? error
        } catch TransactionError.unknown {
            let lead =
                gift.interval == nil
                ? tr("Check again in a moment. You will not be charged twice.")
                : tr("Check again in a moment. Only one recurring gift will be set up.")
            return ConfirmingView(
                tr("We are still confirming your gift"),
                lead,
                call
            ).reply
        }
    }

    /// Maps a rejected gift to a form error. Rethrows errors that have no specific message.
    private func refusal(of error: DomainError, _ call: PageCall, _ gift: GiftForm) async throws -> FormRejection {
        if let rejection = FormRejection(card: error, call.form) { return rejection }
        var form = call.form.renewed()
        switch error.code {
        case ProblemKind.insufficientFunds.code:
            form.refuse(
                "source",
                tr("Wallet"),
                tr("Your wallet does not have \(MoneyText.short(gift.total)). Add money to it, or pay by card.")
            )
        case ProblemKind.keyReused.code:
            // A donor who goes back and edits the form may not know that it has already taken effect.
            let isClosed = try await call.closeEarlierCheckout(GiftForm.route, platform) { answer in
                try await platform.donations.donation(answer.made(), for: call.user(), isPrivileged: false).record
                    .payment
            }
            form = form.withNotice(
                isClosed
                    ? tr("Your earlier, unpaid gift has been cancelled. To give \(gift.words), send the form again")
                    : tr("You have given with this form already. To give \(gift.words) as well, send it again")
            )
        case _ where error.faults.contains(where: { $0.pointer == "/pledgeId" }):
            form = form.withNotice(tr("This link does not name your pledge. Please ask the organizer for a new link"))
        default: throw error
        }
        return FormRejection(form: form, status: Problem(error).status.code)
    }

    // MARK: Cards

    private struct CardView {
        let id: String
        let name: String
        let total: String
        /// For example `every month`; nil for a one-time gift.
        let often: String?
        /// The URL of the provider's card entry page; nil once a card has been entered.
        let provider: String?
        let card: String?
        let fields: [FormField]
        let back: String
    }

    /// Shows the amount again, with either a link to the provider's page or the pay button.
    @Sendable private func showCard(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let event = try await platform.events.event(id, visibleTo: try? call.actor()).record
        let gift: GiftForm
        let fields = call.form.query(GiftForm.names)
        let back = "/causes/\(id)?\(fields)"
        guard let provider = call.cardPage(of: platform, backTo: "/causes/\(id)/card?\(fields)") else {
            throw Problem.notFound()
        }
        // The draft has expired, so the gift would lack its message or its tax receipt.
        if call.request.isRead, call.form.notice != nil { return .redirect(back) }
        do { gift = try call.read { GiftForm.read(&$0, for: event, fee: platform.cardFee) } } catch {
            return .redirect(back)
        }
        let card = call.form.text("card")
        let view = CardView(
            id: "\(id)",
            name: event.details.name,
            total: MoneyText.short(gift.total),
            often: gift.interval?.words,
            provider: card == nil || call.form.notice != nil ? provider : nil,
            card: card,
            fields: call.form.hidden,
            back: back
        )
        return .page("card", view, title: tr("Pay by card"))
    }

    @Sendable private func giveFromCard(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let event = try await platform.events.event(id).record
        let gift = try call.read { GiftForm.read(&$0, for: event, fee: platform.cardFee) }
        guard let card = call.form.text("card") else {
            return .redirect("/causes/\(id)/card?" + call.form.query(GiftForm.names))
        }
        return try await submit(call, gift, from: .token(card, returnURL: returnURL(call)))
    }
}
