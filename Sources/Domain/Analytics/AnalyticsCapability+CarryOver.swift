package import DomainCore

extension AnalyticsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] { CarriedTable.unchanged("event-counter-state") }
}
