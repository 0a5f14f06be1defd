package import DomainAccounts

/// The pass with which a guest may use a route or a page. A pass is the content of a guest's signed token.
///
/// A guest gets the pass of a *visit* by typing an email address, which proves nothing. It opens only what that visit
/// has made. The pass of an emailed link opens one object with what belongs to it, and that of a sign-in link opens all
/// records of the address.
///
/// If a route needs a caller and declares no pass, it refuses a guest with 403. A public route or a page that declares
/// none treats a guest as an anonymous visitor.
package enum GuestAccess: Hashable, Sendable {
    /// The pass of a visit, with which a guest creates a gift or a reservation.
    case visit
    /// Any pass that opens the object whose id is in the path.
    case object(GuestObject.Kind)
    /// The pass of a sign-in link, which opens all records of the guest user.
    case address
    /// The pass that made the request whose outcome is in the path. No page admits it.
    case outcome
    /// Any pass. The page's handlers use only what the pass opens. No route of the API admits it.
    case filtered
}
