import DomainCore

/// No support data is carried from a rehearsal into the live cluster.
extension SupportCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["support-teams": "support teams"]

    package static let droppedTables = [
        "support-cases", "support-threads", "support-history", "support-messages", "support-notes",
        "support-messages-of-users", "support-case-count", "support-file-owners", "support-ratings-of-users",
        "inbound-receipts", "support-search-texts", "support-number-counter", "support-held-mails",
    ]
}
