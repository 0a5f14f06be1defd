import DomainCore

/// Preselects a decision only if there is proof for it and nothing else is likely. A nearer day never decides between
/// two options. A preselection only fills in the form: nothing is booked until staff confirm it.
///
/// | decision | proof |
/// | --- | --- |
/// | recorded money | the amount, a near day, and the reference or the name |
/// | the payment of an invoice or a claim | the amount, and the reference or the name |
/// | the payment of a promise, a deposit, a refund or a bounce | the amount and the reference |
/// | a new gift, or leaving out money that came in | the ``PayerMemory`` |
/// | leaving out a repeated line | the running balance of a booked line |
/// | leaving out money that went out | nothing suggests a refund or a bounce |
///
/// Proof is required because staff often confirm a preselection unread. A name alone selects no refund and no donor. A
/// cheque is preselected only by its number, because a line with the drawer's name is more likely a transfer.
struct Preselection {
    /// The most days between a line and a preselected match. A more distant movement may have its own line in a
    /// statement that has yet to come.
    private static let maxDaysToMatch = 14
    /// A movement from before the first statement raises no doubt about a line that is more than this many days away.
    private static let maxDaysOfDoubt = 31

    /// The day of the first line of all statements.
    let firstDay: CalendarDate?
    /// The days of these rows, if there are other pages. A movement outside these days may belong to another page's
    /// row.
    var pageDays: ClosedRange<CalendarDate>?

    func apply(to rows: inout [StatementRow]) {
        let likely = rows.map(likelyOptions)
        let wanted = Dictionary(likely.joined().flatMap(\.entries).map { ($0.key, 1) }, uniquingKeysWith: +)
        let chosen = zip(rows, likely).map { row, options -> LineOption? in
            guard options.count == 1, options[0].entries.allSatisfy({ wanted[$0.key] == 1 }) else { return nil }
            return Self.isProven(options[0], for: row) ? options[0] : nil
        }
        let taken = Set(chosen.flatMap { $0?.entries ?? [] }.map(\.key))
        for (index, row) in rows.enumerated() where row.line.text?.isSubstitute == false {
            let rivals = row.options.filter { option in
                raisesDoubt(option, for: row) && taken.isDisjoint(with: option.entries.map(\.key))
            }
            if let (answer, reason) = Self.decision(about: row, chosen: chosen[index], rivals: rivals) {
                rows[index].preselection = answer
                rows[index].reason = reason
                rows[index].doubt = nil
            } else if rivals.contains(where: \.isRecordedInFull), !row.mayBeRepetition {
                rows[index].doubt = .recorded
            }
        }
    }

    /// - Parameter rivals: The options that may account for the line, and that no row has taken.
    private static func decision(
        about row: StatementRow,
        chosen: LineOption?,
        rivals: [LineOption]
    ) -> (LineAnswer, StatementRow.Reason)? {
        if row.isProvenRepetition { return (LineAnswer(rest: .ignored), .repetition) }
        if let chosen {
            let booksMoney = chosen.entries.contains { $0.action != .match }
            if booksMoney, rivals.contains(where: \.isRecordedInFull) { return nil }
            return (LineAnswer(options: [chosen.id]), chosen.evidence == .name ? .name : .reference)
        }
        guard rivals.isEmpty else { return nil }
        if let rest = row.remembered, row.doubt == nil || rest == .ignored && row.mayBeRepetition {
            return (LineAnswer(rest: rest), .payer)
        }
        return row.money.amount < 0 && row.doubt == nil ? (LineAnswer(rest: .ignored), .expense) : nil
    }

    /// Returns the options that have the line's amount and its reference or, if there is none, its name.
    private func likelyOptions(of row: StatementRow) -> [LineOption] {
        if row.mayBeRepetition { return [] }
        let all = row.options.filter { option in
            guard option.fits, option.evidence <= .name else { return false }
            return option.entries.filter { $0.action == .match }.allSatisfy {
                $0.distance(to: row.line) <= Self.maxDaysToMatch && pageDays?.contains($0.date) != false
            }
        }
        let quoted = all.filter { $0.evidence == .reference }
        return quoted.isEmpty ? all : quoted
    }

    /// Returns whether the evidence is enough to preselect an option. A name alone never selects a refund, a donor, or
    /// money that was received elsewhere. If that money were another gift, no remainder would reveal the lost gift.
    private static func isProven(_ option: LineOption, for row: StatementRow) -> Bool {
        if option.evidence == .reference { return true }
        guard row.possibleDonors.count <= 1 else { return false }
        return option.entries.allSatisfy { entry in
            guard row.remembered == nil || row.isRememberedDonor(of: entry) else { return false }
            return entry.action == .match ? !entry.isElsewhere : entry.action == .pay && entry.item.id.kind != .promise
        }
    }

    private func raisesDoubt(_ option: LineOption, for row: StatementRow) -> Bool {
        let entry = option.entries[0]
        switch option.action {
        case .match where entry.isElsewhere:
            // Most such gifts never reach the bank on a line of their own, so the amount is not enough.
            return option.evidence < .nothing || entry.item.names.isEmpty || row.mayBeRememberedDonor(of: entry)
        case .match:
            let isOld = firstDay.map { entry.date < $0 } == true && option.distance > Self.maxDaysOfDoubt
            return !isOld && (option.fits || option.evidence < .nothing)
        case .pay: return option.evidence < .nothing || option.fits && entry.item.id.kind == .invoice
        case .deposit, .bounce, .refund: return option.fits && option.evidence < .nothing
        }
    }
}

extension LineOption {
    fileprivate var isRecordedInFull: Bool { action == .match && fits }
}

extension StatementRow {
    fileprivate var mayBeRepetition: Bool { if case .repetition = doubt { true } else { false } }

    fileprivate func isRememberedDonor(of entry: BankEntry) -> Bool {
        guard case .gift(let known?, _) = remembered else { return false }
        return entry.item.donor == known.id
    }

    /// A spreadsheet without email addresses may have made a second record for the remembered donor.
    fileprivate func mayBeRememberedDonor(of entry: BankEntry) -> Bool {
        guard case .gift(let known?, _) = remembered, let name = known.name else { return false }
        return entry.item.names.contains { PersonName($0).mayBe(PersonName(name)) }
    }
}
