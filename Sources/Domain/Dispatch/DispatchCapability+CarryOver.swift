import DomainCore

/// No dispatch data is carried from a rehearsal into the live cluster.
extension DispatchCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = [
        "dispatch-services": "dispatch services", "refused-organizations": "associates", "associates": "associates",
        "dispatch-promos": "promo codes for dispatch",
    ]

    package static let droppedTables = [
        "engagements", "dispatch-requests", "dispatch-offers", "orders", "order-history", "order-code-tries",
        "order-feedback", "dispatch-ratings", "social-posts", "dispatch-promo-uses", "invoices",
        "latest-invoice-numbers", "order-chargebacks",
    ]
}
