import DomainCore

/// Going live copies no recurring gifts from a rehearsal, because they use test cards and test money.
extension RecurringGiftsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["recurring-gifts": "recurring gifts"]

    package static let droppedTables = ["card-changes"]
}
