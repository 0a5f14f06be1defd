import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions
import HTTPTypes
import Hummingbird
import KVStore

/// The pages on which a client finds the services at a place, and requests a helper for one of them.
struct AskPages: PlatformPageGroup {
    private static let path = "/helpers"
    private static let durations = [15, 30, 45, 60, 90, 120, 180, 240, 360, 480]
    private static let usualMinutes = 60

    private let platform: Platform
    private let creation: DispatchRequestCreation

    private var database: Database { platform.services.database }

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        creation = DispatchRequestCreation(services.api, platform)
    }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, keeping: ["place", "minutes"], show: showServices),
            PageRoute(
                Self.path + "/services/{service}",
                for: .users,
                keeping: ["place", "minutes", "skills", "promoCode", "eventId", "when", "startsAt"],
                performing: [.createDispatchRequest],
                show: showForm,
                send: ask
            ),
        ]
    }

    /// Returns the URL of the services at a place, or of one service's form.
    static func url(_ service: DispatchServiceID? = nil, at place: GeoPoint, minutes: Int?) -> String {
        path + (service.map { "/services/\($0)" } ?? "") + "?place="
            + URLText.encoded(place.description.replacing(" ", with: ""))
            + (minutes.map { "&minutes=\($0)" } ?? "")
    }

    /// Returns the URL of the form, filled in from an earlier request.
    static func url(repeating request: DispatchRequest) -> String {
        "\(path)/services/\(request.terms.service)?again=\(request.id)"
    }

    private static func minutes(_ form: inout Form) -> Int {
        form.decimal("minutes", tr("Duration"), BillPrices.minutes, digits: 0, unit: "min") ?? usualMinutes
    }

    // MARK: Services

    private struct Services: Sendable {
        struct Row: Sendable {
            let href: String
            let name: String
            let provider: String?
            let price: String
            let availability: String
            let tone: String
            let estimate: String
        }

        let place: LabelledField
        let durations: [KeyedOption]
        var found: String?
        var services: [Row] = []
        var more: String?
    }

    @Sendable private func showServices(_ call: PageCall) async throws -> PageReply {
        var form = call.form
        let place = call.query["place"] == nil ? nil : form.place("place", tr("Where"))
        let minutes = Self.minutes(&form)
        var view = Services(
            place: LabelledField(
                "place",
                tr("Where?"),
                hint: tr("Coordinates such as 47.3769, 8.5417, or a link from a map"),
                in: form
            ),
            durations: Set(Self.durations + [minutes]).sorted().map {
                KeyedOption("\($0)", DispatchText.duration(minutes: $0), chosen: "\(minutes)")
            }
        )
        if let place, form.faults.isEmpty {
            let url = Self.url(at: place, minutes: minutes)
            if let error = call.visitor.sessionError { throw error }
            guard call.isSignedIn else { return .redirect("/sign-in?next=" + URLText.encoded(url)) }
            let page = try await platform.dispatchServices.nearby(
                place,
                minutes: minutes,
                for: call.user(),
                call.page(limit: 20)
            )
            let providers = try await database.snapshot().organizations(page.items.map(\.service.organization))
            for (item, provider) in zip(page.items, providers) {
                view.services.append(
                    Services.Row(
                        href: Self.url(item.service.id, at: place, minutes: minutes),
                        name: item.service.details.name,
                        provider: provider?.name,
                        price: DispatchText.price(item.service.details.terms),
                        availability: item.arrivalMinutes.map { tr("\(max(1, $0)) min away") } ?? tr("Nobody is free"),
                        tone: item.free > 0 ? "good" : "",
                        estimate: MoneyText.exact(item.estimate.money)
                    )
                )
            }
            view.found = place.description
            view.more = call.next(page, keeping: url)
        }
        let status: HTTPResponse.Status = form.faults.isEmpty ? .ok : .unprocessableContent
        return .page("helpers", view, title: tr("Ask for a helper"), status: status, form: form)
    }

    // MARK: Asking

    private struct Ask: Sendable {
        let name: String
        let back: String
        let place: String
        let minutes: Int
        let zone: String
        let address: LabelledField
        /// Nil until the cluster can store the number.
        let phone: LabelledField
        let extras: [LabelledField]
        let events: [KeyedOption]
        let areExtrasOpen: Bool
        let estimate: FactList
        let cancellation: String?
        /// The service's `updatedAt`. The form sends it back, so that a request is refused if the prices have changed.
        let seen: String
    }

    @Sendable private func showForm(_ call: PageCall) async throws -> PageReply {
        let service = try await platform.dispatchServices.publicService(call.id("service")).record
        var form = call.form
        if let id = call.query["again"].flatMap({ DispatchRequestID($0) }) {
            let earlier = try await database.snapshot().dispatchRequest(id)?.record
            if let earlier, try earlier.requester == call.user() { Self.suggest(earlier.details, in: &form) }
        }
        var unchecked = form
        let minutes = Self.minutes(&unchecked)
        guard let place = unchecked.place("place", tr("Where")) else { return .redirect(Self.path) }
        let back = Self.url(at: place, minutes: minutes)
        guard let zone = service.zone(around: place) else {
            let lead = tr("“\(service.details.name)” is not offered at \(place).")
            return ResultView(
                .off,
                tr("Not offered at this location"),
                lead,
                [.init(back, tr("See the services there"))]
            )
            .page()
        }
        guard !service.details.isPaused else {
            let lead = tr("“\(service.details.name)” takes no requests at the moment. Please try again later.")
            return ResultView(.off, tr("This service is paused"), lead, [.init(back, tr("See other services"))]).page()
        }
        form.suggest("now", for: "when")
        let offered = RequestTerms(service, in: zone, commissionBasisPoints: 0)
        let estimate = offered.prices.bill(minutes: minutes)
        let terms = offered.limitingFee(to: estimate).rules
        let extras = [
            LabelledField("promoCode", tr("Promo code"), in: form),
            LabelledField("recipient", tr("Who needs the help, if not you?"), in: form),
            LabelledField(
                "skills",
                tr("Skills that the helper must have"),
                hint: tr("Separate them with commas. Fewer helpers may qualify."),
                in: form
            ),
        ]
        let view = Ask(
            name: service.details.name,
            back: back,
            place: place.description,
            minutes: minutes,
            zone: zone.name,
            address: LabelledField(
                "address",
                tr("Address (optional)"),
                hint: tr("Street, floor, the name on the bell"),
                in: form
            ),
            phone: try await phoneField(in: form, of: call.user()),
            extras: extras,
            events: try await events(of: call.actor()).map {
                KeyedOption("\($0.id)", $0.details.name, chosen: form.text("eventId"))
            },
            areExtrasOpen: form.text("eventId") != nil || extras.contains { !$0.value.isEmpty },
            estimate: FactList(estimate, minutes: minutes, terms, total: tr("About")),
            cancellation: DispatchText.cancellation(terms),
            seen: service.updatedAt.description
        )
        return .page("helpers-ask", view, title: service.details.name, form: form)
    }

    private func phoneField(in form: Form, of user: UserID) async throws -> LabelledField {
        var form = form
        form.suggest(try await platform.notifications.inbox.preferences(of: user).chosen.phone, for: "contactPhone")
        let hint = tr(
            "The helper and their managers see it while the order runs. The managers keep it if nobody answers the door."
        )
        return LabelledField("contactPhone", tr("Phone (optional)"), hint: hint, mode: "tel", in: form)
    }

    private static func suggest(_ details: RequestDetails, in form: inout Form) {
        form.suggest(details.place?.description, for: "place")
        form.suggest(details.minutes?.description, for: "minutes")
        form.suggest(details.address, for: "address")
        form.suggest(details.contactPhone, for: "contactPhone")
        form.suggest(details.note, for: "note")
        form.suggest(details.recipient, for: "recipient")
        form.suggest(details.skills.joined(separator: ", "), for: "skills")
        form.suggest(details.promoCode, for: "promoCode")
        form.suggest(details.event?.description, for: "eventId")
    }

    /// Returns the open events that a user organizes, newest first.
    private func events(of actor: Actor) async throws -> [Event] {
        let managed = try await database.snapshot().managedOrganizations(of: actor.user)
        var filter = Events.Filter()
        filter.organizations = Set([.personal(actor.user)] + managed)
        filter.listings = Set(Listing.allCases)
        filter.status = .open
        return try await ListCursor { [filter] in try await platform.events.list($0, filter) }.collect().map(\.record)
    }

    @Sendable private func ask(_ call: PageCall) async throws -> PageReply {
        let service: DispatchServiceID = try call.id("service")
        let user: UserID = try call.user()
        guard let details = try call.read({ Self.details(&$0, now: platform.services.now) }) else {
            return .redirect(Self.path)
        }
        let seen = try call.read { $0.optional("seen", tr("Prices"), .time) }
        do {
            return try await call.submit(.createDispatchRequest) { key in
                try await creation.create(.init(service: service, details: details, seen: seen), by: user, once: key)
            } then: {
                try $0.made(DispatchRequestID.self).page
            }
        } catch let error as DomainError where error.matches(.unknownPromoCode) {
            throw call.form.rejecting(
                "promoCode",
                tr("Promo code"),
                tr("This code is unknown, or is not currently valid for this service.")
            )
        } catch let error as DomainError where error.code == "promo-exhausted" {
            throw call.form.rejecting(
                "promoCode",
                tr("Promo code"),
                tr("This code is used up. Remove it to continue."),
                status: 409
            )
        } catch let error as DomainError where error.matches(.termsChanged) {
            throw call.form.rejecting(tr("The service has changed. Please check the price and try again"))
        } catch let error as DomainError where error.matches(.unpaidOrder) {
            let lead = tr("An earlier order is not paid yet. Please pay it, then come back and send this form again.")
            let links = [ResultView.Link(MenuEntry.orders.path, tr("See your orders"))]
            return ResultView(.off, tr("There is a bill to pay first"), lead, links).page(status: .conflict)
        }
    }

    static func details(_ form: inout Form, now: Instant) -> RequestDetails? {
        guard let place = form.place("place", tr("Where")) else { return nil }
        var details = RequestDetails(place: place)
        details.minutes = Self.minutes(&form)
        details.address = form.optional("address", tr("Address"), .text(MatchingLimits.addressCharacters))
        details.contactPhone = form.text("contactPhone").flatMap { ContactNumber($0)?.number }
        if form.text("contactPhone") != nil, details.contactPhone == nil {
            form.refuse("contactPhone", tr("Phone"), tr("Please enter a phone number, such as +49 30 901820."))
        }
        details.note = form.optional("note", tr("Note"), PastedTextRule(MatchingLimits.noteCharacters))
        details.recipient = form.optional("recipient", tr("Who needs the help"), .text(MatchingLimits.nameCharacters))
        details.skills = form.skills("skills", tr("Skills"))
        details.promoCode = form.optional("promoCode", tr("Promo code"), MatchingRules.promoCode)
        details.event = form.optional("eventId", tr("Event"), IdentifierRule<EventID>())
        guard form.text("when") == "later" else { return details }
        if form.text("startsAt") == nil { form.refuse("startsAt", tr("Start"), tr("Please choose a day and a time.")) }
        details.startsAt = form.time("startsAt", tr("Start"), in: form.timeZone("timeZone"))
        if let ahead = details.startsAt?.duration(since: now),
            ahead < .seconds(-60) || ahead > .days(MatchingLimits.daysAhead)
        {
            form.refuse("startsAt", tr("Start"), tr("Please choose a time between now and a year from now."))
        }
        return details
    }
}

extension PageCall {
    /// Returns the URL of the next page of a list whose own URL has a query, or nil at its end.
    func next<Item>(_ page: Page<Item>, keeping url: String) -> String? {
        next(page).map { url + "&" + $0.drop { $0 != "?" }.dropFirst() }
    }
}
