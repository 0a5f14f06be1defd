extension Platform: CorePlatform {
    package var incidents: Incidents { notifications.incidents }
    package var siteHooks: any SiteHooks { PlatformHooks(platform: self) }
}

extension Platform {
    package var guests: GuestVisits { registry[GuestVisits.self] }
    package var reconciliation: Reconciliation { registry[Reconciliation.self] }
    package var profiles: OrganizationProfiles { registry[OrganizationProfiles.self] }
    package var receipts: Receipts { registry[Receipts.self] }
    package var statements: YearlyStatements { registry[YearlyStatements.self] }
}
