import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// A cause's page: description, live totals and the donation form.
struct CausePages: PlatformPageGroup {
    private let platform: Platform
    private let sessions: PageSessions
    private let states: CauseStates
    /// Reads events for the gift form's total, which the browser requests as the donor types. Concurrent requests share
    /// a read, and a cached event is used only during an outage.
    private let events: FallbackCache<EventID, Event>
    private let feed: CauseFeed
    private var giving: GiftSubmission { GiftSubmission(platform: platform) }

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        sessions = services.sessions
        states = services.causeStates(platform)
        feed = CauseFeed(platform, states)
        events = FallbackCache(platform.services) { id in
            try await platform.events.event(id).record
        } isCacheable: { event in
            !event.isHidden
        }
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/causes/{event}",
                keeping: GiftForm.linkNames,
                performing: [.donate, .post("/v1/recurring-gifts")],
                show: show,
                send: giving.give
            ).admittingGuests().drafting(GiftForm.personalNames),
            PageRoute("/causes/{event}/live") { call in
                .feed(try await feed.follow(call.id("event"), for: try? call.actor()))
            },
        ]
            + giving.routes { call in
                if let state = states.shared(try call.id("event")) { return state.event }
                let event = try await events.value(of: call.id("event")).value
                try await platform.events.requireVisible(event, to: try? call.actor())
                return event
            }
    }

    // MARK: Cause page

    private struct View {
        let id: String
        let name: String
        let presentation: EventPresentation
        let organizer: OrganizerByline?
        let lead: String?
        let story: [String]
        let hasStory: Bool
        let progress: CauseProgress
        let count: String
        let when: String?
        let isOpen: Bool
        let status: String
        let giftForm: GiftFormView?
        let matching: MatchingView
        let gifts: String
        /// When the figures were read, if the store is unavailable and the page shows the last known state.
        let oldSince: Moment?
        /// The URL of the event's page; nil if the cause has no date.
        let happening: String?
        let takesPromises: Bool
        let hasPromises: Bool
        let promise: PromiseOffer?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: EventID = try call.id("event")
        if call.request.isRead { states.count(id, isSignedIn: call.isSignedIn) }
        // Requests share the state of a busy cause. A quiet cause is read for each request.
        var (cause, isOld) = try await states.current(id)
        var wallet: Money?
        if !isOld, let user = call.optionalUser {
            // The event comes in the same round trip, so that an organizer or admin sees their change at once.
            let snapshot = try await platform.services.database.snapshot().remembering()
            snapshot.expect([EventKeys.event(id)])
            let currency = cause.event.currency
            wallet = Money(max(0, try await snapshot.balance(of: .wallet(user), currency)), currency)
            if try await snapshot.get(EventKeys.event(id).bytes)?.version ?? .zero > cause.totals.at {
                cause = try await states.refresh(id)
            }
        }
        try await platform.events.requireVisible(cause.event, to: try? call.actor())
        PageScope.update { [host = cause.organizer] in $0.host = host }
        let promise = cause.hasPromises && !isOld ? try await PromiseOffer(at: id, call, sessions, platform) : nil
        guard !isOld, wallet?.amount ?? 0 == 0, promise == nil else {
            let own = content(of: cause, isOld: isOld, wallet: wallet, promise: promise, form: call.form, call)
            return PageReply(kind: .content(own))
        }
        return await states.page(of: cause, for: call, sessions) { content(of: cause, wallet: wallet, form: $0, call) }
    }

    // MARK: Rendering

    private func content(
        of cause: CauseState,
        isOld: Bool = false,
        wallet: Money? = nil,
        promise: PromiseOffer? = nil,
        form: Form,
        _ call: PageCall
    ) -> PageContent {
        let event = cause.event
        let id = cause.event.id
        let paragraphs = event.details.description?.paragraphs ?? []
        var form = form
        let giftForm =
            event.acceptsDonations
            ? GiftFormView(
                event,
                others: cause.others,
                wallet: wallet,
                isSignedIn: call.optionalUser != nil,
                country: cause.country,
                giftAidCharity: cause.giftAidCharity,
                site: cause.site,
                form: &form,
                platform
            ) : nil
        let view = View(
            id: "\(id)",
            name: event.details.name,
            presentation: EventPresentation(event, site: platform.site),
            organizer: cause.organizer,
            lead: paragraphs.first,
            story: Array(paragraphs.dropFirst()),
            hasStory: paragraphs.count > 1 || event.details.story != nil,
            progress: CauseProgress(event, cause.totals),
            count: cause.count,
            when: event.details.starts.map {
                TimeText.span($0, event.details.ends, in: event.details.timeZone, now: platform.services.now)
            },
            isOpen: event.acceptsDonations,
            status: Self.status(of: event),
            giftForm: giftForm,
            matching: cause.matching,
            gifts: cause.giftRows,
            oldSince: isOld ? Moment(cause.totals.at.instant, now: platform.services.now) : nil,
            happening: event.details.starts == nil ? nil : "/events/\(id)",
            takesPromises: event.acceptsPromisedGifts,
            hasPromises: cause.hasPromises,
            promise: promise
        )
        return PageContent(
            template: "cause",
            view: view,
            title: event.details.name,
            about: paragraphs.first.map { $0.beginning(200) } ?? tr("Give to “\(event.details.name)”."),
            form: form,
            feed: "/causes/\(id)/live"
        ).previewing(event, at: "/causes/\(id)", site: platform.site)
    }

    /// Returns the text that replaces the form if the cause takes no gifts.
    private static func status(of event: Event) -> String {
        if event.isHiddenByAdmin { return Listing.hidden.explanation }
        switch event.status {
        case .cancelled: return tr("This cause was cancelled. It no longer accepts gifts.")
        case .closed: return tr("This cause is closed. It no longer accepts gifts.")
        case .open:
            let amounts = event.offeredAmounts.map { MoneyText.short($0) }.joined(separator: " · ")
            return tr("Once you publish, the gift form will appear here with these amounts: \(amounts)")
        }
    }
}
