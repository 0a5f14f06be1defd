import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// An event's ticket types.
struct TicketTypePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/tickets", for: .users, show: showAll),
            PageRoute(
                "/organize/{event}/tickets/new",
                for: .users,
                performing: [.createTicketType],
                show: showNew,
                send: make
            ),
            PageRoute(
                "/organize/{event}/tickets/{type}",
                for: .users,
                performing: [.patch("/v1/events/{event}/ticket-types/{type}")],
                show: showOne,
                send: change
            ),
        ]
    }

    // MARK: List

    private struct Row: Sendable {
        let id: String
        let name: String
        let price: String
        let places: String
        let dates: [String]
    }

    private struct All: Sendable {
        let types: [Row]
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let places = try await platform.tickets.types.availability(of: event.id)
        let rows = places.types.map { type in
            let size = type.places.size.map { MoneyText.grouped($0.magnitude) }
            let sold = MoneyText.grouped(type.places.sold.magnitude)
            return Row(
                id: type.type.id.description,
                name: type.type.details.name,
                price: MoneyText.price(type.type.price),
                places: (size.map { "\(sold) of \($0) sold" } ?? "\(sold) sold")
                    + (type.type.details.admits > 1 ? ", each for \(type.type.details.admits) guests" : ""),
                dates: dates(of: type.type.details, at: event)
            )
        }
        let view = All(
            types: rows
        )
        return .page("ticket-types", view, title: "Tickets for " + event.details.name)
    }

    /// Describes when a type is sold and can be returned, so that the organizer notices a date that did not move with
    /// the event.
    private func dates(of details: TicketTypeDetails, at event: Event) -> [String] {
        let now = platform.services.now
        func line(_ time: Instant?, coming: String, passed: String) -> String? {
            time.map { (now < $0 ? coming : passed) + " " + TimeText.span($0, nil, in: event.pageTimeZone, now: now) }
        }
        return [
            line(details.saleStarts, coming: "Sale begins", passed: "Sale began"),
            line(details.saleEnds, coming: "Sale ends", passed: "Sale ended"),
            line(details.refundableUntil, coming: "Returns end", passed: "Returns ended"),
        ].compactMap(\.self)
    }

    // MARK: Creating and editing

    private struct Editor: Sendable {
        let headline: String
        let currency: String
        let zone: String
        /// Whether the form edits an existing ticket type instead of creating one.
        let isSaved: Bool
        let button: String
    }

    private func read(_ form: inout Form, _ event: Event, known: TicketTypeDetails? = nil) -> TicketTypeDetails {
        let fields = known == nil ? TicketTypeInput.fields : TicketTypeInput.changeable
        let input = known.map { TicketTypeInput(details: $0) } ?? TicketTypeInput()
        let details = fields.read(&form, over: input, at: event).details
        let step = platform.payments.step(of: event.currency)
        if details.price % step != 0 {
            form.refuse(
                "price",
                "Price",
                "A card payment must be a multiple of \(MoneyText.exact(Money(step, event.currency)))."
            )
        }
        if let quantity = details.quantity, details.blocked > quantity {
            form.refuse("blocked", "Tickets set aside", "There are only \(quantity) tickets of this type.")
        }
        if let starts = details.saleStarts, let ends = details.saleEnds, ends < starts {
            form.refuse("saleEndsAt", "On sale until", "The sale ends before it begins.")
        }
        return details
    }

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        var form = call.form
        if call.request.isRead { form.suggest("yes", for: "transferable") }
        form.suggest("10", for: "perUser")
        return page(event, form, "New ticket type", isSaved: false)
    }

    private func page(_ event: Event, _ form: Form, _ headline: String, isSaved: Bool) -> PageReply {
        let view = Editor(
            headline: headline,
            currency: event.currency.code,
            zone: NamedTimeZone(storedOrUTC: event.pageTimeZone).label,
            isSaved: isSaved,
            button: isSaved ? "Save" : "Add"
        )
        return .page("ticket-type-editor", view, title: "\(headline): \(event.details.name)", form: form)
    }

    @Sendable private func make(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let details = try call.read { read(&$0, event) }
        let key = try call.key(for: .createTicketType.with(event.id), choosing: details.fingerprint(call.form))
        do {
            _ = try await call.runIdempotent {
                try await platform.tickets.types.make(of: event.id, by: call.user(), once: key, { _ in details }) {
                    type in
                    let location = "/v1/events/\(event.id)/ticket-types/\(type.id)"
                    return TicketTypeSchemas.type.recorded(RecordResponse(type), location: location)
                }
            }
        } catch let error as DomainError where error.matches(.capacityBelowSold) {
            throw Self.tooManyBlocked(call.form.renewed())
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. The ticket type will not be added twice."
            return ConfirmingView("We are adding the ticket type", lead, call).reply
        }
        return .redirect("/organize/\(event.id)/tickets")
    }

    private static func tooManyBlocked(_ form: Form) -> FormRejection {
        var form = form
        form.refuse("quantity", "Quantity", "More tickets than that are already sold, held or set aside.")
        return FormRejection(form: form, status: 409)
    }

    private static func suggest(_ details: TicketTypeDetails, in form: inout Form, at event: Event) {
        form = TicketTypeInput.changeable.suggesting(TicketTypeInput(details: details), in: form, at: event)
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let stored = try await platform.tickets.types.type(call.id("type"), of: event.id)
        let details = stored.record.details
        var form = call.form.editing(version: stored.version) { Self.suggest(details, in: &$0, at: event) }
        if details.admits > 1 { form.put("\(details.admits)", for: "admits") }
        return page(event, form, details.name, isSaved: true)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let types = platform.tickets.types
        do {
            try await call.savingChanges {
                let stored = try await types.type(call.id("type"), of: event.id)
                let known = stored.record.details
                let fill = { (form: inout Form) in Self.suggest(known, in: &form, at: event) }
                let details = try call.read(over: known, merging: fill) { read(&$0, event, known: known) }
                _ = try await types.change(stored.record.id, of: event.id, seen: stored.version, by: call.user()) { _ in
                    details
                }
            }
        } catch let error as DomainError where error.matches(.capacityBelowSold) {
            throw Self.tooManyBlocked(call.form)
        }
        return .redirect("/organize/\(event.id)/tickets")
    }
}

extension TicketTypeDetails {
    /// Returns the idempotency fingerprint of the form. The listed values must stay as earlier releases stored them.
    /// `TicketTypeInput.fields` adds any later field.
    fileprivate func fingerprint(_ form: Form) -> JSONInput {
        let released = [
            "name", "transferable", "price", "quantity", "blocked", "perUser", "valueReceived", "admits",
            "saleStartsAt", "saleEndsAt", "refundableUntil",
        ]
        let times = [saleStarts, saleEnds, refundableUntil].map { $0.map { JSONInput.string($0.description) } ?? .null }
        let numbers = [price, quantity ?? -1, blocked, placesPerUser, valueReceived, admits > 1 ? -admits : nil]
            .compactMap {
                $0.map(JSONInput.integer)
            }
        let values = [.string(name), .bool(isTransferable)] + numbers + times
        return TicketTypeInput.fields.fingerprint(of: form, released: released, as: values)
    }
}
