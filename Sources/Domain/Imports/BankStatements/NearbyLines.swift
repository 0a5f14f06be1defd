import DomainCore
import DomainDonors

/// Compares a line with the other lines of the statements, whether or not those are decided.
struct NearbyLines {
    /// A word is the bank's own wording, and not a name, if most lines have it and it occurs in more texts than this.
    private static let maxTextsOfOneParty = 3
    /// The most days between twins. Two payments of a weekly standing order are further apart, even if one is a day
    /// late.
    private static let maxDaysBetweenTwins = 5

    private let byMoney: [Money: [LineDecision]]
    private let byParty: [String: [LineDecision]]

    init(_ all: [LineDecision]) {
        var seen: Set<LineID> = []
        let lines = all.filter { seen.insert($0.id).inserted }
        let wording = Self.bankWording(in: lines)
        var parties: [String: [LineDecision]] = [:]
        for line in lines {
            for name in Self.parties(of: line) where !wording.isSuperset(of: name.searchWords) {
                parties[name, default: []].append(line)
            }
        }
        byParty = parties
        byMoney = Dictionary(grouping: lines, by: \.money)
    }

    /// Returns the lines of other files that may be the same payment, because the bank has changed its export.
    ///
    /// Of two such lines, a booked line counts as the original, and otherwise the line that was uploaded first.
    func originals(of line: LineDecision) -> [LineDecision] {
        let uploads = line.appearances.map(\.upload)
        let words = Self.ownWords(of: line)
        return byMoney[line.money, default: []].filter { other in
            let otherUploads = other.appearances.map(\.upload)
            // Lines with the same digest, and lines of the same file, were already distinguished when they were read.
            guard other.id.digest != line.id.digest, !otherUploads.contains(where: uploads.contains),
                other.isInBooks || otherUploads.lexicographicallyPrecedes(uploads)
            else { return false }
            // Another layout may have the value date in place of the booking date.
            let maxDays = other.layout == line.layout ? 0 : MoneyMatcher.maxDays
            guard abs(other.date.daysSince1970 - line.date.daysSince1970) <= maxDays else { return false }
            let otherWords = Self.ownWords(of: other)
            return words.isEmpty || otherWords.isEmpty || !words.isDisjoint(with: otherWords)
        }
    }

    /// Returns whether another payment has the line's amount and text at about the same time.
    func hasTwin(of line: LineDecision) -> Bool {
        guard let payment = line.facts.regularPayment else { return false }
        return byMoney[line.money, default: []].contains { other in
            guard other.id != line.id, other.text?.isSubstitute == false,
                abs(other.date.daysSince1970 - line.date.daysSince1970) <= Self.maxDaysBetweenTwins,
                other.facts.regularPayment == payment
            else { return false }
            // A later export's copy of this line is not a twin. That copy gets its own doubt.
            return !originals(of: other).contains { $0.id == line.id }
        }
    }

    /// Returns whether the party of an outgoing line has paid in at least as much, as a gift or on an undecided line.
    func mayRefundGift(_ line: LineDecision) -> Bool {
        opposites(of: line).contains { $0.kind == .open || $0.claims.contains(where: \.kind.isGift) }
    }

    /// Returns a later, left-out payment to the payer of an incoming line. Staff may have left that payment out before
    /// the incoming line was known.
    func overlookedRefund(of line: LineDecision) -> LineDecision? {
        opposites(of: line).first { $0.kind == .ignored && $0.date >= line.date }
    }

    /// Returns the party's lines in the other direction, unless more went out than came in.
    private func opposites(of line: LineDecision) -> [LineDecision] {
        Self.parties(of: line).sorted().flatMap { byParty[$0] ?? [] }.filter { other in
            other.money.currency == line.money.currency && (other.money.amount < 0) != (line.money.amount < 0)
                && other.money.amount + line.money.amount >= 0
        }
    }

    private static func bankWording(in lines: [LineDecision]) -> Set<String> {
        var texts: [String: [String?]] = [:]
        for facts in lines.map(\.facts) {
            let payer = facts.payer
            for word in Set(facts.words) { texts[word, default: []].append(payer) }
        }
        return Set(texts.filter { 2 * $1.count > lines.count && Set($1).count > maxTextsOfOneParty }.keys)
    }

    private static func ownWords(of line: LineDecision) -> Set<String> {
        line.text?.isSubstitute == false ? line.facts.ownWords : []
    }

    private static func parties(of line: LineDecision) -> Set<String> {
        guard line.text?.isSubstitute == false else { return [] }
        return Set(line.facts.possibleDonors.map { $0.name.searchWords.sorted().joined(separator: " ") })
    }
}

extension LineDecision {
    /// Whether the line is decided and not left out.
    var isInBooks: Bool { kind != .open && kind != .ignored }
}
