import DomainCore

extension RecurringGiftsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["recurring-gifts": "recurring gifts"]

    package static let droppedTables = ["card-changes"]
}
