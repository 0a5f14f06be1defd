import TestAssertions
import Testing

@testable import PDF

@Suite struct InvoiceDocumentTests {
    private static func invoice(in language: DocumentLanguage) -> InvoiceDocument {
        var amounts = InvoiceDocument.Amounts(total: Amount(16_595, decimals: 3, currency: "KWD"))
        amounts.baseFee = 10_000
        amounts.time = 5_000
        amounts.discount = 1_500
        amounts.tax = 1_095
        amounts.tip = 2_000
        var invoice = InvoiceDocument(amounts, on: .init(name: "Helping Hands", site: ""), in: language)
        invoice.number = "2027-000012"
        invoice.seller = "Helping Hands"
        invoice.buyer = "<b>Rita</b> & Co"
        invoice.minutes = 10
        invoice.taxBasisPoints = 805
        invoice.source = .card
        return invoice
    }

    @Test func anInvoiceListsItsPartsAndUsersTextAsText() throws {
        try Reader.read(Self.invoice(in: .english).document(.a4).print().bytes) { reader in
            let text = try reader.text()
            for words in [
                "Invoice 2027-000012", "<b>Rita</b> & Co", "−1.500", "13.500", "Tax, 8.05", "16.595", "Paid by card.",
            ] {
                expectContains(text, words, "\(words) in \(text)")
            }
        }
    }

    @Test(arguments: DocumentLanguage.allCases)
    func aCreditNoteHasTheOppositeSigns(language: DocumentLanguage) {
        var note = Self.invoice(in: language)
        note.corrects = "2027-000011"
        expectEqual(note.lines.map(\.amount.minorUnits), [-10_000, -5_000, 1_500, -13_500, -1_095, -2_000, -16_595])
        expectComparison(note.title, !=, Self.invoice(in: language).title)
        expect(note.facts.contains { $0.value == "2027-000011" })
    }
}
