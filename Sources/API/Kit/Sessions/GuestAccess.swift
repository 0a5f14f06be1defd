package import Domain

/// The routes that accept a guest's token. All other routes that need a caller answer it with 403, and public routes
/// treat it like no token.
package enum GuestAccess: Hashable, Sendable {
    /// Creates a gift or a reservation. For the token of a visit.
    case creating
    /// Addresses the object whose id is the path's first parameter. For every token that opens it.
    case object(GuestObject.Kind)
    /// Like `object`, but only for a token that came by mail.
    case confirmedObject(GuestObject.Kind)
    /// Addresses all records of the guest user. For the token of a sign-in link.
    case address
    /// Returns the outcome of a request of the same visit.
    case outcome

    /// By ``Endpoint/idempotencyScope``.
    package static let routes: [String: GuestAccess] = [
        "POST /v1/donations": .creating,
        "POST /v1/recurring-gifts": .creating,
        "POST /v1/reservations": .creating,
        "GET /v1/outcomes/{outcome}": .outcome,

        "GET /v1/donations/{donation}": .object(.donation),
        "GET /v1/donations/{donation}/receipt": .object(.donation),
        "GET /v1/transactions/{transaction}": .object(.transaction),
        "GET /v1/payments/{payment}": .object(.payment),
        "POST /v1/payments/{payment}/cancel": .object(.payment),
        "GET /v1/refunds/{refund}": .object(.refund),

        "GET /v1/recurring-gifts/{gift}": .object(.recurringGift),
        "DELETE /v1/recurring-gifts/{gift}": .object(.recurringGift),
        "PATCH /v1/recurring-gifts/{gift}": .confirmedObject(.recurringGift),
        "POST /v1/recurring-gifts/{gift}/card": .confirmedObject(.recurringGift),

        "GET /v1/reservations/{reservation}": .object(.reservation),
        "DELETE /v1/reservations/{reservation}": .object(.reservation),
        "POST /v1/reservations/{reservation}/payment": .object(.reservation),
        "PUT /v1/reservations/{reservation}/attendees": .object(.reservation),
        "PUT /v1/reservations/{reservation}/gift": .object(.reservation),
        "DELETE /v1/reservations/{reservation}/gift": .object(.reservation),
        "POST /v1/reservations/{reservation}/refunds": .confirmedObject(.reservation),
        "GET /v1/tickets/{ticket}": .object(.ticket),
        "GET /v1/tickets/{ticket}/qr": .object(.ticket),
        "GET /v1/tickets/{ticket}/paper": .object(.ticket),
        "PUT /v1/tickets/{ticket}/attendee": .object(.ticket),
        "POST /v1/tickets/{ticket}/transfer": .confirmedObject(.ticket),

        "GET /v1/users/me/donations": .address,
        "GET /v1/users/me/donations/statement": .address,
        "GET /v1/users/me/recurring-gifts": .address,
        "GET /v1/users/me/reservations": .address,
        "GET /v1/users/me/statements": .address,
        "GET /v1/users/me/statements/{organization}": .address,
        "GET /v1/users/me/tickets": .address,
        "GET /v1/guests/me/export": .address,
        "DELETE /v1/guests/me": .address,
    ]
}
