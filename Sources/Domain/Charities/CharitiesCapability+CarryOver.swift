package import DomainCore

/// Declares which tables are copied from a rehearsal into the live cluster. The operator is told about the rows of
/// ``tablesToSetUpAgain``, and those of ``droppedTables`` are lost without notice.
extension CharitiesCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        CarriedTable.ofUsers("organizer-alerts")
            + CarriedTable.unchanged("organization-profiles", "organization-texts", "organization-logos")
            + CarriedTable.unchanged("organization-slugs", "organization-bank-accounts", "organizer-news-subscriptions")
            + CarriedTable.unchanged("receipt-settings", "account-codes", "start-pages", "start-page-files")
            + CarriedTable.unchanged("receipt-signatures")
    }

    package static let tablesToSetUpAgain = [
        "team-invitations": "invitations to teams", "gift-aid-declarations": "Gift Aid declarations",
    ]

    package static let droppedTables = [
        "activity", "organizer-digests", "statement-mailings", "statement-recipients", "year-end-donors", "year-ends",
        "closed-months", "book-counters", "bookings", "deposits", "receipt-register", "receipt-series",
        "private-receipts", "booking-sums", "ledger-checkpoints", "ledger-segments", "gift-aid-schedules",
        "gift-aid-exclusions", "setup-link", "former-logos", "ticket-invoices", "document-corrections",
    ]
}
