package import DomainCore

/// Carries accounts and organizations from a rehearsal into the live cluster. Guests, erased users, sessions, links and
/// logs are dropped.
extension AccountsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        let users = CarriedTable("users") { row, live in
            var user: User = try row.record()
            guard live.keeps(user.id) else { return }
            user.claimedGuests = []
            user.withheldGifts = []
            live.put(user, from: row)
            live.put(UsernameEntry(user.id), at: AddressIndex.listing(of: user.address, user.id), from: row)
        }
        let members = CarriedTable("members") { row, live in
            if live.keeps(try row.record(Membership.self).user) { try live.keep(row) }
        }
        return [users, members]
            + CarriedTable.ofUsers("credentials", "second-factors", "user-blocks", "agents", "private-profiles")
            + CarriedTable.unchanged("organizations", "hidden-organizations", "site-owners")
            + CarriedTable.unchanged("address-backfill", "agent-backfill")
    }

    package static let droppedTables = [
        "sessions", "revocations", "address-listings", "former-addresses", "user-allowances", "password-resets",
        "password-resets-of-users", "address-allowances", "storage-charges", "storage-usage", "security-log",
    ]
}
