import APIGiving
import APIPageFramework
import APISiteServices

/// A recurring gift as staff see it, for the partial `received-recurring-rows` and the gift's own page.
struct ReceivedRecurringRow: Sendable {
    let link: String
    let who: String
    let donorLink: String?
    let causes: String
    /// For example `£25 monthly`.
    let amount: String
    let state: String
    /// The CSS class that colours the state.
    let tone: String
    let reason: String?
    let next: String?
    let lastPaid: String

    init(_ listed: ListedRecurringGift, _ visit: DonorsVisit) {
        let gift = listed.gift
        link = "\(visit.root)/recurring-gifts/\(listed.transaction)"
        who = gift.record.gift.isAnonymous ? "Anonymous" : listed.donor?.name ?? ReceivedGift.erasedDonorText
        donorLink = listed.donor.map { "\(visit.root)/donors/\($0.id)" }
        causes = gift.shares.map(\.cause).joined(separator: ", ")
        amount = "\(MoneyText.short(gift.money)) \(gift.record.interval.name)"
        state = CountText.capital(gift.state.status.name)
        tone =
            switch gift.state.status {
            case .active: "good"
            case .retrying: "warn"
            case .lapsed: "bad"
            case .paused: ""
            }
        reason = gift.state.text
        next = gift.next.map { DonorsText.day(listed.zone.date(at: $0)) }
        lastPaid = DonorsText.day(listed.zone.date(at: listed.lastPaidAt))
    }
}

extension RecurringGiftState {
    /// The reason as a sentence, or nil for an active gift.
    var text: String? {
        switch reason {
        case nil: nil
        case .notPaid where status == .retrying: "The last payment failed."
        case .notPaid: "Several payments failed. The donor was asked to pay."
        case .cardUnusable: "The bank refused the card. The donor was asked to pay."
        case .disputed: "The donor disputed a payment. Only they can resume it."
        case .donor: "It is paused on the donor’s side."
        case .organizer: "Your organization paused it."
        case .eventClosed where status == .paused: "The cause is closed."
        case .eventClosed: "It was paused when one of its shares stopped. Only the donor can resume it."
        case .eventOver: "The event is over. Set a later end to continue, or close the event."
        case .eventHidden: "The cause is hidden. The gift continues when it is shown again."
        case .belowMinimum:
            "Without another share, it is too small for a card payment. The donor was asked to raise it."
        case .donorBlocked: "The donor’s account is blocked."
        }
    }
}
