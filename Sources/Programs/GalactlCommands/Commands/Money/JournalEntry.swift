/// A posted transfer in the export of a period.
struct JournalEntry: Codable {
    let transfer: LedgerExport.Transfer
    let postedAt: String
    let date: String
    var eventName: String?
    var gatewayId: String?
    var bankReference: String?

    private static let header = "id,date,time,kind,debit,credit,amount,currency,event,gateway id,bank reference\n"

    static func text(of entries: [JournalEntry], _ format: LedgerExport.Format) -> String {
        let sorted = entries.sorted { ($0.postedAt, $0.transfer.id) < ($1.postedAt, $1.transfer.id) }
        return format == .csv
            ? header + sorted.map(\.row).joined() : "decimal-mark .\n" + sorted.map(\.journal).joined()
    }

    private var kind: String { transfer.label ?? transfer.kind }

    private var row: String {
        let plain = [
            transfer.id, date, postedAt, kind, transfer.debit, transfer.credit, transfer.value, transfer.currency,
        ]
        return (plain + [eventName, gatewayId, bankReference].map { $0.map(Self.cell) ?? "" }).joined(separator: ",")
            + "\n"
    }

    private var journal: String {
        let tags = [("id", transfer.id), ("gateway", gatewayId), ("reference", bankReference)]
            .compactMap { name, value in value.map { "\(name):\(Self.words($0))" } }
        return """

            \(date) * \(kind)  ; \(tags.joined(separator: ", "))
                \(account(transfer.debit))  \(transfer.value) \(transfer.currency)
                \(account(transfer.credit))  -\(transfer.value) \(transfer.currency)

            """
    }

    /// The name is a subaccount of the event's id, so that namesakes stay apart and a renamed event adds up.
    private func account(_ name: String) -> String {
        let event = name.contains(":") ? Self.words(eventName ?? "") : ""
        return LedgerExport.account(name) + (event.isEmpty ? "" : ":" + event)
    }

    /// Quotes a text, and keeps a spreadsheet from running it as a formula.
    private static func cell(_ text: String) -> String {
        let isFormula =
            text.unicodeScalars.first { !$0.properties.isWhitespace }.map("=+-@".unicodeScalars.contains) == true
        return "\"" + (isFormula ? "'" : "") + text.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined()
            + "\""
    }

    /// Removes what would end a tag or an account's name.
    private static func words(_ text: String) -> String {
        text.unicodeScalars.split { ",:;".unicodeScalars.contains($0) || $0.properties.isWhitespace }
            .map { String($0) }.joined(separator: " ")
    }
}
