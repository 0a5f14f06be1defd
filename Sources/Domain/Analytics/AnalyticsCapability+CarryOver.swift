package import DomainCore

/// What going live copies from a rehearsal into the live cluster. The dropped tables are sums of its test money.
extension AnalyticsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] { CarriedTable.unchanged("event-counter-state") }

    package static let droppedTables = ["account-checkpoints", "account-counters"]
}
