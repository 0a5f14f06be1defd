import APIPageFramework
import APISiteServices

/// What the partial `year-end` shows of a year that has been checked.
struct YearEndView: Sendable {
    struct Figure: Sendable {
        let label: String
        let amount: String
        var isSum = false
    }

    struct Table: Sendable {
        let figures: [Figure]
    }

    struct File: Sendable {
        let number: Int
        let text: String
    }

    struct Row: Sendable {
        let id: String
        let who: String
        let lacks: String
        let state: String
        let tone: String
    }

    let revision: UInt64
    let isRunning: Bool
    let headline: String
    let progress: Int
    let progressEnd: Int
    let checked: String
    let counts: Table
    let hasWork: Bool
    /// Whether a tax receipt lacks an address, a signature or other details, or a statement would be too long.
    let hasBlocked: Bool
    let hasLetters: Bool
    /// Whether letters were left out when the others were marked as posted.
    let hasUnprinted: Bool
    let files: [File]
    let rows: [Row]
    let more: String?
    /// For each currency, the steps from the sum of the statements to the gifts in the books.
    let differences: [Table]

    init(_ state: YearEnd, _ listed: [(row: YearEndRow, donor: Donor?)], more: String?, checked: String, now: Instant) {
        let waiting = state[.toMail] + state[.toPost] + state[.letters]
        revision = state.step
        isRunning = !state.isFinished && !state.isStalled(at: now)
        headline = Self.headline(state, waiting: waiting, isRunning: isRunning)
        (progress, progressEnd) =
            state.task == .confirmPost
            ? (state[.posted], max(1, state[.posted] + state[.letters])) : (state[.reviewed], max(1, state[.donors]))
        self.checked = checked
        let counted: [(String, Int)] = [
            ("Have their documents", state[.reviewed] - waiting), ("Waiting for an email", state[.toMail]),
            ("Waiting for a letter", state[.toPost] + state[.letters]), ("Tax receipts to issue", state[.taxReceipts]),
        ]
        counts = Table(
            figures: counted.filter { $1 > 0 }.map { Figure(label: $0, amount: MoneyText.grouped(UInt64($1))) }
        )
        hasWork = state[.toMail] + state[.toPost] + state[.taxReceipts] > 0
        hasBlocked = state[.blocked] > 0
        hasLetters = state[.letters] > 0
        hasUnprinted = hasLetters && state.task == .confirmPost
        let letters = state[.letters] + state[.posted]
        let size = YearlyStatements.lettersPerFile
        files = stride(from: 0, to: letters, by: size).map { first in
            let all = "the " + (letters == 1 ? "letter" : "\(letters) letters")
            return File(
                number: first / size + 1,
                text: letters <= size ? all : "letters \(first + 1) to \(min(letters, first + size))"
            )
        }
        rows = listed.map { Self.row($0.row, $0.donor) }
        self.more = more
        differences = state.totals.map(Self.difference)
    }

    private static func headline(_ state: YearEnd, waiting: Int, isRunning: Bool) -> String {
        let donors = CountText.of(Int64(state[.donors]), "donor")
        guard state.isFinished else {
            guard isRunning else { return "The work was interrupted. Please check again." }
            if state.task == .confirmPost { return "Noting the letters as posted." }
            let verb = state.task == .issue ? "Issuing and sending" : "Checking"
            return state[.reviewed] == 0 ? "\(verb): reading the gifts." : "\(verb): \(state[.reviewed]) of \(donors)."
        }
        if state[.donors] == 0 { return "No named donor has given in this year." }
        let done = [(state[.mailed], "emailed"), (state[.posted], "posted")].filter { $0.0 > 0 }.map { "\($0) \($1)" }
        let left = CountText.number(Int64(waiting))
        return (done.isEmpty ? "" : done.joined(separator: " and ") + ". ")
            + (waiting == 0 ? "Nothing is left to send to your \(donors)." : "Still waiting: \(left) of \(donors).")
    }

    private static func row(_ row: YearEndRow, _ donor: Donor?) -> Row {
        var lacks: [String] = []
        switch row.statement {
        case .held: break
        case .missing: lacks.append("No statement yet")
        case .outdated: lacks.append("Outdated statement")
        case .undelivered: lacks.append("Statement issued, not delivered")
        case .tooLong: lacks.append("More gifts than a statement has room for")
        }
        if row.receipts > 0 { lacks.append(CountText.of(Int64(row.receipts), "tax receipt") + " to send") }
        if row.blockedGifts > 0 {
            lacks.append("No tax receipt possible for " + CountText.of(Int64(row.blockedGifts), "gift"))
        }
        if row.movedGifts > 0 {
            lacks.append("Correct the receipt of " + CountText.of(Int64(row.movedGifts), "moved gift"))
        }
        let isPostal = row.isLacking && row.channel == .post
        if isPostal, donor?.details.email != nil { lacks.append("Cannot be emailed") }
        if isPostal || row.blockedGifts > 0, donor?.details.address == nil { lacks.append("No postal address") }
        let (state, tone) =
            if row.hasLetter {
                ("Ready to print", "wait")
            } else if row.isLacking {
                (isPostal ? "By post" : "By email", "wait")
            } else {
                lacks.isEmpty ? ("Posted", "good") : ("Needs you", "warn")
            }
        let who = donor?.name ?? "A deleted donor"
        return Row(
            id: row.donor.description,
            who: who,
            lacks: lacks.map(CountText.capital).joined(separator: " · "),
            state: state,
            tone: tone
        )
    }

    private static func difference(_ totals: YearEndTotals) -> Table {
        func text(_ amount: Int64) -> String { MoneyText.exact(Money(amount, totals.currency)) }
        let steps = [
            ("Refunds and chargebacks, which the books list apart", totals.returned),
            ("Gifts without a donor’s name", totals.unnamed),
            ("Gifts from before your books’ first day", -totals.history),
            ("Booked or bounced in another year than they were given", totals.elsewhen),
        ]
        let middle = steps.filter { $1 != 0 }.map { Figure(label: $0, amount: ($1 < 0 ? "− " : "+ ") + text(abs($1))) }
        return Table(
            figures: [Figure(label: "All statements together", amount: text(totals.stated))] + middle
                + [Figure(label: "Gifts in the books", amount: text(totals.booked), isSum: true)]
        )
    }
}
