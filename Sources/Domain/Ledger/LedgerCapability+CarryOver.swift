import DomainCore

/// A rehearsal's ledger holds only test money, so none of it is carried into the live cluster.
extension LedgerCapability: CarryOverProvider {
    package static let droppedTables = ["ledger-balances", "ledger-entries", "ledger-holds", "ledger-transfers"]
}
