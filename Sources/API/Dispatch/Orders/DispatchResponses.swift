internal import APIKit
package import APIPlatform
internal import DomainDispatch

/// The stored responses of dispatch that have ``PrivateMembers``.
package enum DispatchResponses {
    private static let withheld = JSONInput.string("[withheld]")

    /// Requests and orders use the same names. A member that a response lacks is not added.
    private static let personal: [String: JSONInput] = [
        "/place": .null, "/address": .null, "/recipient": .null, "/note": .null, "/skills": .array([]),
        "/contactPhone": .null, "/callerName": .null, "/requester/name": withheld, "/associate/name": withheld,
        "/correctionReason": withheld, "/payment/reason": withheld,
    ]

    static let order = PrivateMembers(schema: OrderSchemas.order, placeholders: personal) { stored, actor, platform in
        try await platform.orders.order(stored.storedID("id"), for: actor)
    }

    static let request = PrivateMembers(
        schema: DispatchRequestSchemas.request,
        placeholders: personal
    ) { stored, actor, platform in
        try await platform.dispatchRequests.request(stored.storedID("id"), for: actor.user)
    }

    static let feedback = PrivateMembers(
        schema: FeedbackRoutes.feedback,
        placeholders: ["/comment": .null]
    ) { stored, actor, platform in
        let page = try await platform.orderFeedbacks.list(of: stored.storedID("orderId"), for: actor)
        return page.items.first { $0.feedback.author == actor.user }
    }

    static let refund = PrivateMembers(
        schema: BillSchemas.refund,
        placeholders: ["/creditNote/buyer/name": withheld]
    ) { stored, actor, platform in
        // All credit notes of an order name the same buyer.
        try await platform.orderRefunds.list(of: stored.storedID("orderId"), for: actor).items.first
    }

    /// Returns a stored response as its caller may read it now. One of another capability is unchanged.
    ///
    /// - Parameter route: The scope of its idempotency key.
    package static func disclosing(
        _ stored: RecordedResponse,
        of route: String,
        to actor: Actor,
        _ platform: Platform
    ) async throws -> RecordedResponse {
        let segments = route.split(separator: "/").dropFirst(2)
        switch (segments.first, segments.last) {
        case ("orders", "feedback"): return try await feedback.disclosing(stored, to: actor, platform)
        case ("orders", "refunds"): return try await refund.disclosing(stored, to: actor, platform)
        case ("orders", _), ("offers", "accept"): return try await order.disclosing(stored, to: actor, platform)
        case ("dispatch", "requests"), ("dispatch", "cancel"):
            return try await request.disclosing(stored, to: actor, platform)
        default: return stored
        }
    }
}
