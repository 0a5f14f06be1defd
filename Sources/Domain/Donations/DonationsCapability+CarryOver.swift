import DomainCore

/// Going live copies no donations from a rehearsal, and organizers must enter their matching pledges again.
extension DonationsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["matching-pledges": "matching pledges"]

    package static let droppedTables = ["donations", "donation-donors", "issued-receipts", "matched-gifts"]
}
