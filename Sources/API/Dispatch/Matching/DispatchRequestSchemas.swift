import APIPositions
package import APIRequestHandling
package import APISiteServices
package import DomainDispatch
import DomainPositions

/// Request and response schemas for dispatch requests.
package enum DispatchRequestSchemas {
    private typealias Member = ResponseSchema<DispatchRequestView>.Member

    package static let request = ResponseSchema<DispatchRequestView>("DispatchRequest", state + details + dispatching)

    private static var state: [Member] {
        [
            .id("id") { $0.request.id },
            .choice("status", DispatchRequest.Status.allCases.map(\.name)) { $0.request.status.name },
            .time("searchUntil", "The automatic search ends at this time.") { $0.request.searchUntil },
            .integer("offers", "The number of offers made so far.") { Int64($0.request.offers) },
            .id("orderId", .orNull) { $0.request.order },
            .member("estimate", estimate, "Managers also see `commission` and `earnings`.") { $0 },
            .id("serviceId") { $0.request.terms.service },
            .text("serviceName") { $0.request.terms.serviceName },
            .id("organizationId") { $0.request.terms.organization },
            .id("requesterId") { $0.request.requester },
            .text("zone") { $0.request.terms.zone },
            .time("createdAt") { $0.request.createdAt },
        ]
    }

    private static var details: [Member] {
        [
            .member("place", GeoPoint.schema, .orNull, "Null once the requester is erased.") {
                $0.request.details.place
            },
            .text("address", .orNull) { $0.request.details.address },
            .time("startsAt", .orNull) { $0.request.details.startsAt },
            .integer("minutes", .orNull) { $0.request.details.minutes.map { Int64($0) } },
            .member("skills", .list(of: ResponseSchema<String>.text)) { $0.request.details.skills },
            .id("eventId", .orNull) { $0.request.details.event },
            .text("recipient", .orNull) { $0.request.details.recipient },
            .text("note", .orNull) { $0.request.details.note },
            .text("promoCode", .orNull) { $0.request.billing.promo?.code },
        ]
    }

    private static var dispatching: [Member] {
        [
            .member("assignment", AssignmentSchemas.ofRequest, .orNull, "The requester sees it once it is accepted.") {
                $0.isForManager || $0.request.assignment?.isAccepted == true ? $0.request.assignment : nil
            },
            .text("contactPhone", .orNull, "Managers see only a caller's.") {
                $0.request.details.contactPhone
            },
            .text("callerName", .orNull) { $0.request.details.callerName },
            .id("enteredBy", .orNull, "The manager who acted for a caller. `requesterId` then has no account.") {
                $0.request.details.enteredBy
            },
        ]
    }

    private static let estimate = ResponseSchema<DispatchRequestView>(
        .anyOf([BillSchemas.bill.schema, BillSchemas.billWithEarnings.schema])
    ) { view, text in
        (view.isForManager ? BillSchemas.billWithEarnings : BillSchemas.bill).write(view.request.estimate, &text)
    }

    @Sendable package static func created(_ view: DispatchRequestView) -> RecordedResponse {
        DispatchResponses.request.recorded(view, location: "/v1/dispatch/requests/\(view.request.id)")
    }

    @Sendable package static func cancelled(_ view: DispatchRequestView) -> RecordedResponse {
        DispatchResponses.request.recorded(view, status: 200)
    }

    package struct Draft: Sendable {
        package let service: DispatchServiceID
        package let details: RequestDetails
        /// The service's `updatedAt` when the requester saw its prices. The request is refused if the service has
        /// changed.
        let seen: Instant?

        package init(service: DispatchServiceID, details: RequestDetails, seen: Instant?) {
            self.service = service
            self.details = details
            self.seen = seen
        }

        @Sendable package static func read(_ body: inout Body) -> Self {
            let service = body.required("serviceId", .id(DispatchServiceID.self))
            var details = RequestDetails(place: body.required("place", .object(GeoPoint.read)))
            details.address = body.optional("address", MatchingRules.address)
            details.startsAt = body.alternative(
                "startsAt",
                .time,
                "The search begins 30 minutes earlier, and lasts at least until the start. Default: now."
            )
            details.minutes = body.optional("minutes", MatchingRules.minutes, "The duration to estimate.")
            details.skills = body.optional("skills", MatchingRules.skills, or: [], "Besides those of the service.")
            details.event = body.alternative("eventId", .id(EventID.self), "The event at which help is needed.")
            details.recipient = body.optional("recipient", MatchingRules.name, "The person whom the help is for.")
            details.note = body.optional("note", MatchingRules.note)
            details.promoCode = body.alternative("promoCode", MatchingRules.promoCode)
            details.contactPhone =
                body.alternative(
                    "contactPhone",
                    .contactNumber,
                    "For the associate while the order runs, and for managers."
                )?.number
            details.callerName = body.alternative(
                "callerName",
                MatchingRules.name,
                "For managers: the buyer, who has no account and pays in cash."
            )
            let seen = body.alternative(
                "serviceUpdatedAt",
                .time,
                "The service's `updatedAt` when its prices were shown."
            )
            return Self(service: service, details: details, seen: seen)
        }
    }
}
