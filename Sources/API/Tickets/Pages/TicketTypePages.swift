internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import Hummingbird
internal import KVStore

/// An event's ticket types.
struct TicketTypePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/tickets", for: .users, show: showAll),
            PageRoute("/organize/{event}/tickets/new", for: .users, show: showNew, send: make),
            PageRoute("/organize/{event}/tickets/{type}", for: .users, show: showOne, send: change),
        ]
    }

    // MARK: List

    private struct Row: Sendable {
        let id: String
        let name: String
        let price: String
        let places: String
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
                    + (type.type.details.admits > 1 ? ", each for \(type.type.details.admits) guests" : "")
            )
        }
        let view = All(
            types: rows
        )
        return .page("ticket-types", view, title: "Tickets for " + event.details.name)
    }

    // MARK: Creating and editing

    private struct Editor: Sendable {
        let headline: String
        let currency: String
        let zone: String
        let version: String?
        let button: String
    }

    private func read(_ form: inout Form, _ event: Event, known: TicketTypeDetails? = nil) -> TicketTypeDetails {
        let name = form.required("name", "Name", .text(1...200))
        let isFree = form.text("price").map { MoneyText.amount($0, in: event.currency) == 0 } ?? true
        var details = TicketTypeDetails(name: name, price: 0)
        if !isFree { details.price = form.amount("price", "Price", in: event.currency) ?? 0 }
        let step = platform.payments.step(of: event.currency)
        if details.price % step != 0 {
            form.refuse(
                "price",
                "Price",
                "A card payment must be a multiple of \(MoneyText.exact(Money(step, event.currency)))."
            )
        }
        let quantities = 0...TicketTypeDetails.greatestQuantity
        details.admits = known?.admits ?? form.number("admits", "Guests", TicketTypeDetails.admitsRange) ?? 1
        details.quantity = form.number("quantity", "Quantity", quantities)
        details.blocked = form.number("blocked", "Tickets set aside", quantities) ?? 0
        details.placesPerUser =
            form.number("perUser", "Limit per person", 1...TicketTypeDetails.greatestPlacesPerUser)
            ?? details.placesPerUser
        let zone = event.pageTimeZone ?? "UTC"
        details.saleStarts = form.time("saleStartsAt", "On sale from", in: zone, keeping: known?.saleStarts)
        details.saleEnds = form.time("saleEndsAt", "On sale until", in: zone, keeping: known?.saleEnds)
        details.refundableUntil = form.time(
            "refundableUntil",
            "Refundable until",
            in: zone,
            keeping: known?.refundableUntil
        )
        details.isTransferable = form.isTicked("transferable")
        details.valueReceived = form.amount("valueReceived", "Value received", in: event.currency, allowingZero: true)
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
        return page(event, form, "New ticket type", version: nil, button: "Add")
    }

    private func page(_ event: Event, _ form: Form, _ headline: String, version: String?, button: String) -> PageReply {
        let view = Editor(
            headline: headline,
            currency: event.currency.code,
            zone: NamedTimeZone(storedOrUTC: event.pageTimeZone).label,
            version: version,
            button: button
        )
        return .page("ticket-type-editor", view, title: "\(headline): \(event.details.name)", form: form)
    }

    @Sendable private func make(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let details = try call.read { read(&$0, event) }
        let key = try call.key(for: .createTicketType.with(event.id), choosing: details.json)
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

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let stored = try await platform.tickets.types.type(call.id("type"), of: event.id)
        let (details, zone) = (stored.record.details, event.pageTimeZone)
        var form = call.form
        form.suggest(details.name, for: "name")
        if details.admits > 1 { form.put("\(details.admits)", for: "admits") }
        form.suggest(MoneyText.plain(stored.record.price), for: "price")
        form.suggest(details.valueReceived.map { MoneyText.plain(Money($0, event.currency)) }, for: "valueReceived")
        form.suggest(details.quantity.map { "\($0)" }, for: "quantity")
        form.suggest(details.blocked == 0 ? nil : "\(details.blocked)", for: "blocked")
        form.suggest("\(details.placesPerUser)", for: "perUser")
        form.suggest(LocalTime.text(details.saleStarts, in: zone), for: "saleStartsAt")
        form.suggest(LocalTime.text(details.saleEnds, in: zone), for: "saleEndsAt")
        form.suggest(LocalTime.text(details.refundableUntil, in: zone), for: "refundableUntil")
        if call.request.isRead { form.suggest(details.isTransferable ? "yes" : nil, for: "transferable") }
        return page(event, form, details.name, version: "\(stored.version.rawValue)", button: "Save")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let known = try await platform.tickets.types.type(call.id("type"), of: event.id).record.details
        let details = try call.read { read(&$0, event, known: known) }
        guard let seen = call.form.text("version").flatMap({ UInt64($0) }) else { throw Problem.preconditionRequired }
        do {
            _ = try await platform.tickets.types.change(
                call.id("type"),
                of: event.id,
                seen: Timestamp(seen),
                by: call.user()
            ) { _ in details }
        } catch let error as DomainError where error.kind == .stale {
            let message = "Someone else has changed this. Review your entries and save again"
            throw FormRejection(form: call.form.withNotice(message), status: 412)
        } catch let error as DomainError where error.matches(.capacityBelowSold) {
            throw Self.tooManyBlocked(call.form)
        }
        return .redirect("/organize/\(event.id)/tickets")
    }
}

extension TicketTypeDetails {
    /// All fields as JSON, for the idempotency fingerprint.
    fileprivate var json: JSONInput {
        let times = [saleStarts, saleEnds, refundableUntil].map { $0.map { JSONInput.string($0.description) } ?? .null }
        let numbers = [price, quantity ?? -1, blocked, placesPerUser, valueReceived, admits > 1 ? -admits : nil]
            .compactMap {
                $0.map(JSONInput.integer)
            }
        return .array([.string(name), .bool(isTransferable)] + numbers + times)
    }
}
