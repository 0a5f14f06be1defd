package import APIRequestHandling
import APISiteServices
package import DomainDispatch

/// The stored responses of dispatch that have ``PrivateMembers``.
enum DispatchResponses {
    private static let withheld = JSONInput.string("[withheld]")

    /// Requests and orders use the same names. A member that a response lacks is not added.
    private static let personal: [String: JSONInput] = [
        "/place": .null, "/address": .null, "/recipient": .null, "/note": .null, "/skills": .array([]),
        "/contactPhone": .null, "/callerName": .null, "/requester/name": withheld, "/associate/name": withheld,
        "/correctionReason": withheld, "/payment/reason": withheld,
    ]

    static let order = PrivateMembers(schema: OrderSchemas.order, placeholders: personal)
    static let request = PrivateMembers(schema: DispatchRequestSchemas.request, placeholders: personal)
    static let feedback = PrivateMembers(schema: FeedbackRoutes.feedback, placeholders: ["/comment": .null])
    static let refund = PrivateMembers(schema: BillSchemas.refund, placeholders: ["/creditNote/buyer/name": withheld])
}

extension DispatchCapability: StoredResponseProvider {
    package static let storedResponseRules = [
        DispatchResponses.order.rule(reading: .path("/v1/orders/{id}")),
        DispatchResponses.request.rule(reading: .path("/v1/dispatch/requests/{id}")),
        DispatchResponses.feedback.rule(reading: .path("/v1/orders/{orderId}/feedback"), itemWithSame: "authorId"),
        // All credit notes of an order name the same buyer.
        DispatchResponses.refund.rule(reading: .pathOrAdmin("/v1/orders/{orderId}/refunds"), itemWithSame: "orderId"),
        // No route shows an offer that was declined. An offer does not identify its client.
        StoredResponseRule(AssociateSchemas.offer.schema) { _ in .own },
        StoredResponseRule(DispatchServiceSchemas.service.schema) { _ in .usual },
        // The route of a service is public and omits a hidden one, which its managers still see on their pages.
        StoredResponseRule(DispatchServiceSchemas.service.schema) { _ in .path("/v1/organizations/{id}/associates") },
    ]
}
