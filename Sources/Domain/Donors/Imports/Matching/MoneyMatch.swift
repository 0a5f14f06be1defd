internal import DomainCore

/// Recorded money that has a line's amount, and about its day.
struct MoneyMatch {
    /// What else they have in common, the strongest first.
    enum Basis: Comparable {
        /// These two need no question: a gateway's id, and an answer from before ``LineDecision``.
        case id, alias
        case reference, name
        /// It is a deposit, and the line is from no known donor.
        case total
        /// Neither has a name.
        case anonymity
        case amount
    }

    let id: MoneyReference
    var basis: Basis
    /// In days.
    let distance: Int
    /// The ``DonorDigest/short`` of a gift's imported row.
    var row: UInt64?
    /// Whether another line with the same day and layout accounts for it.
    var isClaimed = false

    var isSettled: Bool { basis <= .alias }
    /// Whether it is strong enough to be preselected.
    var isLikely: Bool { basis <= .total }

    /// A card gift reaches the bank in a payout, and a cheque under its number. A line that only has the payer's name is
    /// more likely another payment.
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
    let isQuoted: Bool
}

/// Everything that a line may be, each list with the likeliest first.
struct LineMatches {
    var recorded: [MoneyMatch]
    var due: [DueMatch]
    var donors: [Donor]
}
