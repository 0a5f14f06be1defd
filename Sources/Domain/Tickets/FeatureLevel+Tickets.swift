package import KVStore

extension FeatureLevel {
    /// The level from which dates move with their event. An earlier node would keep the deadline of a corrected move.
    package static let movedDates: FeatureLevel = 8
    /// The level from which tickets can end with a stated amount. An earlier node would count the money that is kept as
    /// a gift on the receipt.
    package static let ticketsWithAmount: FeatureLevel = 8
    /// The level from which a dispute of a part of the price leaves the tickets valid. An earlier node resumes an
    /// event's cancellation after a lost dispute only if it finds suspended tickets.
    package static let partialDisputes: FeatureLevel = 8
}
