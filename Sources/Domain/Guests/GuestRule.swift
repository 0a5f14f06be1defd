internal import DomainAccounts
internal import DomainCore

/// Checks that addresses and guest users correspond one to one.
struct GuestRule: VerificationRule {
    private static let name = "guests"

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        switch item.table {
        case .users:
            let user: User = try item.record()
            guard user.id.isGuest else { return [] }
            let label = "the address of guest user \(user.id)"
            return [
                Expectation(Self.name, GuestEntry.key(of: user.address), label) { (entry: GuestEntry) in
                    entry.user == user.id
                }
            ]
        case .guestAddresses:
            let id = try item.record(GuestEntry.self).user
            var key = item.key
            let address = FoldedAddress(try key.text())
            return [
                Expectation(Self.name, .user(id), "guest user \(id)") { (user: User) in
                    id.isGuest && user.address == address
                }
            ]
        case .guestSignIns:
            let unused = try item.record(GuestSignIns.self).links.count { $0.usedBy == nil }
            if unused > GuestSignIns.unusedLimit { report.breach(Self.name, "a guest has \(unused) sign-in links") }
            return []
        default: return []
        }
    }
}
