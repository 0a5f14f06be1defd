import APIPageFramework
import APISiteServices

/// The status of the recurring gift that a gift belongs to, for the template `series`.
struct GiftSeries: Sendable {
    let text: String
    /// The date shown after ``text``.
    let due: Moment?
    /// The page on which the donor manages the recurring gift.
    let address: String

    /// Returns nil if the donation is not part of a recurring gift, or if that has been ended.
    ///
    /// - Parameter gift: Nil while the donation is processing, or if the recurring gift has ended.
    init?(_ donation: Donation, _ gift: RecurringGift?, now: Instant) {
        guard let id = donation.recurringGift else { return nil }
        address = RecurringPages.address(of: id, for: donation.donor)
        guard let gift else {
            guard donation.status == .processing else { return nil }
            text = tr("It is part of a recurring gift")
            due = nil
            return
        }
        due = gift.next.map { Moment($0, now: now) }
        text =
            switch gift.status {
            case .active where donation.status == .declined && gift.isTriedAgain: tr("We will try again on")
            case .active: tr("You give \(gift.interval.words), next on")
            case .paused: tr("Your recurring gift is paused")
            case .declined: tr("No recurring gift was set up")
            case .processing, .ended: tr("It is part of a recurring gift")
            }
    }
}
