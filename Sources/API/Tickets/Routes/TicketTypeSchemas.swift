package import APIKit
package import APIPlatform
internal import KVStore

/// Request and response schemas for ticket types and availability.
package enum TicketTypeSchemas {
    package static let type = ResponseSchema<RecordResponse<TicketType>>(
        "TicketType",
        [
            .id("id") { $0.record.id }, .id("eventId") { $0.record.event }, .text("name") { $0.record.details.name },
            .member("price", .money) { $0.record.price },
            .integer("quantity", .orNull, "null: only the event's capacity limits it.") { $0.record.details.quantity },
            .integer("blocked", "Places that are kept off sale.") { $0.record.details.blocked },
            .time("saleStartsAt", .orAbsent) { $0.record.details.saleStarts },
            .time("saleEndsAt", .orAbsent, "Absent: when the event ends.") { $0.record.details.saleEnds },
            .integer("maxPerUser", "How many places one user may hold and buy.") { $0.record.details.placesPerUser },
            .time("refundableUntil", .orAbsent, "Absent: only organizers refund.") {
                $0.record.details.refundableUntil
            },
            .flag("transferable") { $0.record.details.isTransferable }, .time("createdAt") { $0.record.made },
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
            .time("at") { $0.at.instant }, .member("capacity", places) { $0.capacity },
            .member("ticketTypes", .list(of: ofType)) { $0.types },
        ]
    )

    private static let places = ResponseSchema<Availability.Places>("Places", members { $0 })

    private static let ofType = ResponseSchema<Availability.OfType>(
        "TicketTypeAvailability",
        [
            .id("id") { $0.type.id }, .text("name") { $0.type.details.name },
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
            .integer("size", .orNull, "null: not limited.") { places($0).size }, .integer("sold") { places($0).sold },
            .integer("held", "Reserved, and not paid yet.") { places($0).held },
            .integer("blocked", "Kept off sale.") { places($0).blocked },
            .integer("returned", "Returned, and reserved for the waitlist.") { places($0).returned },
            .integer("available", .orNull, "The size less all others; null: not limited.") { places($0).available },
        ]
    }

    // MARK: Bodies

    /// A price, which may be zero. The currency is optional, but must be the event's.
    struct Price: Sendable {
        let amount: Int64
        let currency: Currency?

        /// - Throws: 422 if the currency differs from the event's.
        func amount(in event: Currency) throws(Problem) -> Int64 {
            guard currency ?? event == event else {
                throw .invalid([
                    Problem.ValidationError(
                        place: .pointer("/price/currency"),
                        code: "currency-mismatch",
                        detail: "must be the event's currency, \(event)"
                    )
                ])
            }
            return amount
        }
    }

    struct Draft: Sendable {
        fileprivate let price: Price
        fileprivate let draft: TicketTypeDetails

        @Sendable static func read(_ body: inout Body) -> Self {
            let name = body.required("name", .text(1...200))
            let price = body.required("price", .price, "Minor units or a money object. 0 for a free ticket.")
            var details = TicketTypeDetails(name: name, price: price.amount)
            details.quantity = body.optional(
                "quantity",
                .integer(quantities),
                "Absent: as the event's capacity allows."
            )
            details.blocked = body.optional("blocked", .integer(quantities), or: 0, "Places that are kept off sale.")
            details.saleStarts = body.optional("saleStartsAt", .time)
            details.saleEnds = body.optional("saleEndsAt", .time, "Absent: when the event ends.")
            details.placesPerUser = body.optional("maxPerUser", .integer(perUser), or: details.placesPerUser)
            details.refundableUntil = body.optional("refundableUntil", .time, "Absent: only organizers refund.")
            details.isTransferable = body.optional("transferable", .flag, or: true)
            details.valueReceived = body.optional(
                "valueReceived",
                .integer(values),
                "What a ticket is worth, in minor units. With it, buyers get a receipt."
            )
            details.admits =
                body.alternative(
                    "admits",
                    .integer(TicketTypeDetails.admitsRange),
                    "The guests per unit, such as 10 for a table. The price and all quantities are per unit. It cannot be changed."
                ) ?? 1
            return Self(price: price, draft: details)
        }

        /// - Throws: 422 if the price's currency differs from the event's.
        package func details(for event: Event) throws(Problem) -> TicketTypeDetails {
            var details = draft
            details.price = try price.amount(in: event.currency)
            return details
        }
    }

    fileprivate static let quantities = 0...TicketTypeDetails.greatestQuantity
    fileprivate static let values: ClosedRange<Int64> = 0...Money.greatestAmount
    fileprivate static let perUser = 1...TicketTypeDetails.greatestPlacesPerUser
}

/// An update to a ticket type. Absent members are unchanged, and `null` removes a member.
struct TicketTypeChange: Sendable {
    let name: String?
    let price: TicketTypeSchemas.Price?
    let quantity: Change<Int64>
    let blocked: Int64?
    let saleStarts: Change<Instant>
    let saleEnds: Change<Instant>
    let placesPerUser: Int64?
    let refundableUntil: Change<Instant>
    let isTransferable: Bool?
    let valueReceived: Change<Int64>

    @Sendable static func read(_ body: inout Body) -> Self {
        Self(
            name: body.change("name", .text(1...200)),
            price: body.change("price", .price, "Held places keep their price."),
            quantity: body.removableChange("quantity", .integer(TicketTypeSchemas.quantities)),
            blocked: body.change("blocked", .integer(TicketTypeSchemas.quantities)),
            saleStarts: body.removableChange("saleStartsAt", .time),
            saleEnds: body.removableChange("saleEndsAt", .time),
            placesPerUser: body.change("maxPerUser", .integer(TicketTypeSchemas.perUser)),
            refundableUntil: body.removableChange("refundableUntil", .time),
            isTransferable: body.change("transferable", .flag),
            valueReceived: body.removableChange("valueReceived", .integer(TicketTypeSchemas.values))
        )
    }

    /// - Throws: 422 if the price's currency differs from the event's.
    func apply(to type: TicketType) throws(Problem) -> TicketTypeDetails {
        var details = type.details
        if let name { details.name = name }
        if let price { details.price = try price.amount(in: type.currency) }
        quantity.apply(to: &details.quantity)
        if let blocked { details.blocked = blocked }
        saleStarts.apply(to: &details.saleStarts)
        saleEnds.apply(to: &details.saleEnds)
        if let placesPerUser { details.placesPerUser = placesPerUser }
        refundableUntil.apply(to: &details.refundableUntil)
        if let isTransferable { details.isTransferable = isTransferable }
        valueReceived.apply(to: &details.valueReceived)
        return details
    }
}

// MARK: Rules

/// A non-negative integer of minor units, or a money object.
struct PriceRule: Rule {
    private static let amounts: ClosedRange<Int64> = 0...Money.greatestAmount

    var schema: Schema {
        .oneOf([
            .integer(Self.amounts),
            .object(
                [
                    .init(name: "amount", schema: .integer(Self.amounts), isRequired: true),
                    .init(name: "currency", schema: .currency, isRequired: true),
                ],
                isClosed: true
            ),
        ])
    }
    var example: JSONInput { .integer(2_500) }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> TicketTypeSchemas.Price? {
        if case .object = input {
            return Body.read(input, &errors) { body in
                TicketTypeSchemas.Price(
                    amount: body.required("amount", .integer(Self.amounts, unit: "minor units")),
                    currency: body.required("currency", .currency)
                )
            }
        }
        let amount = IntegerRule(range: Self.amounts, unit: "minor units").read(input, &errors)
        return amount.map { TicketTypeSchemas.Price(amount: $0, currency: nil) }
    }
}

extension Rule where Self == PriceRule { static var price: Self { Self() } }
