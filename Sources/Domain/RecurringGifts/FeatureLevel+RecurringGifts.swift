import KVStore

extension FeatureLevel {
    /// The level from which a recurring gift can skip a share, be repaired by a payment, be paused or lowered by an
    /// organization, and follow a time zone. A node of level 8 would charge such a gift wrongly, and cannot read the
    /// notifications about it.
    static let managedRecurringGifts: FeatureLevel = 9

    /// The level from which every node can run ``RecurringGiftChanged``.
    static let recurringGiftChangeJobs: FeatureLevel = 9
}
