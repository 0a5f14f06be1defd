package import DomainAccounts

/// The guests' tokens that a route accepts. A route that needs a caller and declares none answers them with 403, and a
/// public route treats them like no token. A guest gets the token of a *visit* by typing an email address, which proves
/// nothing. It opens only what that visit has made. The token of an emailed link opens one object with what belongs to
/// it, and that of a sign-in link opens all records of the address.
package enum GuestAccess: Hashable, Sendable {
    /// Creates a gift or a reservation. For the token of a visit.
    case creating
    /// Addresses the object whose id is in the path. For every token that opens it.
    case object(GuestObject.Kind)
    /// Like `object`, but only for a token whose holder has proved the address with an emailed link.
    case confirmedObject(GuestObject.Kind)
    /// Addresses all records of the guest user. For the token of a sign-in link.
    case address
    /// Returns the outcome of a request of the same visit.
    case outcome
}
