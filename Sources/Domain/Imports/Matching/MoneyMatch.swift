import DomainCore
import DomainDonors

/// Recorded money that has a line's amount and a nearby day.
struct MoneyMatch {
    /// What else the line and the money have in common, the strongest first.
    enum Basis: Comparable {
        /// `id` is a gateway's id, or any equal id on the same day in a file with assigned funds. `alias` is an answer
        /// that was stored without a ``LineDecision``. Neither needs a question.
        case id, alias
        case reference, name
        /// The money is a deposit and the line is not from a known donor, or the money is the payer's own bounced gift.
        case total
        /// Neither the line nor the money has a name.
        case anonymity
        /// Only the amount and the day match, or a stronger match has been weakened.
        case amount
    }

    let id: MoneyReference
    var basis: Basis
    /// The number of days between the line and the money.
    let distance: Int
    /// The ``DonorDigest/short`` of a gift's imported row.
    var row: UInt64?
    /// Whether another line with the same layout already accounts for the money.
    var isClaimed = false

    /// Whether the match is certain, so that staff are not asked.
    var isSettled: Bool { basis <= .alias }
    /// Whether the match is strong enough to be preselected.
    var isLikely: Bool { basis <= .total }

    /// Weakens or drops the match for a line of a bank statement. A card gift reaches the bank in a payout, and a
    /// cheque under its number, so a line that only has the payer's name is more likely another payment.
    ///
    /// - Parameter payment: Nil for an online gift.
    func onStatement(_ line: LineFacts, _ payment: OfflinePayment?) -> MoneyMatch? {
        guard let payment else { return nil }
        guard payment.method.account == .hand, !isSettled else { return self }
        if let bounce = payment.bouncedOn, bounce < line.entry.date { return nil }
        let label = MoneyLabel(MoneyItem(id, payment.money, on: payment.date, payment: payment))
        if line.payer == nil || LineWords(line).hasReference(of: label) { return self }
        return MoneyMatch(id: id, basis: .amount, distance: distance, row: row)
    }
}

/// An invoice or a promise that a line may pay.
struct DueMatch {
    let id: MoneyReference
    /// The amount due, which is 0 for an invoice that is paid or cancelled.
    var amount: Int64
    /// Whether the line quotes the invoice's number, or the paddle's number together with the payer's name.
    let isQuoted: Bool
}

/// Everything that may match a line. Each list has the likeliest match first.
struct LineMatches {
    var recorded: [MoneyMatch]
    var due: [DueMatch]
    var donors: [Donor]
}
