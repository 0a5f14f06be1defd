package import APIRequestHandling
import APISiteServices
package import DomainDispatch

/// What services, associates, requests and offers contribute to the dispatch routes.
enum MatchingRoutes {
    static let groups: [any RouteGroup.Type] = [
        DispatchServiceRoutes.self, AssociateRoutes.self, DispatchRequestRoutes.self, AssignmentRoutes.self,
    ]
    static let problems: [ProblemKind] = [
        .outsideZones, .unknownService, .unknownPromoCode, .unpaidOrder, .tooManyOpenRequests, .engagementRefused,
        .termsChanged, .servicePaused,
    ]
}

extension Platform {
    package var dispatchServices: DispatchServices { registry[DispatchServices.self] }
    package var associates: Associates { registry[Associates.self] }
    package var dispatchRequests: DispatchRequests { registry[DispatchRequests.self] }
    package var assignments: Assignments { registry[Assignments.self] }
    package var dispatchBoards: DispatchBoards { registry[DispatchBoards.self] }
    package var dispatchOffers: DispatchOffers { registry[DispatchOffers.self] }
}

extension ProblemKind {
    package static let engagementRefused = ProblemKind("engagement-refused", 409, "The user has left the organization.")
    package static let tooManyOpenRequests = ProblemKind("too-many-open-requests", 409, "Too many requests are open.")
    package static let outsideZones = ProblemKind("outside-zones", 422, "The service is not offered at this place.")
    package static let unknownService = ProblemKind("unknown-service", 422, "There is no such service.")
    package static let unknownPromoCode = ProblemKind("unknown-promo-code", 422, "The promo code is not valid.")
    package static let servicePaused = ProblemKind("service-paused", 409, "The service takes no requests at present.")
    package static let termsChanged = ProblemKind("terms-changed", 409, "The service has changed.")
    package static let unpaidOrder = ProblemKind("unpaid-order", 409, "An earlier order must be paid first.")
}

extension Endpoint {
    package static let createService = Endpoint.post("/v1/organizations/{id}/services")
    package static let createDispatchRequest = Endpoint.post("/v1/dispatch/requests")
    package static let cancelDispatchRequest = Endpoint.post("/v1/dispatch/requests/{request}/cancel")
    package static let acceptOffer = Endpoint.post("/v1/offers/{offer}/accept")
    package static let declineOffer = Endpoint.post("/v1/offers/{offer}/decline")
}
