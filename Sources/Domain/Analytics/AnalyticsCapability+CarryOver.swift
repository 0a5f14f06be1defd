package import DomainCore

extension AnalyticsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] { CarriedTable.unchanged("event-counter-state") }

    package static let droppedTables = ["account-checkpoints", "account-counters"]
}
