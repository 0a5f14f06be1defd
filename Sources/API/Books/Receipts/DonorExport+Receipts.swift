import APIGiving
import APISiteServices
import APISpreadsheets

extension DonorExport {
    private static let receiptFields = ReceiptSettings.Field.allCases.filter { !$0.isForInvoices }

    /// One row for each receipt, with what a mail merge needs to fill in a prescribed form.
    init(receipts: @escaping @Sendable ([UInt8]?) async throws -> Page<Receipt>) {
        let header = [
            "Number", "Status", "Certify", "Replaces", "Replaced by", "Issued on", "Name", "Postal address", "Date",
            "Cause", "Method", "Paid", "Returned", "Value received", "Eligible amount", "Currency",
            "Amount in German words", "Waiver of expenses", "Country", "Organization", "Organization address",
            "Charity or tax number",
        ]
        self.init(name: "receipts", header: header + Self.receiptFields.map(\.label)) {
            try await receipts($0).map(Self.cells)
        }
    }

    private static func cells(of receipt: Receipt) -> [String?] {
        let issuer = receipt.issuer
        let first = receipt.lines[0]
        let eligible = receipt.sum(\.eligible)
        // A tax receipt has certified its gift already, and a small gift needs no form.
        let needsForm = receipt.isValid && receipt.isCertifiable && receipt.printedForm == nil && eligible.amount > 0
        var cells: [String?] = [cell(receipt.issuedNumber), receipt.status, needsForm ? "yes" : "no"]
        cells += [receipt.replaces.first.map(cell), receipt.replacedBy.map(cell)]
        cells.append(receipt.issuedAt.map { NamedTimeZone(storedOrUTC: issuer.timeZone).date(at: $0).description })
        cells += [receipt.recipient.name, receipt.recipient.address, first.date.description]
        cells += [receipt.lines.map(\.cause).joined(separator: ", "), first.method]
        let amounts = [receipt.sum(\.money.amount), receipt.sum(\.returned), receipt.sum(\.valueReceived), eligible]
        cells += amounts.map { $0.decimal }
        cells += [eligible.currency.code, GermanNumerals.words(eligible), "no", receipt.settings?.country?.name]
        cells += [issuer.name, issuer.address, issuer.registrationNumber]
        return cells + receiptFields.map { receipt.settings?.values[$0] }
    }

    /// Prefixes a number that is not serial with `#`, because a spreadsheet would round a bare number of 19 digits.
    private static func cell(_ number: ReceiptNumber) -> String {
        if case .serial = number { "\(number)" } else { "#\(number)" }
    }
}
