/// A document's place in a register: its day of issue, its predecessors and its cancellation.
package struct RegisterMarks: Sendable {
    /// In milliseconds since 1970.
    package var issuedAt: Int64?
    package var cancelledAt: Int64?
    /// The IANA name of the zone that dates both; nil for UTC.
    package var timeZone: String?
    package var replaces: [String] = []
    package var replacedBy: String?

    package init() {}

    /// Returns the notice above a cancelled document.
    package func cancellation(in language: DocumentLanguage) -> String? {
        guard let cancelledAt else { return nil }
        let strings = RegisterStrings(language)
        return "\(strings.cancelled) \(day(cancelledAt, language))."
            + (replacedBy.map { " \(strings.replacedBy) \($0)." } ?? "")
    }

    func banner(in language: DocumentLanguage) -> [Block] {
        guard let text = cancellation(in: language) else { return [] }
        return [.paragraph(DocumentText(own: text), .heading), .space(6), .rule(), .space(18)]
    }

    func facts(in language: DocumentLanguage) -> [(String, String)] {
        let strings = RegisterStrings(language)
        let values = [
            (strings.issued, issuedAt.map { day($0, language) } ?? ""),
            (strings.replaces, replaces.joined(separator: ", ")),
        ]
        return values.filter { !$1.isEmpty }
    }

    private func day(_ time: Int64, _ language: DocumentLanguage) -> String {
        LocalTime(milliseconds: time, zone: timeZone).date(in: language)
    }
}

/// What an organization and its country add to a receipt.
package struct ReceiptTerms: Sendable {
    /// Replaces the usual title and the thanks.
    package var title: String?
    package var facts: [(label: String, value: String)] = []
    package var notes: [String] = []
    package var signatory: String?
    /// It is printed above the signatory's name.
    package var signature: DocumentLogo?
    /// Whether it says that it is no tax receipt.
    package var isDisclaimed = false

    package init() {}

    func texts(in language: DocumentLanguage) -> [String] {
        notes + (isDisclaimed ? [RegisterStrings(language).noTaxReceipt] : [])
    }

    func closing(in language: DocumentLanguage) -> [Block] {
        let blocks = texts(in: language).flatMap {
            [Block.space(6), .paragraph(DocumentText(written: $0, lines: true), TextStyle(9.5), .left)]
        }
        guard let signatory else { return blocks }
        // The last note, the line and the name share a page.
        let above: [Block] = signature.map { [.space(6), $0.block(at: 0), .space(2)] } ?? [.space(30)]
        let signed = Array(blocks.suffix(1)) + above + [.rule(), .space(4)]
        let name = Block.paragraph(DocumentText(written: signatory), .body, .left)
        return Array(blocks.dropLast()) + signed.map(\.keptWithNext) + [name]
    }
}
