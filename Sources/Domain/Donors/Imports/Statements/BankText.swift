package import DomainCore

/// What the bank says about a line. It is stored only while the line is open or left out, because deleting a donor
/// would not reach it.
package struct BankText: Record, Hashable, CustomStringConvertible {
    let payer: String?
    let purpose: String?
    let reference: String?
    /// Whether it only describes the money of a decision that was taken back. The file replaces it if it comes again.
    private(set) var isSubstitute = false
    package var unknownFields = UnknownFields()

    package var description: String { [payer, purpose ?? reference].compactMap(\.self).joined(separator: " · ") }

    init(_ payment: ImportedPayment) {
        (payer, reference) = (payment.entry.donor?.name, payment.entry.reference)
        purpose = payment.description
    }

    init(describing item: MoneyItem?) {
        (payer, reference, isSubstitute) = (nil, item?.reference, true)
        purpose = "Decision taken back" + (item?.names.first.map { ": " + $0 } ?? "")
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
