package import APISiteServices

/// The pass that a guest needs to open a page. A pass is the content of a guest's signed token. On a page that declares
/// none, a guest is an anonymous visitor.
package enum GuestPageAccess: Hashable, Sendable {
    /// A pass that opens the object in the path.
    case object(GuestObject.Kind)
    /// The pass of the visit that is under way.
    case visit
    /// The pass of a sign-in link.
    case address
    /// Any pass. The page shows only what the pass opens.
    case filtered
}
