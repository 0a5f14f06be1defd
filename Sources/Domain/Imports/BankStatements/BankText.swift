package import DomainCore
import DomainDonors

/// The bank's description of a line. A booked line has none if it was booked by the API or below level 8, or if it
/// concerns a sale of tickets, a deposit or a payment to a helper. Such a text may name somebody whose erasure would
/// not find it.
package struct BankText: Record, Hashable, CustomStringConvertible {
    static let erased = BankText(substitute: "Text removed with a deleted donor", reference: nil)

    let payer: String?
    let purpose: String?
    let reference: String?
    /// Whether the text is a placeholder. Uploading an open line's file again restores the description.
    private(set) var isSubstitute = false
    package var unknownFields = UnknownFields()

    package var description: String { [payer, purpose ?? reference].compactMap(\.self).joined(separator: " · ") }

    init(_ payment: ImportedPayment) {
        payer = payment.entry.donor?.name
        reference = payment.entry.reference
        purpose = payment.description
    }

    init(describing item: MoneyItem?) {
        let name = item?.names.first.map { ": " + $0 } ?? ""
        self.init(substitute: "Decision taken back" + name, reference: item?.reference)
    }

    private init(substitute: String, reference: String?) {
        payer = nil
        purpose = substitute
        self.reference = reference
        isSubstitute = true
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        payer = try reader.text(ifPresent: 1)
        purpose = try reader.text(ifPresent: 2)
        reference = try reader.text(ifPresent: 3)
        isSubstitute = try reader.flag(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, payer)
        writer.text(2, purpose)
        writer.text(3, reference)
        writer.flag(4, isSubstitute)
    }
}

extension LineDecision {
    var facts: LineFacts {
        let entry = OfflineGiftEntry(
            amount: abs(money.amount),
            date: date,
            method: .transfer,
            donor: text?.payer.map { ContactDetails(name: $0) },
            reference: text?.reference
        )
        return LineFacts(entry: entry, description: text?.purpose)
    }
}
