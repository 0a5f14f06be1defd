import APIPageFramework
import APISiteServices
import KVStore

/// A recurring gift in a list, for the template `recurring`.
struct RecurringRow: Sendable {
    /// A one-click action.
    struct Button: Sendable {
        let step: String
        let text: String
    }

    /// The latest donation that the recurring gift has started.
    struct Latest: Sendable {
        let address: String
        let at: Moment
        let outcome: String
    }

    /// The offer to pay a date whose card payment has failed.
    struct Repair: Sendable {
        let amount: String
        /// The date of the gift after it.
        let next: Moment
    }

    let id: String
    /// The record's version, which forms send back so that a concurrent change is detected.
    let version: String
    let names: String
    let amount: String
    let often: String
    let paidWith: String
    let state: String
    /// The CSS class that colours the state.
    let tone: String
    /// The next step, or the reason there is none.
    let about: String
    /// The date shown after ``about``.
    let due: Moment?
    /// Which shares are not charged, if others are.
    let skipped: String?
    let latest: Latest
    let repair: Repair?
    /// Whether card payments have failed, and a new card would resume the gift although there is no ``repair``.
    let needsCard: Bool
    /// Whether the donor has begun a payment that they can finish on the page of ``latest``.
    let isPaying: Bool
    /// Whether an organization has paused its shares of a gift that is still active.
    let hasPausedShares: Bool
    let button: Button?
    let isChangeable: Bool

    /// - Parameter last: The latest donation that the recurring gift has started.
    init(
        _ stored: Stored<RecurringGift>,
        last: Stored<Donation>,
        _ events: [EventID: Stored<Event>],
        _ platform: Platform
    ) async throws {
        let gift = stored.record
        let now = platform.services.now
        let own = gift.gift.allocations.compactMap { events[$0.event]?.record }
        let installment = platform.recurringGifts.installment(of: gift, among: own, at: now)
        var isDisputed = false
        if gift.stopCause != nil { isDisputed = try await platform.services.database.snapshot().hasOpenDispute(gift) }
        let isOnHold = gift.status == .active && installment.gift == nil
        id = "\(gift.id)"
        version = "\(stored.version.rawValue)"
        names = gift.names(events)
        amount = MoneyText.exact((installment.gift ?? gift.gift).total)
        often = gift.interval.words
        paidWith = gift.isFromCard ? tr("from your card") : tr("from your wallet")
        (state, tone) =
            switch gift.status {
            case .processing: (tr("Pending"), "wait")
            case .active where isOnHold: (tr("Paused"), "")
            case .active: gift.isTriedAgain ? (tr("Not paid yet"), "warn") : (tr("Active"), "good")
            case .paused: (tr("Paused"), "")
            case .declined: (tr("Declined"), "bad")
            case .ended: (tr("Ended"), "")
            }
        about = gift.nextStepText(installment, isDisputed: isDisputed)
        due = isOnHold ? nil : gift.next.map { Moment($0, now: now) }
        skipped = installment.gift.flatMap { gift.skippedText(charging: $0, events) }
        latest = Latest(last, now: now)
        let mayCharge = !isDisputed && !gift.awaitsDonorsPayment
        let unpaid = platform.recurringGifts.repairableDate(of: gift, after: last.record)
        if mayCharge, let payable = installment.gift, let date = unpaid {
            let next = Moment(gift.nextDate(afterPaying: date), now: now)
            repair = Repair(amount: MoneyText.short(payable.total), next: next)
        } else {
            repair = nil
        }
        needsCard = mayCharge && gift.isFromCard && gift.hasLapsed && installment.gift != nil && repair == nil
        isPaying = gift.awaitsDonorsPayment && gift.status != .processing
        // Resuming would skip the date that a repair pays, so a lapsed gift offers only the repair.
        let mayResume = mayCharge && repair == nil && gift.stopCause != .cardUnusable
        hasPausedShares = gift.status == .active && !gift.withheld.isEmpty
        button = gift.button(mayResume: mayResume && (installment.gift != nil || !gift.withheld.isEmpty))
        isChangeable = (gift.status == .active || gift.status == .paused) && own.contains { $0.status == .open }
    }
}

extension RecurringRow.Latest {
    fileprivate init(_ stored: Stored<Donation>, now: Instant) {
        let donation = stored.record
        address = "/me/gifts/\(donation.id)"
        at = Moment(stored.paidAt, now: now)
        outcome =
            switch donation.status {
            case .processing: tr("pending")
            case .succeeded where donation.net <= 0: tr("returned to you")
            case .succeeded: tr("arrived")
            case .declined: tr("not completed, you were not charged")
            }
    }
}

extension RecurringGift {
    /// Returns the names of the causes, separated by commas.
    func names(_ events: [EventID: Stored<Event>]) -> String {
        gift.allocations.map { events[$0.event]?.record.details.name ?? "Event \($0.event)" }.joined(separator: ", ")
    }

    /// Returns the next step, or the reason there is none. The template appends the due date, if any.
    fileprivate func nextStepText(_ installment: Installment, isDisputed: Bool) -> String {
        switch (status, pauseReason) {
        case (.processing, _): tr("The first gift has not been paid yet.")
        case (.declined, _): tr("The first gift was not paid, so no recurring gift was set up.")
        case (.ended, _): tr("You ended it.")
        case (.paused, .organizer?): tr("The organizers paused it. You will not be charged until it is resumed.")
        case _ where installment.isTooSmall:
            tr("One share is not charged now, and the rest is too small for a card. Raise the amount to continue.")
        case _ where installment.gift == nil: tr("The cause does not accept gifts now, so you are not charged.")
        case (.active, _):
            if isTriedAgain {
                isFromCard
                    ? tr("The card payment failed, and no money was taken. We will try again on")
                    : tr("Your wallet balance was too low, and no money was taken. We will try again on")
            } else {
                tr("Next on")
            }
        case _ where isDisputed: tr("One of the gifts is disputed. Nothing is charged until your bank has decided.")
        case _ where stopCause == .cardUnusable: tr("Your bank does not allow us to charge this card without you.")
        case (.paused, .eventClosed?):
            tr("It was paused when one of its shares stopped. You will not be charged until you resume.")
        case (.paused, .notPaid?) where stopCause == .disputed:
            tr("One of the gifts was disputed. You will not be charged until you resume.")
        case (.paused, .notPaid?):
            isFromCard
                ? tr("Several card payments failed, and no money was taken.")
                : tr("Your wallet balance was too low several times. Add money, then resume.")
        case (.paused, _): tr("You paused it. You will not be charged until you resume.")
        }
    }

    fileprivate func skippedText(charging charged: Gift, _ events: [EventID: Stored<Event>]) -> String? {
        let others = gift.allocations.filter { !charged.allocations.contains($0) }
        if others.isEmpty { return nil }
        let names = others.map { events[$0.event]?.record.details.name ?? "Event \($0.event)" }.joined(separator: ", ")
        return tr("Not charged now: \(names).")
    }

    fileprivate func button(mayResume: Bool) -> RecurringRow.Button? {
        switch status {
        case .active: RecurringRow.Button(step: RecurringPages.Step.pause.rawValue, text: tr("Pause"))
        case .paused where mayResume: RecurringRow.Button(step: RecurringPages.Step.resume.rawValue, text: tr("Resume"))
        default: nil
        }
    }
}
