import DomainCore
import DomainDonations
import DomainEvents

/// Whether an event's share of a recurring gift is being paid, as its organization sees it.
package struct RecurringGiftState: Hashable, Sendable {
    package enum Status: String, Hashable, Sendable, CaseIterable {
        /// It is charged on its next date.
        case active
        /// A payment has failed, and will be tried again.
        case retrying
        /// It has stopped although nobody chose to stop it, so it needs attention.
        case lapsed
        /// A person has paused it, closed its event or blocked its donor.
        case paused

        package var name: String { rawValue }
    }

    package enum Reason: String, Hashable, Sendable, CaseIterable {
        case notPaid = "not-paid"
        case cardUnusable = "card-unusable"
        case disputed
        case donor
        case organizer
        /// With ``Status/lapsed``, the share's own event is open, and the gift waits for the donor to resume it.
        case eventClosed = "event-closed"
        case eventOver = "event-over"
        case eventHidden = "event-hidden"
        /// Other shares are skipped or have ended, and the rest is too small for a card payment.
        case belowMinimum = "below-minimum"
        case donorBlocked = "donor-blocked"

        package var name: String { rawValue }
    }

    package let status: Status
    /// Nil if the status is ``Status/active``.
    package let reason: Reason?

    /// Whether the share counts as expected income.
    package var isCharged: Bool { status == .active || status == .retrying }
}

extension RecurringGift {
    /// Returns the state of an event's share of a running gift.
    ///
    /// - Parameters:
    ///   - isWhole: Whether all the gift's events accept gifts now.
    ///   - isBlocked: Whether the donor is blocked now.
    func state(
        ofShareFor event: DomainEvents.Event,
        isWhole: Bool,
        isBlocked: Bool,
        at now: Instant
    ) -> RecurringGiftState {
        func lapsed(_ reason: RecurringGiftState.Reason) -> RecurringGiftState {
            .init(status: .lapsed, reason: reason)
        }
        func paused(_ reason: RecurringGiftState.Reason) -> RecurringGiftState {
            .init(status: .paused, reason: reason)
        }
        if event.status != .open { return paused(.eventClosed) }
        if unpaid.contains(event.id) { return lapsed(.notPaid) }
        if pauseReason == .donor || pausedByDonor.contains(event.id) { return paused(.donor) }
        if status == .paused, stopCause == .cardUnusable { return lapsed(.cardUnusable) }
        if status == .paused, stopCause == .disputed { return lapsed(.disputed) }
        if pauseReason == .notPaid { return lapsed(.notPaid) }
        if withheld.contains(event.id) { return paused(.organizer) }
        if event.isHidden { return lapsed(.eventHidden) }
        if event.details.isOver(at: now) { return lapsed(.eventOver) }
        if isTooSmall, status == .paused || !isWhole || !withheld.isEmpty { return lapsed(.belowMinimum) }
        if status == .paused { return lapsed(.eventClosed) }
        // An anonymous gift has a reason that others have too, and only from a skipped date. Otherwise staff could match
        // it with its donor's named gifts, and an admin could find it by blocking a user for a moment.
        if gift.isAnonymous, wasDonorBlocked { return paused(.donor) }
        if !gift.isAnonymous, isBlocked { return paused(.donorBlocked) }
        return failures > 0 ? .init(status: .retrying, reason: .notPaid) : .init(status: .active, reason: nil)
    }
}
