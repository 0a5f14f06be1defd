import APIGiving
import APIPageFramework
import APISiteServices

/// The tick boxes and rows of an import's preview, with which staff choose what is imported.
extension GiftImportView {
    struct Tick: Sendable {
        let id: String
        let label: String
        let detail: String
        let isTicked: Bool
        let needsAnswer: Bool
    }

    struct ValueGroup: Sendable {
        let legend: String
        let ticks: [Tick]
    }

    struct Line: Sendable {
        let line: String
        let who: String
        let detail: String
        let reason: String?
        let standing: String?
        let question: String
        let answers: [SelectOption]
        let isAnswered: Bool
        let canTick: Bool
        let isTicked: Bool

        init(_ row: ImportLine, of upload: GiftImport) {
            let money = { MoneyText.short(Money($0, upload.currency)) }
            let rules = upload.layout?.rules
            line = "\(row.line)"
            who = row.donor?.name ?? (row.amount == nil ? "Not read" : "No name")
            detail = [
                row.amount.map { ($0 < 0 ? "−" : "") + money(abs($0)) },
                row.refunded > 0 ? money(row.refunded) + " refunded" : nil,
                row.date.map(DonorsText.day), row.reference, row.donor?.email,
                row.donor?.address?.replacing("\n", with: ", "),
            ].compactMap(\.self).joined(separator: " · ")
            reason = row.outcome == .undecided ? "It depends on your answer." : row.reason
            standing = row.standingText
            answers = row.answerOptions
            isAnswered = row.answer != nil
            question =
                switch row.doubt {
                case .refund:
                    row.match.map { "You have recorded such a refund or bounce for: \($0.summary)" }
                        ?? "This money went to a donor who has a gift in this file."
                case .payment:
                    row.dueAmount > 0
                        ? "This may be money that you expect."
                        : "It quotes \(row.due?.reference ?? "an invoice"), for which nothing is due."
                case .secondPayment: "An earlier file had the same line, with another balance."
                case .giftAid: "Record HMRC's payment of a claim on the claim's page, not as a gift."
                default: standing ?? ""
                }
            isTicked = rules?.excludedLines.contains(row.line) != true
            canTick = rules != nil && (row.hasEffect || !isTicked)
        }
    }

    static func valueGroups(of upload: GiftImport) -> [ValueGroup] {
        var groups = [ValueGroup]()
        var rest = upload.preview.values[...]
        while let first = rest.first {
            let values = rest.prefix { $0.column == first.column }
            rest = rest.dropFirst(values.count)
            let legend = first.column.flatMap { upload.layout?.title(ofColumn: $0) } ?? "Other rows"
            groups.append(ValueGroup(legend: legend, ticks: values.map { tick($0, upload.currency) }))
        }
        return groups
    }

    private static func tick(_ value: ImportValue, _ currency: Currency) -> Tick {
        let sum = (value.sum < 0 ? "−" : "") + MoneyText.short(Money(abs(value.sum), currency))
        return Tick(
            id: value.id,
            label: value.label,
            detail: "\(DonorsText.count(value.count, "row")), \(sum)" + (value.isRefund ? "; deducted if ticked" : ""),
            isTicked: value.isIncluded == true,
            needsAnswer: value.needsAnswer
        )
    }
}
