import DomainCore

extension LedgerCapability: CarryOverProvider {
    package static let droppedTables = ["ledger-balances", "ledger-entries", "ledger-holds", "ledger-transfers"]
}
