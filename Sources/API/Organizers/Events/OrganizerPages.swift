import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import APITickets
import HTTPTypes
import Hummingbird
import KVStore

/// Lists, creates, edits and ends an organizer's events. `lookup.event` refuses anybody but the event's organizers.
struct OrganizerPages: PageGroup {
    private static let pageSize = 50

    private let lookup: OrganizerLookup
    private let organizations: Organizations?

    private var platform: Platform { lookup.platform }

    init?(_ services: PageServices) {
        guard let lookup = OrganizerLookup(services) else { return nil }
        self.lookup = lookup
        organizations = services.users?.organizations
    }

    var routes: [PageRoute] {
        [
            PageRoute("/organize", for: .users, show: showAll),
            PageRoute("/organize/new", for: .users, performing: [.createEvent], show: showNew, send: make),
            PageRoute(
                "/organize/{event}/edit",
                for: .users,
                performing: [.patch("/v1/events/{event}")],
                show: showEditor,
                send: change
            ),
            PageRoute(
                "/organize/{event}/end",
                for: .users,
                performing: [.closeEvent, .cancelEvent],
                show: showEnd,
                send: end
            ),
        ]
    }

    // MARK: List

    private struct Row: Sendable {
        let id: String
        let name: String
        let when: String?
        let raised: String
        let ticketMoney: String?
        let status: String?
        let unlisted: ListingNote?
    }

    private struct All: Sendable {
        let yours: YourOrganizations
        let events: [Row]
        let isEmpty: Bool
        let isFirst: Bool
        let more: String?
    }

    /// Lists the user's personal events and those of the organizations they manage, newest first.
    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        var filter = Events.Filter()
        filter.organizations = Set(try await managed(by: actor).map(\.id) + [.personal(actor.user)])
        filter.listings = Set(Listing.allCases)
        let page = try await platform.events.list(call.page(limit: Self.pageSize), filter)
        let events = page.items.map(\.record)
        let totals = try await platform.causes.totals(of: events.map(\.id))
        let now = platform.services.now
        let sales = try await platform.services.database.snapshot().ticketIncome(of: events)
        let listings = try await platform.events.listings(of: events, under: platform.policy)
        let rows = zip(zip(events, listings), sales).map { pair, sold in
            let (event, listing) = pair
            return Row(
                id: event.id.description,
                name: event.details.name,
                when: event.details.starts.map { TimeText.span($0, nil, in: event.details.timeZone, now: now) },
                raised: MoneyText.short(totals[event.id]?.combined ?? .zero(event.currency)),
                ticketMoney: sold.total.amount == 0 ? nil : MoneyText.short(sold.total),
                status: event.status == .open ? nil : event.status == .closed ? "Closed" : "Cancelled",
                unlisted: ListingNote(listing)
            )
        }
        let view = All(
            yours: try await YourOrganizations(of: actor.user, platform),
            events: rows,
            isEmpty: rows.isEmpty,
            isFirst: call.query["cursor"] == nil,
            more: call.next(page)
        )
        return .page("organize", view, title: "Your events")
    }

    private func managed(by actor: Actor) async throws -> [Organization] {
        guard let organizations else { return [] }
        var found: [Organization] = []
        for id in try await lookup.platform.services.database.snapshot().managedOrganizations(of: actor.user) {
            found.append(try await organizations.organization(id, actor).record)
        }
        return found
    }

    // MARK: Creating

    private struct Editor: Sendable {
        let headline: String
        /// The organizations that can own the event.
        let organizations: [SelectOption]
        /// Whether the form asks whom the new event raises money for. A charity's own site does not ask.
        var asksForWhom = false
        var canMove = false
        /// Whether the event exists, so that a new date would move it.
        var isStored = false
        let currency: String?
        let button: String
        let canEnd: Bool
    }

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        var form = call.form
        let managed = try await platform.recipients(for: call.user())
        let isCharity = await platform.siteIdentity().isCharity
        if isCharity, managed.isEmpty { throw Problem.forbidden }
        try await form.suggestOrganizer(among: managed, named: call.query["organization"], platform)
        form.suggest(Country.of(call.request)?.currency?.code ?? "USD", for: "currency")
        let view = Editor(
            headline: "New cause or event",
            organizations: SelectOption.organizations(managed, chosen: form.text("organization")),
            asksForWhom: !isCharity,
            currency: nil,
            button: "Create",
            canEnd: false
        )
        return .page("event-editor", view, title: "New cause or event", form: form)
    }

    @Sendable private func make(_ call: PageCall) async throws -> PageReply {
        let event = try call.read { EventForm.read(&$0) }
        var draft = Events.Draft(
            owner: try call.user(),
            organization: event.organization,
            currency: event.currency,
            details: event.details
        )
        draft.isDraft = call.form.isTicked("draft")
        draft.derivesSlug = !draft.isDraft
        let charity = await platform.siteIdentity().charity
        if draft.details.timeZone == nil, let owner = event.organization ?? charity {
            let identity = try await platform.services.database.snapshot().identity(of: owner)
            draft.details.timeZone = identity?.profile.timeZone
        }
        let key = try call.key(for: .createEvent, choosing: .array([event.json, .bool(draft.isDraft)]))
        let answer: RecordedResponse
        do {
            answer = try await call.runIdempotent {
                try await platform.events.make(draft, once: key) { event in
                    EventSchemas.event.recorded(RecordResponse(event), location: "/v1/events/\(event.id)")
                }
            }
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. Your entries are kept, and the event will not be created twice."
            return ConfirmingView("We are saving your event", lead, call).reply
        }
        let next = draft.isDraft ? "/story" : draft.details.starts == nil ? "" : "/tickets"
        return .redirect("/organize/\(try answer.made(EventID.self))" + next)
    }

    // MARK: Editing

    @Sendable private func showEditor(_ call: PageCall) async throws -> PageReply {
        let stored = try await lookup.event(call)
        let event = stored.record
        let form = call.form.editing(version: stored.version) { EventForm.suggest(event, in: &$0) }
        let view = Editor(
            headline: event.details.name,
            organizations: [],
            canMove: await platform.siteIdentity().charity != event.organizationID,
            isStored: true,
            currency: event.currency.code,
            button: "Save",
            canEnd: event.status != .cancelled
        )
        return .page("event-editor", view, title: "Edit " + event.details.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        do {
            return try await call.savingChanges {
                let stored = try await lookup.event(call)
                let fill = { (form: inout Form) in EventForm.suggest(stored.record, in: &form) }
                let details = try call.read(over: stored.record.details, merging: fill) {
                    EventForm.read(&$0, known: stored.record).details
                }
                try await lookup.save(details, over: stored, call)
                return .redirect("/organize/\(stored.record.id)")
            }
        } catch let error as DomainError where error.matches(.capacityBelowSold) {
            var form = call.form
            form.refuse("capacity", "Capacity", "More tickets than that are already sold or held.")
            throw FormRejection(form: form, status: 409)
        }
    }

    // MARK: Closing and cancelling

    private struct Ending: Sendable {
        let name: String
        let event: String
        let isOpen: Bool
        let hasTickets: Bool
        /// The ticket money that was paid out, and the debt that refunding it would leave.
        let paidOut: String?
        let debt: String?
        let ifClosed: [EventDependentsRow]
        let ifCancelled: [EventDependentsRow]
    }

    @Sendable private func showEnd(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let places = try await platform.tickets.types.availability(of: event.id)
        let outlook = try await platform.payouts.outlook(of: event.id)
        let text = { (amount: Int64) in amount > 0 ? MoneyText.exact(Money(amount, event.currency)) : nil }
        func dependents(_ status: Event.Status) async throws -> [EventDependentsRow] {
            try await platform.events.dependentRows(
                of: .becoming(status),
                event,
                for: call.actor(),
                linksToRecords: true
            )
        }
        let view = Ending(
            name: event.details.name,
            event: event.id.description,
            isOpen: event.status == .open,
            hasTickets: !places.types.isEmpty,
            paidOut: text(outlook.paidSales),
            debt: text(outlook.debtIfCancelled),
            ifClosed: try await dependents(.closed),
            ifCancelled: try await dependents(.cancelled)
        )
        return .page("event-end", view, title: "Close or cancel " + event.details.name)
    }

    @Sendable private func end(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let step = call.form.text("step") ?? ""
        let endings: [String: (Event.Status, Endpoint)] = [
            "close": (.closed, .closeEvent), "cancel": (.cancelled, .cancelEvent),
        ]
        guard let (status, endpoint) = endings[step] else {
            throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        let key = try call.key(for: endpoint.with(event.id), choosing: .null)
        do {
            _ = try await call.runIdempotent {
                try await platform.events.bring(event.id, to: status, by: call.user(), once: key) { event in
                    EventSchemas.event.recorded(RecordResponse(event), status: 200)
                }
            }
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. It will not be done twice."
            return ConfirmingView("We are ending the event", lead, call).reply
        }
        if status == .cancelled {
            let sales = ListCursor { try await platform.staffOrders.offlineSales(of: event.id, for: call.user(), $0) }
            if try await sales.collect().contains(where: \.isDueBack) {
                return .redirect("/organize/\(event.id)/offline-sales")
            }
        }
        return .redirect("/organize/\(event.id)")
    }
}
