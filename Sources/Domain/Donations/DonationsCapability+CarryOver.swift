import DomainCore

extension DonationsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["matching-pledges": "matching pledges"]

    package static let droppedTables = ["donations", "donation-donors", "issued-receipts", "matched-gifts"]
}
