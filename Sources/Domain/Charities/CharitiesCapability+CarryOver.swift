package import DomainCore

extension CharitiesCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        CarriedTable.ofUsers("organizer-alerts")
            + CarriedTable.unchanged("organization-profiles", "organization-texts", "organization-logos")
            + CarriedTable.unchanged("organization-slugs", "organization-bank-accounts", "organizer-news-subscriptions")
            + CarriedTable.unchanged("receipt-settings", "account-codes", "start-pages", "start-page-files")
            + CarriedTable.unchanged("receipt-signatures")
    }
}
