internal import APIKit
internal import APIRoutes
internal import Domain
internal import HTTPTypes
internal import Hummingbird
internal import KVStore

/// A cause's page: description, live totals and the donation form.
///
///     /causes/{id} ── wallet ──▶ one request of the API, `POST /v1/donations` ──▶ /me/gifts/{id}
///                  ├─ card ────▶ the same request ──▶ the gateway's page, see ``CheckoutPages``
///                  └─ card, with `gateway.cardPage` ──▶ /causes/{id}/card ──▶ the provider's page ──▶ back ──▶ the same request
///
/// Recurring gifts follow the same flow; the donor is shown the status of the first gift.
struct CausePages: PageGroup {
    private static let giftsShown = 8
    private static let othersShown = 3

    /// The public data of a cause.
    private struct Cause: Sendable {
        let event: Event
        let made: Instant
        let totals: Causes.Totals
        /// Other causes that the form offers.
        let others: [Event]
        let organizer: OrganizerByline?
    }

    private let platform: Platform
    private let cache: FallbackCache<EventID, Cause>
    private let feed: CauseFeed
    private let popular = PopularPages()

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
        feed = CauseFeed(platform)
        let totals = TotalsBatcher { events in try await platform.causes.totals(of: events) }
        let others = FallbackCache<Currency, [Event]>(platform.services, freshFor: .seconds(10)) { currency in
            try await platform.events.openCauses(
                in: currency,
                limit: Self.othersShown + 1,
                .listed(under: platform.policy)
            )
        }
        cache = FallbackCache(platform.services) { id in
            async let event = platform.events.event(id)
            async let found = totals.totals(of: id)
            let stored = try await event
            let isOpen = stored.record.status == .open
            let more = try await isOpen ? others.value(of: stored.record.currency).value : []
            return Cause(
                event: stored.record,
                made: stored.record.made ?? stored.version.instant,
                totals: try await found,
                others: Array(more.filter { $0.id != id }.prefix(Self.othersShown)),
                organizer: try await OrganizerByline(stored.record, platform)
            )
        }
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/causes/{event}",
                sending: .users,
                keeping: GiftForm.names,
                show: popular.sharing(show),
                send: give
            ).admittingGuests(),
            PageRoute("/causes/{event}/live") { call in
                .feed(try await feed.follow(call.id("event"), for: try? call.actor()))
            },
            PageRoute(
                "/causes/{event}/card",
                for: .users,
                keeping: GiftForm.names + ["card"],
                show: showCard,
                send: giveFromCard
            ),
        ]
    }

    // MARK: Cause page

    private struct View {
        struct Preset {
            let value: String
            let text: String
            let isChosen: Bool
        }

        struct Interval {
            let value: String
            let text: String
            /// The button text after the amount; nil for a one-time gift.
            let often: String?
            let isChosen: Bool
        }

        struct Other {
            let id: String
            let name: String
            let typed: String
        }

        let id: String
        let name: String
        let presentation: EventPresentation
        let organizer: OrganizerByline?
        let lead: String?
        let story: [String]
        let progress: CauseProgress
        let count: String
        let when: String?
        let isOpen: Bool
        let status: String
        let presets: [Preset]
        let intervals: [Interval]
        let sign: String
        let others: [Other]
        let wallet: String?
        let hasCards: Bool
        let gifts: String?
        let oldSince: Moment?
        let happening: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let cause = try await cache.value(of: id)
        let (event, currency) = (cause.value.event, cause.value.event.currency)
        try await platform.events.requireVisible(event, to: try? call.actor())
        var (wallet, gifts): (Money?, String?) = (nil, nil)
        if cause.oldSince == nil, let user = call.optionalUser {
            async let balances = platform.wallets.balances(of: user)
            gifts = try await feed.gifts(of: id)
            wallet = try await balances.first { $0.available.currency == currency }?.available ?? .zero(currency)
        }
        let paragraphs = event.details.description?.paragraphs ?? []
        var form = call.form
        let presets = event.offeredAmounts.map(\.amount).map { MoneyText.plain(Money($0, currency)) }
        if let typed = form.text("amount"), typed != "own", !presets.contains(typed) {
            form.suggest(typed, for: "own")
            form.put("own", for: "amount")
        }
        form.suggest(form.text("own") == nil ? presets[min(1, presets.count - 1)] : "own", for: "amount")
        let hasCards = platform.acceptsCards
        form.suggest(hasCards && (wallet?.amount ?? 0) == 0 ? "card" : "wallet", for: "source")
        let view = View(
            id: "\(id)",
            name: event.details.name,
            presentation: EventPresentation(event, site: platform.site),
            organizer: cause.value.organizer,
            lead: paragraphs.first,
            story: Array(paragraphs.dropFirst()),
            progress: CauseProgress(event, cause.value.totals),
            count: CauseFeed.count(cause.value.totals),
            when: event.details.starts.map {
                TimeText.span($0, event.details.ends, in: event.details.timeZone, now: platform.services.now)
            },
            isOpen: event.acceptsDonations,
            status: Self.status(of: event),
            presets: event.offeredAmounts.map(\.amount).map { amount in
                let value = MoneyText.plain(Money(amount, currency))
                let text = MoneyText.short(Money(amount, currency))
                return .init(value: value, text: text, isChosen: form.text("amount") == value)
            },
            intervals: Self.intervals(form),
            sign: MoneyText.sign(currency),
            others: cause.value.others.map { other in
                .init(id: "\(other.id)", name: other.details.name, typed: form.text("to-\(other.id)") ?? "")
            },
            wallet: wallet.map { MoneyText.exact($0) },
            hasCards: hasCards,
            gifts: gifts,
            oldSince: cause.oldSince,
            happening: event.details.starts == nil ? nil : "/events/\(id)"
        )
        return .page(
            "cause",
            view,
            title: event.details.name,
            about: paragraphs.first.map { $0.beginning(200) } ?? tr("Give to “\(event.details.name)”."),
            form: form,
            feed: "/causes/\(id)/live"
        )
        .previewing(event, at: "/causes/\(id)", site: platform.site)
    }

    /// Returns the text that replaces the form if the cause takes no gifts.
    private static func status(of event: Event) -> String {
        if event.isHiddenByAdmin { return Listing.hidden.explanation }
        switch event.status {
        case .cancelled: return tr("This cause was cancelled. It takes no gifts.")
        case .closed: return tr("This cause is closed. It takes no more gifts.")
        case .open:
            let amounts = event.offeredAmounts.map { MoneyText.short($0) }.joined(separator: " · ")
            return tr("Once it is published, the form is here, with these amounts: \(amounts)")
        }
    }

    /// Returns the interval options, with the form's choice selected.
    private static func intervals(_ form: Form) -> [View.Interval] {
        guard !GiftRepetition.all.isEmpty else { return [] }
        let name = form.text("interval")
        let chosen = GiftRepetition.all.first { $0.name == name }
        let once = View.Interval(value: GiftForm.once, text: "Once", often: nil, isChosen: chosen == nil)
        return [once]
            + GiftRepetition.all.map { interval in
                View.Interval(
                    value: interval.name,
                    text: CountText.capital(interval.words),
                    often: interval.words,
                    isChosen: interval.name == name
                )
            }
    }

    // MARK: Giving

    @Sendable private func give(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let event = try await platform.events.event(id).record
        let gift = try call.read { GiftForm.read(&$0, for: event) }
        guard gift.isFromCard else { return try await submit(call, gift, from: nil) }
        if let fault = platform.acceptsCards ? platform.cardFault(in: gift.total) : "Cards cannot be used here." {
            var form = call.form
            form.refuse("source", "Card", fault + " Please change the gift, or pay from your wallet.")
            throw FormRejection(form: form)
        }
        if platform.cardPage != nil { return .redirect("/causes/\(id)/card?" + call.form.query(GiftForm.names)) }
        return try await submit(call, gift, from: .checkout(returnURL: returnURL(call)))
    }

    private func returnURL(_ call: PageCall) -> String {
        call.site(or: platform.site) + "/me/gifts/by/" + URLText.encoded(call.form.attempt)
    }

    /// Makes a one-time gift, or starts a recurring one if the form has an interval.
    ///
    /// - Parameter card: Nil to pay from the wallet.
    private func make(
        _ form: GiftForm,
        from card: CardSource?,
        once key: RequestKey
    ) async throws -> IdempotentResult {
        let gift = form.gift(from: key.caller)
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
            let answer = try await call.runIdempotent { try await make(gift, from: card, once: key) }
            let onward = card?.isCheckout == true ? "?" + CheckoutView.forward : "#go"
            return .redirect("/me/gifts/\(try answer.made(DonationID.self))" + onward)
        } catch let error as DomainError {
            throw try await refusal(of: error, call, gift)
        } catch let error as GatewayUnavailable {
            throw FormRejection(card: error, call.form) ?? error
        } catch TransactionError.unknown {
            let effect = gift.interval == nil ? "you pay once" : "one recurring gift begins"
            return ConfirmingView(
                "We are still confirming your gift",
                "One of our servers is being replaced. You have nothing to do but to look again: \(effect), however often you look.",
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
                "Wallet",
                "Your wallet does not have \(MoneyText.short(gift.total)). Add money to it, or pay by card."
            )
        case ProblemKind.keyReused.code:
            // A donor who goes back and edits the form may not know that it has already taken effect.
            let isClosed = try await call.closeEarlierCheckout(GiftForm.route, platform) { answer in
                try await platform.donations.donation(answer.made(), for: call.user(), isPrivileged: false).record
                    .payment
            }
            form = form.withNotice(
                isClosed
                    ? "You had not paid your earlier choice, and it is cancelled. To give \(gift.words), send the form again"
                    : "You have given with this form already. To give \(gift.words) as well, send it again"
            )
        case ProblemKind.upgradeNotFinished.code:
            form.refuse("interval", "How often", "Gifts cannot repeat yet. Please give once, or come back later.")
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
        do { gift = try call.read { GiftForm.read(&$0, for: event) } } catch { return .redirect(back) }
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
        return .page("card", view, title: "Pay by card")
    }

    @Sendable private func giveFromCard(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        let event = try await platform.events.event(id).record
        let gift = try call.read { GiftForm.read(&$0, for: event) }
        guard let card = call.form.text("card") else {
            return .redirect("/causes/\(id)/card?" + call.form.query(GiftForm.names))
        }
        return try await submit(call, gift, from: .token(card, returnURL: returnURL(call)))
    }
}
