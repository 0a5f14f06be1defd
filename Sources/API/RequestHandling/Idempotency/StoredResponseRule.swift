package import DomainCore

/// A capability with stored responses for which the usual access check is too strict or too lenient.
package protocol StoredResponseProvider: Capability {
    static var storedResponseRules: [StoredResponseRule] { get }
}

/// Names the resource that a caller must be able to read in order to get a stored response of one schema.
///
/// A schema has several rules if its readers come by different routes. The first rule that admits the caller applies.
/// If none does, the caller gets the stored status and `Location` without the stored body. A schema without rules uses
/// ``Resource/usual``.
///
/// For example, an internal support message needs the case's history, which only agents can read, and a second rule
/// admits an attendee to a meeting's minutes. If a route shows a record only for a time, its rule has the same limit,
/// such as a clerk's 24 hours for a commitment.
///
/// A response with only the caller's own data needs no check. If staff can send the same request by their role, their
/// response must differ. For example, the `Location` of a ticket's transfer is the ticket for an organizer, and the
/// caller's own list for a holder. Earlier releases stored no `Location` there. Their responses go to guests, who have
/// no roles, and to users who can read the ticket or its reservation.
package struct StoredResponseRule: Sendable {
    package enum Resource: Sendable {
        /// The response's `Location`, or else the nearest resource at or above the request's path.
        case usual
        /// The usual resource, if its route shows the response's content only until this time.
        case usualUntil(Instant)
        /// The path of a `GET` route. A name in braces is a parameter of the request's path, or else a member of the
        /// stored body.
        case path(String)
        /// The same, for a write that admits admins although the read does not. They need no access to the resource.
        case pathOrAdmin(String)
        /// Two such paths, which must both be readable. The response is revised with the second.
        case paths(String, String)
        /// The response has only the caller's own data, so it needs no check.
        case own
        /// The same, but only if a guest has sent the request. A guest cannot have acted in a role.
        case ownIfGuest
    }

    package typealias Revision =
        @Sendable (_ stored: RecordedResponse, _ body: JSONInput, _ resource: JSONInput) -> RecordedResponse?

    package let schemaName: String?
    /// Chooses the resource for a stored body.
    package let resource: @Sendable (JSONInput) -> Resource
    /// Adapts a stored response to the resource as the caller sees it now, for example by filling its placeholders.
    /// Returns nil if the rule does not admit the caller.
    package let revise: Revision?

    package init(_ schema: Schema, revise: Revision? = nil, resource: @escaping @Sendable (JSONInput) -> Resource) {
        schemaName = schema.name
        self.resource = resource
        self.revise = revise
    }
}
