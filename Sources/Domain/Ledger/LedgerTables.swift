package import DomainCore

extension Table {
    package static let balances = Table(0x20)
    package static let entries = Table(0x21)
    package static let holds = Table(0x22)
    package static let transfers = Table(0x23)
}

/// Only ``Ledger`` writes these tables. ``TransferRule`` verifies the links between them.
extension LedgerCapability {
    package static let tables: [any DeclaredTables] = [
        TableDeclaration(.balances, "ledger-balances", key: "account │ currency", value: .counter, personalData: .none),
        TableDeclaration(
            .entries,
            "ledger-entries",
            key: "account │ newest entry first",
            value: .record(LedgerEntry.self),
            personalData: .erased("the books; donors' messages are removed")
        ),
        TableDeclaration(
            .holds,
            "ledger-holds",
            key: "account │ transfer",
            value: .record(LedgerEntry.self),
            personalData: .retained("the books; a user with a pending transfer cannot be erased")
        ),
        TableDeclaration(
            .transfers,
            "ledger-transfers",
            key: "transfer",
            value: .record(Transfer.self),
            personalData: .retained("the books")
        ),
    ]
}
