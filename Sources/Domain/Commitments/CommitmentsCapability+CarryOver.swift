package import DomainCore

extension CommitmentsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] { CarriedTable.unchanged("raise-levels") }

    package static let tablesToSetUpAgain = ["commitments": "promised gifts"]

    package static let droppedTables = ["promised-totals"]
}
