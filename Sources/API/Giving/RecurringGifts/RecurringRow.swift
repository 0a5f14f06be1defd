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
    let latest: Latest
    let button: Button?
    let isChangeable: Bool

    /// - Parameter last: The latest donation that the recurring gift has started.
    init(
        _ stored: Stored<RecurringGift>,
        last: Stored<Donation>,
        _ events: [EventID: Stored<Event>],
        now: Instant
    ) {
        let gift = stored.record
        id = "\(gift.id)"
        version = "\(stored.version.rawValue)"
        names = gift.names(events)
        amount = MoneyText.exact(gift.gift.total)
        often = gift.interval.words
        paidWith = gift.isFromCard ? tr("from your card") : tr("from your wallet")
        (state, tone) =
            switch gift.status {
            case .processing: (tr("Pending"), "wait")
            case .active: gift.isTriedAgain ? (tr("Not paid yet"), "warn") : (tr("Active"), "good")
            case .paused: (tr("Paused"), "")
            case .declined: (tr("Declined"), "bad")
            case .ended: (tr("Ended"), "")
            }
        about = gift.nextStepText
        due = gift.next.map { Moment($0, now: now) }
        latest = Latest(last, now: now)
        button = gift.button
        isChangeable = gift.status == .active || gift.status == .paused && gift.pauseReason != .eventClosed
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

    /// The next step, or the reason there is none. The template appends the due date, if any.
    fileprivate var nextStepText: String {
        switch (status, pauseReason) {
        case (.processing, _): tr("The first gift has not been paid yet.")
        case (.active, _):
            if isTriedAgain {
                isFromCard
                    ? tr("The card payment failed, and no money was taken. We will try again on")
                    : tr("Your wallet balance was too low, and no money was taken. We will try again on")
            } else {
                tr("Next on")
            }
        case (.paused, .eventClosed?):
            gift.allocations.count == 1
                ? tr("The cause no longer accepts gifts.")
                : tr("One of the causes no longer accepts gifts, so the whole gift has stopped.")
        case (.paused, _) where stopCause == .cardUnusable:
            tr("Your bank does not allow this card to be charged again. Change the card, then resume.")
        case (.paused, _) where stopCause == .cardReplaced:
            tr("Your new card is saved. You will not be charged until you resume.")
        case (.paused, .notPaid?) where stopCause == .disputed:
            tr("Your bank reversed one of the gifts. You will not be charged until you resume.")
        case (.paused, .notPaid?):
            isFromCard
                ? tr("Several card payments failed. Resume if the card works again, or change it first.")
                : tr("Your wallet balance was too low several times. Add money, then resume.")
        case (.paused, _): tr("You paused it. You will not be charged until you resume.")
        case (.declined, _): tr("The first gift was not paid, so no recurring gift was set up.")
        case (.ended, _): tr("You ended it.")
        }
    }

    /// The available action. A paused gift has none if it was paused because a cause has closed or is over, or if the
    /// card must be changed first.
    fileprivate var button: RecurringRow.Button? {
        switch status {
        case .active: RecurringRow.Button(step: RecurringPages.Step.pause.rawValue, text: tr("Pause"))
        case .paused where pauseReason != .eventClosed && stopCause != .cardUnusable:
            RecurringRow.Button(step: RecurringPages.Step.resume.rawValue, text: tr("Resume"))
        default: nil
        }
    }
}
