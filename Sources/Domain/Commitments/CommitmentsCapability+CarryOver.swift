package import DomainCore

/// What going live copies from a rehearsal: the auctioneer's levels, but no promises.
extension CommitmentsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] { CarriedTable.unchanged("raise-levels") }

    package static let tablesToSetUpAgain = ["commitments": "promised gifts"]

    package static let droppedTables = ["promised-totals"]
}
