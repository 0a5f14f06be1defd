import DomainCore

/// Checks that the current and former addresses of users are listed.
struct AddressRule: VerificationRule {
    private static let name = "addresses"

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .users:
            let user: User = try item.record()
            guard user.emailStatus != nil else { return [] }
            return [Self.entry(at: AddressIndex.listing(of: user.address, user.id), names: user.id)]
        case .formerAddresses:
            var key = item.key
            let id = UserID(try key.number())
            return try item.record(FormerAddresses.self).entries.map {
                Self.entry(at: AddressIndex.listing(of: FoldedAddress($0.address), id), names: id)
            }
        default: return nil
        }
    }

    private static func entry(at key: DomainKey, names user: UserID) -> Expectation {
        Expectation(name, key, "the address index of user \(user)") { (entry: UsernameEntry) in entry.user == user }
    }
}
