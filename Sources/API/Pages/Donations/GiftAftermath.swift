internal import Domain

/// What has gone back to the donor of a settled gift, as sentences.
struct GiftAftermath: Sendable {
    let sentences: [String]
    /// Whether the causes hold nothing of the gift any more.
    let isGone: Bool

    init(_ donation: Donation) {
        let text = { MoneyText.exact(Money($0, donation.currency)) }
        let lost = donation.legs.reduce(0) { $0 + $1.lost }
        var sentences: [String] = []
        if donation.refunded > 0 { sentences.append(tr("The organizer has refunded \(text(donation.refunded)).")) }
        if lost > 0 { sentences.append(tr("Your bank has taken \(text(lost)) back.")) }
        if donation.disputed > lost {
            sentences.append(
                tr("Your bank has taken \(text(donation.disputed - lost)) back while it looks into a dispute.")
            )
        }
        self.sentences = sentences
        isGone = donation.status == .succeeded && donation.net <= 0
    }
}
