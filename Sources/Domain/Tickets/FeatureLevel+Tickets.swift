package import KVStore

extension FeatureLevel {
    /// The level from which the dates of ticket types and promo codes move with their event. A node of an earlier
    /// release would keep the deadline of a move that was corrected.
    package static let movedDates: FeatureLevel = 8
    /// The level from which a refund can name both tickets and an amount. On the receipt, a node of an earlier release
    /// would count the money that the organizer keeps as a gift.
    package static let ticketsWithAmount: FeatureLevel = 8
    /// The level from which a dispute of a part of the price leaves the tickets valid. After a lost dispute, a node of
    /// an earlier release resumes an event's cancellation only if it finds suspended tickets.
    package static let partialDisputes: FeatureLevel = 8
}
