package import DomainCore

/// Carries the stored settings and their history from a rehearsal into the live cluster.
extension ConfigurationCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        // The other rows hold the versions that the rehearsal's nodes have applied.
        let current = CarriedTable("configuration") { row, live in
            if try row.number(at: 0) == 0 { try live.keep(row) }
        }
        return [current] + CarriedTable.unchanged("configuration-history")
    }
}
