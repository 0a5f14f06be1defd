import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainCommitments
import KVStore

/// A guest's paddle and promises, and their payment by card. The page always shows the present state, so a reload or a
/// second tab never pays twice.
struct OwnCommitmentPages: SimplePageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [GuestObject.Kind.reservation, .promiser].map { kind in
            PageRoute(
                "/\(kind.name)s/{\(kind.name)}/commitments",
                for: .users,
                guests: .object(kind),
                keeping: ["card", "attempt"],
                performing: [.payCommitments(of: kind), .put("/v1/\(kind.name)s/{\(kind.name)}/commitments/consent")],
                show: { try await show(Place(kind, $0), $0) },
                send: { try await send(Place(kind, $0), $0) }
            )
        }
    }

    private struct View: Sendable {
        struct Line: Sendable {
            let amount: String
            let state: String
            let tone: String
            /// The paid and due parts as text. Nil if the whole promise is paid or the whole promise is due.
            let parts: String?
        }

        let headline: String
        let eventName: String
        let lines: [Line]
        let back: String?
        /// Whether another guest holds the paddle, and is asked to pay.
        let isShared: Bool
        let showsName: Bool
        let isSaved: Bool
        /// The sum to pay; nil if there is none, or a payment is under way.
        var due: String?
        var minorUnits: Int64 = 0
        var takesCards = false
        /// The operator's page for entering a card, until one has been entered.
        var cardPage: String?
        var card: String?
        var tax: TaxFields?
        var isPending = false
        /// The gateway's or the bank's page of the payment that is under way.
        var provider: String?
        var canCancel = false
    }

    /// The reservation or promiser in the path, whose promises the page shows.
    private struct Place: Sendable {
        let kind: GuestObject.Kind
        let id: PromiserID

        var path: String { "/\(kind.name)s/\(id)/commitments" }

        init(_ kind: GuestObject.Kind, _ call: PageCall) throws {
            self.kind = kind
            id = try call.id(kind.name)
        }
    }

    private func show(_ place: Place, _ call: PageCall) async throws -> PageReply {
        let found = try await CheckoutView.reading(call) {
            try await platform.commitments.own(place.id, for: call.user())
        }
        let own = found.own
        let event = try await platform.events.event(found.own.event).record
        try await PageScope.host([event], platform)
        let isPaid = own.open.isEmpty && found.statement.sum(\.paid).amount > 0
        var view = View(
            headline: isPaid
                ? tr("Thank you for your gift")
                : found.statement.person.paddle.map { tr("Your paddle: \($0)") } ?? tr("Your promises"),
            eventName: event.details.name,
            lines: found.statement.lines.compactMap { Self.line($0.commitment, $0.balance, in: own.currency) },
            back: found.statement.person.promiser.place?.pagePath,
            isShared: found.isHeldByAnother,
            showsName: call.form.text("step") == "consent" ? call.form.isTicked("public") : found.showsName,
            isSaved: call.request.isRead && call.query["saved"] != nil
        )
        guard let payment = found.payment else {
            if !own.open.isEmpty { try await offerPayment(of: own, to: event, at: place, in: &view, call) }
            return .page("own-commitments", view, title: view.headline)
        }
        view.isPending = true
        view.provider = payment.nextAction
        view.canCancel = payment.awaitsCheckout
        return PageReply.page(
            "own-commitments",
            view,
            title: view.headline,
            refreshSeconds: view.provider == nil ? 3 : 10
        )
        .forwarding(to: call.query[CheckoutView.forward] == nil ? nil : view.provider)
    }

    private static func line(
        _ commitment: Commitment,
        _ balance: CommitmentBalance,
        in currency: Currency
    ) -> View.Line? {
        if balance.paid + balance.due == 0 { return nil }
        func text(_ amount: Int64) -> String { MoneyText.short(Money(amount, currency)) }
        if balance.due == 0 {
            return View.Line(amount: text(balance.paid), state: tr("Paid"), tone: "good", parts: nil)
        }
        let parts =
            balance.due == commitment.amount ? nil : tr("\(text(balance.paid)) paid, \(text(balance.due)) still to pay")
        return View.Line(amount: text(commitment.amount), state: tr("Promised"), tone: "wait", parts: parts)
    }

    private func offerPayment(
        of own: PartyCommitments,
        to event: Event,
        at place: Place,
        in view: inout View,
        _ call: PageCall
    ) async throws {
        view.due = MoneyText.short(own.due)
        view.minorUnits = own.due.amount
        view.takesCards = event.acceptsPromisedGifts && platform.acceptsCards && platform.cardFault(in: own.due) == nil
        view.card = call.form.notice == nil ? call.form.text("card") : nil
        if view.card == nil {
            view.cardPage = call.cardPage(
                of: platform,
                backTo: place.path + "?" + call.form.query(["attempt"])
            )
        }
        view.tax = try await TaxFields.offered(for: event, call.form, platform)
    }

    private func send(_ place: Place, _ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let found = try await platform.commitments.own(place.id, for: user)
        switch call.form.text("step") {
        case "consent":
            try await call.repeating {
                try await platform.commitments.setShowsName(call.form.isTicked("public"), of: place.id, by: user)
            }
            return .redirect(place.path + "?saved")
        case "cancel":
            if let payment = found.payment, payment.awaitsCheckout {
                try await call.repeating { _ = try await platform.payments.cancel(payment.id, by: user) }
            }
            return .redirect(place.path)
        default: return try await pay(place, at: platform.events.event(found.own.event).record, call)
        }
    }

    private func pay(_ place: Place, at event: Event, _ call: PageCall) async throws -> PageReply {
        let (amount, part, taxDetails) = try call.read { form in
            (
                form.requiredNumber("due", tr("Amount"), 1...Money.greatestAmount),
                form.amount("part", tr("Amount"), in: event.currency),
                TaxFields.read(from: &form, for: event.id, in: event.currency)
            )
        }
        if part.map({ $0 > amount }) ?? (call.form.text("step") == "part") {
            let detail = tr("Please enter an amount of at most \(MoneyText.short(Money(amount, event.currency))).")
            throw call.form.rejecting("part", tr("Amount"), detail)
        }
        let back = call.site(or: platform.site) + place.path + CheckoutReturn.query(for: call)
        let source: CardSource =
            call.form.text("card").map { .token($0, returnURL: back) } ?? .checkout(returnURL: back)
        let key = try call.formKey(for: .payCommitments(of: place.kind).with(place.id))
        do {
            _ = try await call.runIdempotent {
                try await platform.commitments.pay(
                    amount,
                    part: part,
                    of: place.id,
                    by: source,
                    taxDetails: taxDetails,
                    as: call.context.guestMark,
                    once: key,
                    answer: DonationSchemas.answer
                )
            }
        } catch let error as DomainError where error.matches(ProblemKind.paymentInProgress) {
            return .redirect(place.path)
        } catch let error as DomainError where error.matches(.commitmentsChanged) {
            let notice = tr("The amount has changed, and you have not been charged. Please check it")
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        } catch TransactionError.unknown {
            let lead = tr("Check again in a moment. You will not be charged twice.")
            return ConfirmingView(tr("We are still confirming your gift"), lead, call).reply
        } catch {
            throw FormRejection(card: error, call.form) ?? error
        }
        return .redirect(place.path + "?" + CheckoutView.forward)
    }
}
