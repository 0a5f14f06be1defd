package import DomainCore
import DomainDonations

extension RecurringGift {
    /// Removes and returns the guest's name and visit.
    package mutating func removeGuest() -> GuestMark? { gift.guest.take() }
}
