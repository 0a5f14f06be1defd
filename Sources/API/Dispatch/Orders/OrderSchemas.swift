import APIGiving
import APIPositions
package import APIRequestHandling
package import APISiteServices
package import DomainDispatch
import DomainPositions
import NIOCore

extension OrderList: NamedCase {}

/// The bodies of `/v1/orders`, and the rules that the pages share with them.
package enum OrderSchemas {
    /// Lenient, so that a mistyped code is refused as `wrong-code`.
    package static let code = BytesRule.bytes(1...32, example: "4711")
    package static let reason = TextRule.text(OrderLimits.reasonCharacters)
    static let price = IntegerRule.integer(0...Money.greatestAmount, unit: "minor units")
    package static let rating = IntegerRule.integer(1...5)
    package static let comment = TextRule.text(OrderLimits.commentCharacters, lines: true)

    package static func changed(_ view: OrderView) -> RecordedResponse {
        DispatchResponses.order.recorded(view, status: 200)
    }

    package static func rated(_ item: OrderFeedbacks.Item) -> RecordedResponse {
        DispatchResponses.feedback.recorded(item, location: "/v1/orders/\(item.feedback.order)/feedback")
    }

    // MARK: Orders

    package static let order = ResponseSchema<OrderView>(
        "Order",
        about: "The work of one associate for one request.",
        orderMembers + viewMembers + requestMembers
    )

    /// The `data` of a webhook request. Deliveries outlive an erasure, so it has no personal data.
    package static let webhookOrder = ResponseSchema<Order>(
        "WebhookOrder",
        recordMembers + [
            .member("requester", partyID) { $0.requester },
            .member("associate", partyID) { $0.associate },
            .member("bill", BillSchemas.billWithEarnings) { $0.bill },
        ]
    )

    private static let recordMembers = identityMembers + timeMembers + billingMembers

    private static let orderMembers = recordMembers.map { $0.of { (view: OrderView) in view.order } }
    private static let requestMembers = detailMembers.map { $0.of { (view: OrderView) in view.order.details } }

    private static let identityMembers: [ResponseSchema<Order>.Member] = [
        .id("id") { $0.id },
        .id("requestId") { $0.request },
        .id("serviceId") { $0.service },
        .id("organizationId") { $0.organization },
        .text("serviceName") { $0.terms.serviceName },
        .text("zone") { $0.terms.zone },
        .choice("status", Order.Status.allCases.map(\.name)) { $0.status.name },
        .member("outcome", .choice(Order.Outcome.allCases.map(\.name)), .orNull, "Null until `endedAt`.") {
            $0.outcome?.name
        },
    ]

    private static let timeMembers: [ResponseSchema<Order>.Member] = [
        .time("arriveBy") { $0.arriveBy },
        .time("acceptedAt", "When the order was created, even for an earlier assignment.") { $0.acceptedAt },
        .time("arrivedAt", .orNull) { $0.arrivedAt },
        .time("startedAt", .orNull) { $0.startedAt },
        .time("endedAt", .orNull) { $0.endedAt },
        .time("stoppedAt", .orAbsent, "The `at` of a stop that lowered the bill.") { $0.stoppedAt },
        .time("releasedAt", .orNull, "From then on, the associate is free for other work.") { $0.releasedAt },
        .time("closedAt", .orNull) { $0.closedAt },
    ]

    private static let billingMembers: [ResponseSchema<Order>.Member] = [
        .integer("minutes", .orNull, "The billed minutes, once the work has ended.") { $0.minutes.map { Int64($0) } },
        .member("payment", BillSchemas.payment, .orNull, "The latest attempt to pay.") {
            $0.billing.payment == nil ? nil : $0.billing
        },
        .id("invoiceId", .orNull) { $0.billing.invoice },
    ]

    private static let viewMembers: [ResponseSchema<OrderView>.Member] = [
        .member("requester", party) { $0.requester },
        .member("associate", party) { $0.associate },
        .member("bill", BillSchemas.visibleBill, "An estimate until `endedAt`.") {
            ($0.order.bill, $0.role != .requester)
        },
        .member("netBill", BillSchemas.visibleBill, .orAbsent, "The invoice less refunds and chargebacks.") { view in
            view.order.billing.net.map { ($0, view.role != .requester) }
        },
        .text("correctionReason", .orAbsent, "Why a manager corrected the bill.") { $0.order.billing.correctionReason },
        .id("correctedById", .orAbsent, "That manager.") { $0.order.billing.correctedBy },
        .integer(
            "cancelFee",
            "The service's fee before tax, up to the estimate. 0 if the request was reopened, or if the order was "
                + "created after the booked start."
        ) { $0.order.terms.rules.cancelFee },
        .text("code", .orAbsent, "Four digits, for the requester. For managers if they act for a caller.") { $0.code },
        .member("nextAction", PaymentSchemas.nextAction, .orAbsent, "Only in the response to a card payment.") {
            $0.order.billing.payment?.nextAction
        },
    ]

    private static let detailMembers: [ResponseSchema<RequestDetails>.Member] = [
        .member("place", GeoPoint.schema, .orNull, "Null after an erasure, or for a released or removed associate.") {
            $0.place
        },
        .text("address", .orNull) { $0.address },
        .time("startsAt", .orNull) { $0.startsAt },
        .integer("expectedMinutes", .orNull, "The request's `minutes`.") { $0.minutes.map { Int64($0) } },
        .member("skills", ResponseSchema<[String]>.list(of: .text)) { $0.skills },
        .id("eventId", .orNull) { $0.event },
        .text("recipient", .orNull) { $0.recipient },
        .text("contactPhone", .orNull, "From `endedAt` on, only managers see it: for a caller, or after a no-show.") {
            $0.contactPhone
        },
        .text("note", .orNull) { $0.note },
        .text("promoCode", .orNull) { $0.promoCode },
    ]

    private static let party = ResponseSchema<OrderParty>(
        "OrderParty",
        [
            .id("userId") { $0.id },
            .text("name") { $0.name },
            .meanRating { $0.rating },
        ]
    )

    private static let partyID = ResponseSchema<UserID>("OrderPartyId", [.id("userId") { $0 }])

    // MARK: History and tracking

    static let historyEntry = ResponseSchema<OrderHistoryEntry>(
        "OrderHistoryEntry",
        [
            .integer("sequence") { Int64($0.sequence) },
            .choice("event", Order.Event.allCases.map(\.name)) { $0.event.name },
            .choice("status", Order.Status.allCases.map(\.name), "The status afterwards.") { $0.status.name },
            .id("actorId", .orNull, "Null if no user took the step.") { $0.actor },
            .time("at") { $0.at },
        ]
    )

    static let position = ResponseSchema<TrackedPosition>(
        "TrackedPosition",
        [
            .id("userId") { $0.position.user },
            .latitude { $0.position.point },
            .longitude { $0.position.point },
            .integer("accuracyMeters", "\(UserPosition.typedAccuracyMeters) for a typed position.") {
                Int64($0.position.accuracyMeters)
            },
            .integer("ageSeconds") { Int64($0.ageSeconds) },
            .integer("arrivalMinutes", "From there to the order's place, at 20 km/h.") { Int64($0.arrivalMinutes) },
        ]
    )
}

extension ResponseSchema.Member {
    /// The member `rating`: a user's mean rating to two decimals, or null.
    package static func meanRating(_ rating: @escaping @Sendable (Value) -> DispatchRating) -> Self {
        let number = ResponseSchema<Double>(Schema([("type", .string("number"))], words: "number")) {
            $1.writeString(String($0))
        }
        return member("rating", number, .orNull, "The mean, from 1 to 5. Null without a rating.") {
            rating($0).roundedMean
        }
    }

    /// Adapts the member to a type that contains the value.
    fileprivate func of<Whole>(_ part: @escaping @Sendable (Whole) -> Value) -> ResponseSchema<Whole>.Member {
        let write = write
        return .init(name: name, schema: schema, isRequired: isRequired) { write(part($0), &$1, $2) }
    }
}
