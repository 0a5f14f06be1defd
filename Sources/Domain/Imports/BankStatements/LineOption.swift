import DomainCore

/// One or several entries of the ``BankBook`` that may account for a line, or for a part of it.
package struct LineOption: Sendable {
    /// What the bank's text has in common with the entries, the strongest first.
    enum Evidence: Comparable {
        case reference, name
        /// Weak evidence, such as `inv 1` from a stranger, or the name on a cheque, which a bank does not read.
        case hint
        case nothing
    }

    package let entries: [BankEntry]
    /// The amount that the option takes from the line if no other option is chosen.
    package let amount: Int64
    let evidence: Evidence
    /// Whether the entries have exactly the line's amount.
    let fits: Bool
    /// The most days between the line and one of the entries.
    let distance: Int

    package var id: String { String(importHash(entries.map(\.key).sorted().joined(separator: ",")), radix: 36) }

    var action: BankEntry.Action { entries[0].action }

    /// The order of options. A lower rank is likelier.
    fileprivate var rank: (Int, Evidence, Int, Int) {
        // A refund needs evidence, because many gifts have the amount of some bill and hardly any gift is refunded.
        let isLikely = fits && (action != .refund || evidence < .nothing)
        return (
            isLikely && evidence < .nothing ? 0 : isLikely || evidence < .nothing ? 1 : 2, evidence, distance,
            entries.count
        )
    }

    fileprivate init(_ entries: [BankEntry], _ evidence: Evidence, for line: LineDecision) {
        let sum = entries.reduce(0) { $0 + $1.money.amount }
        self.entries = entries
        self.evidence = evidence
        fits = sum == line.money.amount
        amount = entries[0].isDivisible && abs(sum) > abs(line.money.amount) ? line.money.amount : sum
        distance = entries.map { $0.distance(to: line) }.max() ?? 0
    }
}

/// Finds and ranks the options of lines.
struct OptionFinder {
    /// All subsets of this many entries are tried.
    private static let maxCombined = 8
    private static let maxItemsOfDeposit = 200
    private static let maxDeposits = 3
    /// The most days between a line and a gift that was received elsewhere. A spreadsheet may date gifts by the month.
    private static let maxDaysElsewhere = 31

    private let entries: [(entry: BankEntry, label: MoneyLabel)]

    init(_ book: BankBook) { entries = book.entries.map { ($0, MoneyLabel($0.item)) } }

    /// Returns all options, the likeliest first.
    func options(of line: LineDecision) -> [LineOption] {
        let text = LineWords(line.facts)
        var singles: [LineOption] = []
        for (entry, label) in entries where Self.isPossible(entry, for: line) {
            let option = LineOption([entry], text.evidence(for: entry, label), for: line)
            // An invoice with nothing due may have been paid a second time.
            let isRare = entry.action == .refund || entry.action == .bounce || entry.money.amount == 0
            if !isRare || option.fits || option.evidence < .nothing { singles.append(option) }
        }
        singles.sort { $0.rank < $1.rank }
        return (singles + Self.sums(of: singles, line) + Self.deposits(of: singles, line)).sorted { $0.rank < $1.rank }
    }

    private static func isPossible(_ entry: BankEntry, for line: LineDecision) -> Bool {
        guard entry.money.currency == line.money.currency, (entry.money.amount < 0) == (line.money.amount < 0)
        else { return false }
        let isNear = entry.distance(to: line) <= BankBook.maxDays
        switch entry.action {
        case .match where entry.isElsewhere:
            return entry.money == line.money && entry.distance(to: line) <= maxDaysElsewhere
        case .match: return isNear
        case .pay: return entry.item.id.kind != .claim || entry.date <= line.date
        case .deposit, .bounce, .refund:
            return isNear && entry.date <= line.date && line.date <= entry.item.payment?.bouncedOn ?? line.date
        }
    }

    /// Finds sets of records that one transfer may pay together. The text must name the records, or they must share a
    /// day.
    private static func sums(of singles: [LineOption], _ line: LineDecision) -> [LineOption] {
        let smaller = singles.filter { option in
            guard (1..<abs(line.money.amount)).contains(abs(option.amount)), option.entries[0].deposit == nil else {
                return false
            }
            return option.action == .match || option.action == .pay && option.evidence < .nothing
        }
        var subsets: [[LineOption]] = [[]]
        for option in smaller.prefix(maxCombined) { subsets += subsets.map { $0 + [option] } }
        return subsets.dropFirst()
            .map { LineOption($0.flatMap(\.entries), $0.map(\.evidence).max() ?? .nothing, for: line) }
            .filter { $0.fits && ($0.evidence < .nothing || Set($0.entries.map(\.date)).count == 1) }
    }

    /// Finds the runs of cheques and cash in hand, in the order of their days, that add up to the line.
    private static func deposits(of singles: [LineOption], _ line: LineDecision) -> [LineOption] {
        let held = singles.filter { $0.action == .deposit }.flatMap(\.entries)
            .sorted { ($0.date, $0.item.id.id) < ($1.date, $1.item.id.id) }
        var found = [LineOption]()
        var start = 0
        var sum = Int64(0)
        for end in held.indices where found.count < maxDeposits {
            sum += held[end].money.amount
            while sum > line.money.amount {
                sum -= held[start].money.amount
                start += 1
            }
            guard sum == line.money.amount, (1..<maxItemsOfDeposit).contains(end - start) else { continue }
            found.append(LineOption(Array(held[start...end]), .nothing, for: line))
        }
        return found
    }
}
