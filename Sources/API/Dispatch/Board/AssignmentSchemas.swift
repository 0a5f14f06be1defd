import APIPositions
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions

/// Request and response schemas for assignments.
enum AssignmentSchemas {
    static let ofRequest = ResponseSchema<RequestAssignment>(
        "RequestAssignment",
        [
            .id("associateId") { $0.associate },
            .time("answerBy") { $0.answerBy },
            .time("acceptedAt", .orNull) { $0.acceptedAt },
        ]
    )

    static let own = ResponseSchema<AssignmentView>("Assignment", state + work)

    private static var state: [ResponseSchema<AssignmentView>.Member] {
        [
            .id("requestId") { $0.request },
            .flag("accepted") { $0.isAccepted },
            .time("answerBy", .orNull, "Null once it is accepted.") { $0.answerBy },
            .id("orderId", .orNull, "Set once it has become an order.") { $0.order },
        ]
    }

    private static var work: [ResponseSchema<AssignmentView>.Member] {
        [
            .id("organizationId") { $0.terms.organization },
            .id("serviceId") { $0.terms.service },
            .text("serviceName") { $0.terms.serviceName },
            .text("zone") { $0.terms.zone },
            .time("startsAt", .orNull) { $0.startsAt },
            .integer("minutes", .orNull) { $0.minutes.map { Int64($0) } },
            .member("place", GeoPoint.schema, .orNull, "From the acceptance until there is an order.") { $0.place },
            .text("address", .orNull, "As for `place`.") { $0.address },
            .member("estimate", BillSchemas.billWithEarnings) { $0.estimate },
        ]
    }

    @Sendable static func associate(_ body: inout Body) -> UserID { body.required("associateId", .id(UserID.self)) }
}
