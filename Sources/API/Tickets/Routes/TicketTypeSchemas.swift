package import APIRequestHandling
package import APISiteServices
import KVStore

/// Response schemas for ticket types and availability.
package enum TicketTypeSchemas {
    /// With `admits`, the price, `valueReceived`, `quantity`, `blocked` and `maxPerUser` are per unit or count units,
    /// such as tables, and not places.
    package static let type = ResponseSchema<RecordResponse<TicketType>>(
        "TicketType",
        [
            .id("id") { $0.record.id },
            .id("eventId") { $0.record.event },
            .text("name") { $0.record.details.name },
            .member("price", .money) { $0.record.price },
            .integer("quantity", .orNull, "null: only the event's capacity limits it.") { $0.record.details.quantity },
            .integer("blocked", "Units that are kept off sale.") { $0.record.details.blocked },
            .time("saleStartsAt", .orAbsent) { $0.record.details.saleStarts },
            .time("saleEndsAt", .orAbsent, "Absent: when the event ends.") { $0.record.details.saleEnds },
            .integer("maxPerUser", "How many units one user may hold and buy.") { $0.record.details.placesPerUser },
            .time("refundableUntil", .orAbsent, "Absent: buyers can return only free tickets.") {
                $0.record.details.refundableUntil
            },
            .flag("transferable") { $0.record.details.isTransferable },
            .time("createdAt") { $0.record.made },
            .integer("valueReceived", .orAbsent) { $0.record.details.valueReceived },
            .integer("admits", .orAbsent, "The guests per unit, such as a table. Absent: 1.") {
                $0.record.details.admits > 1 ? $0.record.details.admits : nil
            },
        ]
    )

    package static let availability = ResponseSchema<Availability>(
        "Availability",
        about: "A snapshot of an event's available places.",
        [
            .time("at") { $0.at.instant },
            .member("capacity", places) { $0.capacity },
            .member("ticketTypes", .list(of: ofType)) { $0.types },
        ]
    )

    private static let places = ResponseSchema<Availability.Places>("Places", members { $0 })

    private static let ofType = ResponseSchema<Availability.OfType>(
        "TicketTypeAvailability",
        [
            .id("id") { $0.type.id },
            .text("name") { $0.type.details.name },
            .member("price", .money) { $0.type.price },
            .flag("onSale", "Whether it can be reserved now, as long as there are places.") { $0.isOnSale },
            .integer("admits", .orAbsent, "The places per unit, in which the counts are. Absent: 1.") {
                $0.type.details.admits > 1 ? $0.type.details.admits : nil
            },
        ] + members { $0.places }
    )

    private static func members<Value>(
        _ places: @escaping @Sendable (Value) -> Availability.Places
    ) -> [ResponseSchema<Value>.Member] {
        [
            .integer("size", .orNull, "null: not limited.") { places($0).size },
            .integer("sold") { places($0).sold },
            .integer("held", "Reserved, and not paid yet.") { places($0).held },
            .integer("blocked", "Kept off sale.") { places($0).blocked },
            .integer("returned", "Returned, and reserved for the waitlist.") { places($0).returned },
            .integer("available", .orNull, "The size less all others, within the event's capacity; null: no limit.") {
                places($0).available
            },
        ]
    }
}
