import DomainAccounts
package import DomainCore

extension Table {
    static let guestSignIns = Table(0x73)
}

extension GuestsCapability {
    package static let tables: [any DeclaredTables] = [
        // Not a `TableIndex`: a row also holds the time of the address's last use. `GuestRule` checks it.
        TableDeclaration(
            .guestAddresses,
            "guest-addresses",
            key: "folded address",
            value: .record(GuestEntry.self),
            personalData: .erased("deleted in the first commit")
        ),
        TableDeclaration(
            .guestSignIns,
            "guest-sign-ins",
            key: "guest user",
            value: .record(GuestSignIns.self),
            personalData: .erased("deleted in the first commit")
        ),
        TableDeclaration(
            .reservedGuestIDs,
            "reserved-guest-ids",
            key: "hash of an address",
            value: .record(ReservedGuestID.self),
            personalData: .retained("a hash of an address that has no guest user; deleted when it gets one")
        ),
    ]
}
