import APIGiving
import APIPageFramework
import APISiteServices

/// How a file is read, for the partials `import-questions` and `import-columns`.
struct ImportLayoutView: Sendable {
    /// A field that the import can read, with the index of the file's column that is assigned to it.
    typealias Use = (name: String, label: String, index: Int?)

    struct Question: Sendable {
        let field: String
        let text: String
        let choices: [SelectOption]
    }

    struct Column: Sendable {
        let field: FormField
        let label: String
        let options: [SelectOption]
    }

    let columnQuestion: String?
    let questions: [Question]
    let columns: [Column]
    let dateOrders: [SelectOption]
    let decimalMarks: [SelectOption]
    let encodings: [SelectOption]

    init(_ upload: GiftImport, choosing uses: [Use], _ form: Form) {
        columnQuestion = upload.columnQuestion
        columns = uses.map { Self.column($0, of: upload, form) }
        questions = upload.preview.questions.filter { $0.topic != .columns && $0.topic != .values }.map { question in
            let start = question.topic == .encoding ? question.choices.first?.answer : nil
            let choices = question.choices.map { Self.option($0, chosen: form.text(question.topic.name) ?? start) }
            return Question(field: question.topic.name, text: question.text, choices: choices)
        }
        // A notation can be changed once it has been answered or derived.
        let order = upload.layout?.dateOrder
        let mark = upload.layout?.decimalMark
        dateOrders = (order == nil ? [] : ImportDate.Order.allCases).map {
            SelectOption(
                value: $0.name,
                text: CountText.capital($0.name.replacing("-", with: ", ")),
                isChosen: $0.name == Self.shown("dateOrder", stored: order?.name, form)
            )
        }
        decimalMarks = (mark == nil ? [] : ImportLayout.DecimalMark.allCases).map {
            SelectOption(
                value: $0.name,
                text: $0 == .point ? "1,250.00" : "1.250,00",
                isChosen: $0.name == Self.shown("decimalMark", stored: mark?.name, form)
            )
        }
        let encoding = upload.layout?.encoding
        encodings = (encoding == nil ? [] : LegacyEncoding.allCases).map {
            SelectOption(
                value: $0.name,
                text: $0.title,
                isChosen: $0.name == Self.shown("encoding", stored: encoding?.name, form)
            )
        }
    }

    /// Returns the form's value if the form is merged or has errors, and otherwise the stored one.
    private static func shown(_ name: String, stored: String?, _ form: Form) -> String? {
        form.isTicked("baseline") || !form.faults.isEmpty ? form.text(name) : stored
    }

    private static func option(_ choice: ImportPreview.Choice, chosen: String?) -> SelectOption {
        let encoding = LegacyEncoding.allCases.first { $0.name == choice.answer }
        let text =
            encoding?.label(beside: choice.meaning) ?? CalendarDate(choice.meaning).map(DonorsText.day)
            ?? CountText.capital(choice.meaning)
        return SelectOption(value: choice.answer, text: text, isChosen: choice.answer == chosen)
    }

    private static func column(_ use: Use, of upload: GiftImport, _ form: Form) -> Column {
        let chosen = shown(use.name, stored: use.index?.description, form)
        let cells = upload.preview.firstRow
        let options = (upload.layout?.headers ?? []).enumerated().map { index, header in
            let example = cells.indices.contains(index) && !cells[index].isEmpty ? ": \(cells[index])" : ""
            let text = (header.isEmpty ? "Column \(index + 1)" : header) + example
            return SelectOption(value: "\(index)", text: text, isChosen: chosen == "\(index)")
        }
        return Column(field: form.field(use.name), label: use.label, options: options)
    }
}

extension GiftImport {
    var columnQuestion: String? {
        preview.questions.first { $0.topic == .columns }?.text
            ?? (preview.forecast?.open[.columns] == nil ? nil : preview.forecast?.text(of: .columns))
    }
}

extension ImportColumn {
    var label: String {
        switch self {
        case .name: "Full name"
        case .firstName: "First name"
        case .lastName: "Last name"
        case .email: "Email address"
        case .address: "Postal address, or street"
        case .allowsContact: "Agreed to be contacted"
        case .transactionId: "Transaction ID"
        case .relatedTransactionId: "ID of the refunded transaction"
        case .chequeNumber: "Cheque number"
        case .refunded: "Refunded amount"
        case .refundDate: "Date of the refund"
        case .disputed: "Disputed amount"
        case .giftPart: "Gift added to a purchase"
        case .debit: "Outgoing amount"
        case .timeZone: "Time zone"
        case .donorType: "Person or company"
        case .houseNumber: "House number"
        case .addressLine2: "Second address line"
        case .postalCode: "Postal code"
        case .fund: "Fund or campaign"
        case .valueReceived: "Value received"
        case .benefit: "What the donor received"
        case .noTaxReceipt: "No tax receipt"
        default: CountText.capital(name)
        }
    }
}
