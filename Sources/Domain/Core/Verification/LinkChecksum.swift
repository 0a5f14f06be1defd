/// Shows that records which refer to each other agree, without reading one from the other.
///
/// Looking up the other end of each reference reads the store in random order, which is slow once the data outgrows the
/// caches. Instead, both ends describe the link by the same value: both keys, and everything that must agree.
///
///     transfer ──▶ + hash(link)        entry ──▶ − hash(link)        the sum over all keys is zero
///
/// A missing, surplus or different end leaves a sum other than zero, except with a probability of 2⁻⁶⁴: the hash is
/// SipHash with a random key. The sum does not show which link is broken, so ``Verification`` then scans again and
/// looks up every reference. A link's value must therefore imply all the expectations that it replaces.
package final class LinkChecksum {
    private(set) var sum = 0

    /// Counts a link at the end that owns it.
    package func add<Link: Hashable>(_ link: Link) { sum &+= Self.hash(link) }

    /// Counts a link at its other end.
    package func subtract<Link: Hashable>(_ link: Link) { sum &-= Self.hash(link) }

    private static func hash<Link: Hashable>(_ link: Link) -> Int {
        var hasher = Hasher()
        hasher.combine(ObjectIdentifier(Link.self))
        hasher.combine(link)
        return hasher.finalize()
    }
}
