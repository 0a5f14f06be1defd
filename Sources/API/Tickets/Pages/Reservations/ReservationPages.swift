import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// A reservation's payment form and status.
///
/// The page always shows the reservation's current state, so a reload, the back button or a second submission never
/// pays twice.
struct ReservationPages: SimplePageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/reservations/{reservation}",
                for: .users,
                guests: .object(.reservation),
                performing: [
                    .payReservation, .put("/v1/reservations/{reservation}/attendees"),
                    .put("/v1/reservations/{reservation}/billing"), .put("/v1/reservations/{reservation}/gift"),
                    .delete("/v1/reservations/{reservation}/gift"),
                ],
                show: show,
                send: pay
            ),
            PageRoute(
                "/reservations/{reservation}/total",
                for: .users,
                guests: .object(.reservation),
                keeping: ["gift"],
                show: showTotal
            ),
            PageRoute(
                sendingTo: "/reservations/{reservation}/release",
                performing: [.delete("/v1/reservations/{reservation}")],
                release
            ),
        ] + cardRoutes
    }

    // MARK: Status

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        let user: UserID = try call.user()
        let shown = try await CheckoutView.reading(call) {
            try await platform.tickets.reservations.reservation(id, for: user)
        }
        let reservation = shown.reservation
        guard reservation.holder == user else {
            return .redirect("/organize/\(reservation.event)/sales/\(id)")
        }
        let catalog = try await EventCatalog([reservation.event], platform)
        guard let event = catalog.events[reservation.event] else { throw Problem.notFound() }
        let total = reservation.isUnpaid ? reservation.due : reservation.total(withGift: reservation.addedGift)
        let what = tr("\(MoneyText.short(total)) for \(event.details.name)")
        let now = platform.services.now
        if let page = CheckoutView.page(of: shown.payment, for: what, cancel: tr("Pay another way"), at: now, call) {
            return page
        }
        if shown.status == .paid, event.status != .cancelled, !shown.isSuspended {
            return try await purchase(shown, event, catalog, call)
        }
        guard shown.status == .held else {
            return outcome(of: shown, event, catalog, try await MoneyStatement(reservation, platform))
        }
        if let page = GuestConfirmationPages.redirect(for: reservation, call) { return page }
        return try await held(reservation, event, catalog, call.form)
    }

    @Sendable private func showTotal(_ call: PageCall) async throws -> PageReply {
        let held = try await platform.tickets.reservations.reservation(call.id("reservation"), for: call.user())
            .reservation
        return PurchaseTotal(held, gift: AddedGiftView.typed(in: call.form, held.currency)).reply
    }

    private func purchase(
        _ shown: VisibleReservation,
        _ event: Event,
        _ catalog: EventCatalog,
        _ call: PageCall
    ) async throws -> PageReply {
        let tickets = shown.tickets ?? []
        let count = tickets.count { $0.code != nil && $0.ticket.isLive }
        let places = CountText.number(Int64(count))
        let headline =
            count == 0 ? tr("Your tickets") : tr(count, "You have \(places) ticket", "You have \(places) tickets")
        var view = try await PurchaseView(headline, tickets, event, catalog, call, platform)
        view.unpaid = try await UnpaidView(shown.reservation, event, platform)
        if shown.reservation.isPricedSale {
            let path = "/reservations/\(shown.reservation.id)"
            if !shown.reservation.isUnpaid { view.links.append(.init(path + "/receipt.pdf", tr("Receipt"))) }
            view.links.append(.init(path + "/invoice", tr("Invoice")))
        }
        let id = shown.reservation.id
        let snapshot = try await platform.services.database.snapshot()
        let own = tickets.map(\.ticket).first { $0.guestUser(soldBy: shown.reservation) == shown.reservation.holder }
        if !shown.reservation.isKeptByStaff, let paddle = try await snapshot.paddle(of: id, at: event.id, orOn: own) {
            view.links.insert(.init("/reservations/\(id)/commitments", tr("Your paddle: \(paddle)")), at: 0)
        }
        if shown.reservation.hasTables { view.naming = "/reservations/\(id)/guests" }
        view.addedGift = AddedGiftView(madeWith: shown.reservation, pass: call.context.caller?.guest)
        let sentences = try await MoneyStatement(shown.reservation, platform).sentences
        if !sentences.isEmpty { view.refunded = sentences.joined(separator: " ") }
        return view.page
    }

    private func held(
        _ reservation: Reservation,
        _ event: Event,
        _ catalog: EventCatalog,
        _ form: Form
    ) async throws -> PageReply {
        let wallet =
            try await platform.wallets.balances(of: reservation.holder)
            .first { $0.available.currency == reservation.currency }?.available ?? .zero(reservation.currency)
        let seconds = reservation.expires.duration(since: platform.services.now).components.seconds
        let hasCards = platform.acceptsCards
        try await PageScope.host([event], platform)
        var view = HoldView(reservation, event, catalog, wallet: wallet, hasCards: hasCards, seconds: max(0, seconds))
        view.attendees = try await AttendeesView(reservation, catalog, form, platform)
        view.otherMethods = platform.otherMethodsText(for: reservation.currency)
        if reservation.staffOrder != nil {
            view.payBy = TimeText.span(reservation.expires, nil, in: event.details.timeZone, now: platform.services.now)
        }
        var form = BillingPages.suggesting(reservation.billing, in: form)
        form.suggest(view.missing == nil && !view.isGuest ? "wallet" : "card", for: "source")
        view.addedGift = AddedGiftView(offeredWith: reservation, event, form: &form)
        if view.addedGift != nil {
            try await view.addedGift?.askTaxDetails(of: reservation, event, form: &form, platform)
            view.total = PurchaseTotal(reservation, gift: AddedGiftView.typed(in: form, reservation.currency))
        }
        return .page(
            "hold",
            view,
            title: view.headline,
            form: form,
            // Reload just after the hold expires, to show the expiry.
            refreshSeconds: Int(max(1, min(seconds + 2, .secondsPerDay)))
        )
    }

    private func outcome(
        of shown: VisibleReservation,
        _ event: Event,
        _ catalog: EventCatalog,
        _ money: MoneyStatement
    ) -> PageReply {
        let reservation = shown.reservation
        let now = platform.services.now
        let when = event.details.starts.map {
            TimeText.span($0, event.details.ends, in: event.details.timeZone, now: now)
        }
        let what = [event.details.name, when, event.details.location].compactMap(\.self).joined(separator: ", ")
        let types = catalog.types.values.filter { $0.event == event.id }.sorted { $0.id < $1.id }
        let again = PlaceChoice.address(of: reservation, types)
        let page = ResultView.Link("/events/\(event.id)", tr("Back to the event"), isQuiet: true)
        if shown.status == .processing, let bank = shown.payment?.bankURL {
            return ResultView(
                .waiting,
                tr("Your bank wants you to confirm"),
                tr("Confirm the payment on your bank’s page. We will hold your tickets until you return."),
                [page]
            ).leading(to: bank, tr("Continue to your bank")).page()
        }
        if let view = Self.latePayment(shown, [page]) { return view.page() }
        if let view = ResultView(ended: shown, of: event, what, money, [page]) { return view.page() }
        let view: ResultView =
            switch shown.status {
            case .held, .processing:
                ResultView(
                    .waiting,
                    tr("Your payment is being confirmed"),
                    tr(
                        """
                        Your bank has not answered yet. Your tickets stay held, and you will not be \
                        charged twice. The result will appear on this page.
                        """
                    ),
                    [page]
                )
            // This case is not reached: an ended sale has returned above, and `purchase` shows any other one.
            case .paid, .refunded: ResultView(.off, event.details.name, money.following(what + "."), [page])
            case .expired:
                ResultView(
                    .off,
                    tr("Your tickets are no longer held"),
                    tr("Time ran out. You have not been charged, and your choices are still filled in."),
                    [.init(again, tr("Hold them again"))]
                )
            case .released:
                ResultView(
                    .off,
                    tr("The tickets were released"),
                    tr("You have not been charged."),
                    [.init(again, tr("Hold them again")), page]
                )
            case .cancelled:
                ResultView(
                    .off,
                    tr("The event has been cancelled"),
                    what + ". " + tr("You have not been charged."),
                    [page]
                )
            }
        return view.page()
    }

    // MARK: Paying

    @Sendable private func pay(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        try await AttendeesView.save(call, id, platform)
        try await AddedGiftView.save(call, id, platform)
        if let details = try call.read(BillingPages.optionalDetails) {
            do {
                try await call.repeating { try await platform.staffOrders.setBilling(details, of: id, by: call.user()) }
            } catch let error as DomainError where error.matches(.notPaid) {
                // The hold has ended. The payment below reports that.
            }
        }
        if call.form.text("source") == "card" { return try await beginCardPayment(call, id) }
        let source = JSONInput.object([.init(name: "type", value: .string("wallet"))])
        let body = JSONInput.object([.init(name: "source", value: source)])
        let key = try call.key(for: .payReservation.with(id), body)
        return try await conclude(call, id) {
            try await platform.tickets.reservations.pay(
                id,
                fromWallet: true,
                as: call.context.guestMark,
                once: key,
                answer: ReservationSchemas.answer
            )
        }
    }

    /// Submits a payment and redirects to the reservation's page.
    func conclude(
        _ call: PageCall,
        _ id: ReservationID,
        query: String = "",
        _ pay: () async throws -> IdempotentResult
    ) async throws -> PageReply {
        do {
            _ = try await call.runIdempotent(pay)
        } catch let error as DomainError where Self.stateErrorCodes.contains(where: error.matches) {
            // The reservation's page shows its current state.
        } catch let error as DomainError where error.matches(.insufficientFunds) {
            throw FormRejection(
                form: call.form.renewed().withNotice(tr("Your wallet balance is too low")),
                status: 409
            )
        } catch TransactionError.unknown {
            return ConfirmingView(
                tr("We are confirming your payment"),
                tr("Check again in a moment. Your tickets stay held, and you will not be charged twice."),
                call
            ).reply
        } catch {
            throw FormRejection(
                card: error,
                call.form,
                outcome: tr("You have not been charged, and the tickets are still held")
            )
                ?? error
        }
        return .redirect("/reservations/\(id)" + query)
    }

    /// Errors that only mean that the reservation is no longer held. Its page then shows the current state.
    static let stateErrorCodes = [
        ProblemKind.alreadyPaid, ProblemKind.paymentInProgress, ReservationRoutes.holdExpired,
    ]
    private static let unreleasable = [ProblemKind.alreadyPaid, ProblemKind.paymentInProgress]

    @Sendable private func release(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        do {
            try await call.repeating { try await platform.tickets.reservations.release(id, by: call.user()) }
        } catch let error as DomainError where Self.unreleasable.contains(where: error.matches) {}
        return .redirect("/reservations/\(id)")
    }
}

/// A reservation awaiting payment, for the template `hold`.
struct HoldView: Sendable {
    let headline: String
    let name: String
    let id: String
    let event: String
    let seconds: Int64
    /// The remaining time, such as `8:14`, for browsers without JavaScript.
    let clock: String
    let lines: [Line]
    var total: PurchaseTotal
    let wallet: String
    /// The wallet's shortfall; nil if the balance is sufficient.
    let missing: String?
    let hasCards: Bool
    var otherMethods = ""
    let isFree: Bool
    var attendees: AttendeesView?
    /// The due date of an order that staff have made. The page shows it in place of the countdown.
    var payBy: String?
    /// False for a guest, and if the wallet is empty and a card can pay.
    let offersWallet: Bool
    /// Whether the buyer is a guest, who has no wallet.
    let isGuest: Bool
    var addedGift: AddedGiftView?

    struct Line: Sendable {
        let text: String
        let amount: String
    }

    init(
        _ reservation: Reservation,
        _ event: Event,
        _ catalog: EventCatalog,
        wallet: Money,
        hasCards: Bool,
        seconds: Int64
    ) {
        let count = CountText.capital(CountText.number(reservation.places))
        headline = tr(reservation.places, "\(count) ticket is held for you", "\(count) tickets are held for you")
        name = event.details.name
        id = reservation.id.description
        self.event = event.id.description
        self.seconds = seconds
        clock = "\(seconds / 60):" + (seconds % 60 < 10 ? "0" : "") + "\(seconds % 60)"
        let currency = reservation.currency
        lines = reservation.items.map { item in
            let each = MoneyText.short(Money(item.price, currency))
            let name =
                "\(item.quantity) × \(catalog.name(item.type)), " + (item.quantity > 1 ? tr("\(each) each") : each)
            guard item.discount > 0 else {
                return Line(text: name, amount: MoneyText.exact(Money(item.quantity * item.price, currency)))
            }
            let less = MoneyText.short(Money(item.discount, currency))
            return Line(
                text: name + ", " + tr("\(less) off with your promo code"),
                amount: MoneyText.exact(Money(item.quantity * item.toPay, currency))
            )
        }
        total = PurchaseTotal(reservation, gift: nil)
        isFree = reservation.total.amount == 0
        self.wallet = MoneyText.exact(wallet)
        offersWallet = !reservation.holder.isGuest && (wallet.amount > 0 || !hasCards)
        let less = reservation.total.amount - wallet.amount
        missing = less > 0 ? MoneyText.short(Money(less, currency)) : nil
        self.hasCards = hasCards
        isGuest = reservation.holder.isGuest
    }
}
