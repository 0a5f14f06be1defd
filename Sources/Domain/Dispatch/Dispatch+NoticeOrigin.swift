package import DomainCore
package import DomainNotifications
package import KVStore

extension DispatchCapability: NoticeOriginProvider {
    /// Returns the organization of an order or a request as the sender of its notices. Notices about offers and
    /// engagements come from the site instead, because any organization can engage any user.
    package static func origin(
        of subject: NoticeSubject,
        for user: UserID,
        _ snapshot: Snapshot
    ) async throws -> NoticeOrigin? {
        let terms: RequestTerms?
        switch subject.type {
        case "order": terms = try await snapshot.order(OrderID(subject.id))?.record.terms
        case "dispatch-request": terms = try await snapshot.dispatchRequest(DispatchRequestID(subject.id))?.record.terms
        default: return nil
        }
        return terms.map { .organization($0.organization) }
    }
}
