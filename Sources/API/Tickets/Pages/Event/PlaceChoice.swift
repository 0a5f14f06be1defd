import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The number of places per ticket type selected on an event's page.
///
/// Fields are named by the type's index in the event's list. Types are never removed from that list, so a URL with a
/// selection keeps its meaning.
struct PlaceChoice: Sendable {
    let items: [ReservationDraft.Item]
    let code: String?

    /// All possible field names.
    static let names = ["code"] + (0..<TicketType.limit).map { name(at: $0) }

    static func name(at index: Int) -> String { "places\(index + 1)" }

    static func read(_ form: inout Form, _ types: [TicketType]) -> Self {
        var items: [ReservationDraft.Item] = []
        for (index, type) in types.enumerated() {
            let name = name(at: index)
            let count = form.number(name, type.details.name, 0...ReservationDraft.placesLimit) ?? 0
            if count > 0 { items.append(.init(type: type.id, quantity: count)) }
        }
        if items.isEmpty, form.faults.isEmpty {
            form.refuse(name(at: 0), tr("Tickets"), tr("Please choose at least one ticket."))
        }
        return Self(items: items, code: form.optional("code", tr("Code"), .text(1...40))?.composed)
    }

    /// Preselects the places and the promo code of a hold.
    static func suggest(_ hold: Reservation, _ types: [TicketType], in form: inout Form) {
        for (index, type) in types.enumerated() { form.suggest("\(hold.quantity(of: type.id))", for: name(at: index)) }
        form.suggest(hold.promoCode, for: "code")
    }

    /// Returns the body of the equivalent API request.
    func json(_ event: EventID) -> JSONInput {
        let items = items.map { item in
            JSONInput.object([
                .init(name: "ticketTypeId", value: .string(item.type.description)),
                .init(name: "quantity", value: .integer(item.quantity)),
            ])
        }
        return .object(
            [.init(name: "eventId", value: .string(event.description)), .init(name: "items", value: .array(items))]
                + (code.map { [.init(name: "promoCode", value: .string($0))] } ?? [])
        )
    }

    /// Returns the URL of the event's page with a hold's places and promo code preselected.
    static func address(of hold: Reservation, _ types: [TicketType]) -> String {
        var fields = types.enumerated().compactMap { index, type in
            hold.items.first { $0.type == type.id }.map { "\(name(at: index))=\($0.quantity)" }
        }
        if let code = hold.promoCode { fields.append("code=" + URLText.encoded(code)) }
        return "/events/\(hold.event)?" + fields.joined(separator: "&") + "#tickets"
    }
}

extension Reservation {
    func quantity(of type: TicketTypeID) -> Int64 { items.first { $0.type == type }?.quantity ?? 0 }
}
