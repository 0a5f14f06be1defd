import DomainAccounts
import DomainCore

/// Checks that each guest user belongs to either one address or one account, unless an erasure has removed their address.
struct GuestRule: VerificationRule {
    private static let name = "guests"

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .users:
            let user: User = try item.record()
            guard user.id.isGuest, user.hasOwnAddress else { return Self.claims(of: user) }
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
                    id.isGuest && user.address == address && user.claimedBy == nil
                }
            ]
        case .guestSignIns:
            let unused = try item.record(GuestSignIns.self).links.count { $0.usedBy == nil }
            if unused > GuestSignIns.unusedLimit { report.breach(Self.name, "a guest has \(unused) sign-in links") }
            return []
        default: return nil
        }
    }

    private static func claims(of user: User) -> [Expectation] {
        guard let account = user.claimedBy else {
            return user.claimedGuests.map { id in
                Expectation(name, .user(id), "guest user \(id) of account \(user.id)") { (guest: User) in
                    id.isGuest && guest.claimedBy?.user == user.id
                }
            }
        }
        return [
            Expectation(name, .user(account.user), "the account of guest user \(user.id)") { (account: User) in
                account.claimedGuests.contains(user.id)
            }
        ]
    }
}
