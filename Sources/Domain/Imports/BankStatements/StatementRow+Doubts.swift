import DomainCore

/// Finds the facts that allow a second reading of a line.
extension StatementRow {
    /// For this many days after a cheque's deposit, a line that only has the cheque's amount may be its bounce.
    private static let maxDaysToBounce = 31

    /// Sets at most one ``doubt``. ``Preselection`` runs afterwards, and may clear or replace it.
    mutating func findDoubt(_ book: BankBook, _ nearby: NearbyLines) {
        let originals = nearby.originals(of: line)
        isProvenRepetition = originals.contains { $0.isInBooks && $0.balances.contains(where: line.balances.contains) }
        if money.amount < 0 {
            if mayReturnMoney(book, nearby) { doubt = originals.first.map(Doubt.repetition) ?? .returnedMoney }
        } else if let original = originals.first {
            doubt = .repetition(original)
        } else if remembered != nil, nearby.hasTwin(of: line) || sharesTextWithAnotherDonor(book) {
            doubt = .sharedText
        } else if remembered == nil, let refund = nearby.overlookedRefund(of: line) {
            doubt = .overlookedRefund(refund)
        }
    }

    /// Returns whether an outgoing line may be a refund or a bounce. The amount of a gift alone does not count, because
    /// many bills have the same amount.
    private func mayReturnMoney(_ book: BankBook, _ nearby: NearbyLines) -> Bool {
        if !possibleDonors.isEmpty || line.facts.mentionsReturn || nearby.mayRefundGift(line) { return true }
        let isOffered = options.contains { option in
            guard option.action == .refund || option.action == .bounce else { return false }
            return option.evidence < .nothing || option.action == .bounce && option.distance <= Self.maxDaysToBounce
        }
        // The deposit of a cheque that is still in hand may be on an undecided line.
        return isOffered
            || book.entries.contains { entry in
                entry.action == .deposit && entry.item.method == .cheque && entry.date <= date
                    && entry.money == Money(-money.amount, money.currency)
            }
    }

    /// Returns whether a donor other than the remembered one has given this amount under the line's text or name.
    private func sharesTextWithAnotherDonor(_ book: BankBook) -> Bool {
        var known: DonorChoice?
        if case .gift(let choice, _) = remembered { known = choice }
        let words = LineWords(line.facts)
        let payment = line.facts.regularPayment
        return [book.entries, book.explained].joined().contains { entry in
            guard entry.action == .match, entry.money == money, entry.item.method?.account != .hand,
                let donor = entry.item.donor, donor != known?.id
            else { return false }
            let texts = book.lines(explaining: entry.item).compactMap(\.facts.regularPayment)
            return texts.isEmpty ? words.hasName(of: MoneyLabel(entry.item)) : texts.contains { $0 == payment }
        }
    }
}
