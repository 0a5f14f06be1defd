internal import APIFrame
internal import APIGiving
internal import APIKit
internal import APIPlatform
internal import DomainCommitments
internal import KVStore

/// A party's paddle and promises, and their payment by card. The page always shows the present state, so a reload or a
/// second tab never pays twice.
struct OwnCommitmentPages: PageGroup {
    private let platform: Platform

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/reservations/{reservation}/commitments",
                for: .users,
                guests: .object(.reservation),
                keeping: ["card", "attempt"],
                show: show,
                send: send
            )
        ]
    }

    private struct View: Sendable {
        struct Line: Sendable {
            let amount: String
            let state: String
            let tone: String
        }

        let headline: String
        let eventName: String
        let lines: [Line]
        let back: String
        let showsName: Bool
        let isSaved: Bool
        /// The sum to pay; nil if there is none, or a payment is under way.
        var due: String?
        var minorUnits: Int64 = 0
        var takesCards = false
        /// The operator's page for entering a card, until one has been entered.
        var cardPage: String?
        var card: String?
        var giftAid: GiftAidFields?
        var asksTaxDetails = false
        var isTaxSectionOpen = false
        var isPending = false
        /// The gateway's or the bank's page of the payment that is under way.
        var provider: String?
        var canCancel = false
    }

    private static func path(_ party: ReservationID) -> String { "/reservations/\(party)/commitments" }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let found = try await CheckoutView.reading(call) {
            try await platform.commitments.own(call.id("reservation"), for: call.user())
        }
        let (own, event) = (found.own, try await platform.events.event(found.own.event).record)
        try await PageScope.host([event], platform)
        let isPaid = own.open.isEmpty && own.commitments.contains { $0.status == .paid }
        var view = View(
            headline: isPaid
                ? tr("Thank you for your gift") : found.paddle.map { tr("Your paddle: \($0)") } ?? tr("Your promises"),
            eventName: event.details.name,
            lines: own.commitments.compactMap { Self.line($0, in: own.currency) },
            back: "/reservations/\(own.party)",
            showsName: own.showsName,
            isSaved: call.request.isRead && call.query["saved"] != nil
        )
        guard let payment = found.payment else {
            if !own.open.isEmpty { try await offerPayment(of: own, to: event, in: &view, call) }
            return .page("own-commitments", view, title: view.headline)
        }
        (view.isPending, view.provider, view.canCancel) = (true, payment.nextAction, payment.awaitsCheckout)
        return PageReply.page(
            "own-commitments",
            view,
            title: view.headline,
            refreshSeconds: view.provider == nil ? 3 : 10
        )
        .forwarding(to: call.query[CheckoutView.forward] == nil ? nil : view.provider)
    }

    private static func line(_ commitment: Commitment, in currency: Currency) -> View.Line? {
        let amount = MoneyText.short(Money(commitment.amount, currency))
        return switch commitment.status {
        case .open: View.Line(amount: amount, state: tr("Promised"), tone: "wait")
        case .paid: View.Line(amount: amount, state: tr("Paid"), tone: "good")
        case .undone, .writtenOff: nil
        }
    }

    private func offerPayment(
        of own: PartyCommitments,
        to event: Event,
        in view: inout View,
        _ call: PageCall
    ) async throws {
        (view.due, view.minorUnits) = (MoneyText.short(own.due), own.due.amount)
        view.takesCards = event.acceptsDonations && platform.acceptsCards && platform.cardFault(in: own.due) == nil
        view.card = call.form.notice == nil ? call.form.text("card") : nil
        if view.card == nil {
            view.cardPage = call.cardPage(
                of: platform,
                backTo: Self.path(own.party) + "?" + call.form.query(["attempt"])
            )
        }
        let snapshot = try await platform.services.database.snapshot()
        let country = try await snapshot.identityAndCountry(of: event.namedOrganization).country
        view.giftAid = try await GiftAidFields.charity(of: event, in: snapshot).map {
            GiftAidFields(charity: $0, call.form)
        }
        view.asksTaxDetails = country.map { $0.needsDonorAddress && !$0.hasGiftAid } ?? false
        view.isTaxSectionOpen = TaxDetails.isWanted(in: call.form) || view.giftAid?.isDeclared == true
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let (party, user): (ReservationID, UserID) = (try call.id("reservation"), try call.user())
        let found = try await platform.commitments.own(party, for: user)
        switch call.form.text("step") {
        case "consent":
            try await call.repeating {
                try await platform.commitments.setShowsName(call.form.isTicked("public"), of: party, by: user)
            }
            return .redirect(Self.path(party) + "?saved")
        case "cancel":
            if let payment = found.payment, payment.awaitsCheckout {
                try await call.repeating { _ = try await platform.payments.cancel(payment.id, by: user) }
            }
            return .redirect(Self.path(party))
        default: return try await pay(party, at: platform.events.event(found.own.event).record, call)
        }
    }

    private func pay(_ party: ReservationID, at event: Event, _ call: PageCall) async throws -> PageReply {
        let (amount, taxDetails) = try call.read { form in
            (
                form.requiredNumber("due", tr("Amount"), 1...Money.greatestAmount),
                GiftAidFields.read(from: &form, for: event) ?? TaxDetails.read(from: &form)
            )
        }
        let back = call.site(or: platform.site) + Self.path(party) + CheckoutReturn.query(for: call)
        let source: CardSource =
            call.form.text("card").map { .token($0, returnURL: back) } ?? .checkout(returnURL: back)
        let key = try call.formKey(for: .payCommitments.with(party))
        do {
            _ = try await call.runIdempotent {
                try await platform.commitments.pay(
                    amount,
                    of: party,
                    by: source,
                    taxDetails: taxDetails,
                    as: call.context.guestMark,
                    once: key,
                    answer: DonationSchemas.answer
                )
            }
        } catch let error as DomainError where error.matches(ProblemKind.paymentInProgress) {
            return .redirect(Self.path(party))
        } catch let error as DomainError where error.matches(.commitmentsChanged) {
            let notice = tr("The amount has changed, and you have not been charged. Please check it")
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        } catch TransactionError.unknown {
            let lead = tr("Check again in a moment. You will not be charged twice.")
            return ConfirmingView(tr("We are still confirming your gift"), lead, call).reply
        } catch {
            throw FormRejection(card: error, call.form) ?? error
        }
        return .redirect(Self.path(party) + "?" + CheckoutView.forward)
    }
}
