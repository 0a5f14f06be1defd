import APIGiving
import APIPageFramework
import APISiteServices

/// A line that equals one of an adjacent statement, with the tick box that makes it another payment. A line that stays
/// unticked counts as the payment that the other statement already has.
struct RepeatedLineView: Sendable {
    static let maxCount = 100

    let line: String
    let text: String
    let separate: FormField

    init(_ row: ImportLine, in currency: Currency, _ form: Form) {
        line = "\(row.line)"
        let amount = row.amount.map { MoneyText.exact(Money($0, currency)) }
        text = [row.date.map { DonorsText.day($0) }, row.donor?.name, row.reference, amount]
            .compactMap(\.self).joined(separator: " · ")
        separate = form.field("separate-\(row.line)")
    }

    /// Returns an answer for each line that the form has shown.
    static func answers(in form: Form) -> [(line: Int, answer: ImportAnswer)] {
        (form.text("repeated") ?? "").split(separator: " ").prefix(maxCount).compactMap { Int($0) }.map {
            ($0, form.isTicked("separate-\($0)") ? .separate : .skip)
        }
    }
}

extension GiftImport {
    var asksAboutRepeatedLines: Bool {
        status == .preview && isReconciled && preview.forecast?.openDoubts.contains(.secondPayment) == true
    }
}
