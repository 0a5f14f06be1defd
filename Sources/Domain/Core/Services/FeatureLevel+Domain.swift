package import KVStore

/// The cluster feature levels that services require before they write newer kinds of records.
extension FeatureLevel {
    /// Jobs, and the notifications and deliveries they write. Below this level, domain events go to the outbox.
    package static let jobs: FeatureLevel = 2
    /// Ticket types and everything that depends on them. Below this level, none can be created.
    package static let tickets: FeatureLevel = 2
    /// Hosted checkout, reconciliation, debts, and the records that protect accounts and personal data.
    package static let realMoney: FeatureLevel = 3
    /// The risks that a payout's override has accepted. Below this level, each step needs its own override.
    package static let payoutRisks: FeatureLevel = 4
    /// Extended table numbers, and the indexes and backfill cursors that use them.
    package static let declaredTables: FeatureLevel = 4
    /// Slices of homes, pending donations outside their event's home, and offline totals in the organization's bucket.
    package static let colocatedGifts: FeatureLevel = 4
}

extension DomainError {
    /// The operation requires a higher ``FeatureLevel`` than the cluster has.
    package static let upgradeNotFinished = DomainError(
        .conflict,
        "upgrade-not-finished",
        "The cluster's upgrade is not finished: an operator has to run galactl upgrade finalize."
    )
}
