import DomainCore
import DomainDonors

/// A record's names and reference, prepared for comparing them with many lines.
struct MoneyLabel {
    fileprivate let names: [PersonName.Comparison]
    fileprivate let wordsOfNames: [[String]]
    /// The words of the reference. It is empty unless it has a number, because many people write `Gift` or `Dinner
    /// 2031`.
    fileprivate let reference: [String]

    init(_ item: MoneyItem) {
        names = item.comparisons
        let isInstitution = item.id.kind == .payout || item.id.kind == .claim
        wordsOfNames = item.names.map(\.searchWords).filter { $0.count > 1 || isInstitution }
        let words = (item.method == .cheque ? item.payment?.reference : item.reference)?.searchWords ?? []
        let hasNumber = words.contains { $0.contains(where: \.isNumber) && !LineFacts.isYear($0) }
        reference = hasNumber && words.joined().count >= 3 ? words : []
    }
}

/// A line's text, prepared for comparing it with many records.
struct LineWords {
    private let names: [PersonName.Comparison]
    private let wordsOfPayer: [String]
    private let words: [String]
    private let codes: [MoneyItem.Code]

    init(_ line: LineFacts) {
        names = line.possibleDonors.map { PersonName.Comparison(PersonName($0.name)) }
        wordsOfPayer = (line.entry.donor?.name ?? line.description ?? "").searchWords
        words = line.words
        codes = line.codes
    }

    func hasName(of label: MoneyLabel) -> Bool {
        label.names.contains { names.contains(where: $0.matches) }
            || label.wordsOfNames.contains { Self.has($0, in: wordsOfPayer) }
    }

    func hasReference(of label: MoneyLabel) -> Bool {
        guard let first = label.reference.first else { return false }
        // Banks pad a cheque's number with zeros.
        if label.reference.count == 1, let number = UInt64(first), number >= 100 {
            return words.contains { UInt64($0) == number }
        }
        return Self.has(label.reference, in: words) || words.contains(label.reference.joined())
    }

    /// Returns how strongly the line's text points to an entry. `label` must be that of the entry's item.
    func evidence(for entry: BankEntry, _ label: MoneyLabel) -> LineOption.Evidence {
        let item = entry.item
        let isNamed = hasName(of: label)
        let hasCode = item.codes.contains(where: codes.contains)
        if item.method?.account == .hand, entry.movement == .received {
            // A line with the payer's name or invoice is more likely a transfer that replaces the cheque.
            return hasReference(of: label) && !hasCode ? .reference : isNamed || hasCode ? .hint : .nothing
        }
        // A paddle's number is reused at every event, and a cheque's number indicates a bounce rather than a refund.
        let isUnique = item.id.kind != .promise && !(entry.action == .refund && item.method == .cheque)
        if hasCode && isNamed || isUnique && hasReference(of: label) { return .reference }
        return isNamed ? .name : hasCode ? .hint : .nothing
    }

    static func has(_ run: [String], in words: [String]) -> Bool {
        words.indices.contains { words[$0...].starts(with: run) }
    }
}
