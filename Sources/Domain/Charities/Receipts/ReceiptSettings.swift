package import DomainAccounts
import DomainCalendar
package import DomainCore
package import KVStore

/// An organization's country profile, and its own texts for receipts. A receipt stores a copy of the settings that it
/// was issued under, so a change does not alter issued receipts.
package struct ReceiptSettings: Record, Hashable {
    /// The raw values are field numbers.
    package enum Field: Int, Hashable, Sendable, CaseIterable {
        case signatory = 2
        case placeOfIssue = 3
        case purpose = 4
        case category = 5
        case taxOffice = 6
        case exemptionNotice = 7
        case legalText = 8
        /// Shown on invoices and in requests to pay.
        case bankDetails = 9
        /// A date such as `2024-05-03`.
        case exemptionDate = 10
        /// Printed on invoices.
        case invoiceNote = 12

        package var name: String { "\(self)" }

        /// Whether the field is only for invoices. Receipts neither store nor print such a field.
        package var isForInvoices: Bool { self == .bankDetails || self == .invoiceNote }

        package var isLong: Bool { self == .legalText || isForInvoices }

        package var maxCharacters: Int { isLong ? 1_000 : 200 }

        package var label: String { texts.label }

        package var hint: String { texts.hint }

        private var texts: (label: String, hint: String) {
            switch self {
            case .signatory: ("Signatory", "The name and office of the person who signs.")
            case .placeOfIssue: ("Place of issue", "A town or city.")
            case .purpose: ("Purpose", "The organization's charitable object.")
            case .category: ("Category", "The kind of organization under tax law.")
            case .taxOffice: ("Tax office", "The office that granted the exemption.")
            case .exemptionNotice: ("Exemption notice", "Its kind, and the period that it covers.")
            case .exemptionDate:
                (
                    "Date of the exemption notice",
                    "In Germany, gifts up to €300 then need no official form."
                )
            case .legalText: ("Legal text", "Printed below the amounts.")
            case .bankDetails: ("Bank details", "Shown on invoices and in requests to pay, for transfers and cheques.")
            case .invoiceNote:
                (
                    "Invoice note",
                    "Printed on invoices. In Germany and France, say why you charge no VAT. In France, add your "
                        + "terms for early and late payment; Gala adds the €40 recovery fee for companies."
                )
            }
        }
    }

    /// The kinds of German exemption notice. The raw values are persisted.
    package enum ExemptionKind: UInt64, Hashable, Sendable, CaseIterable {
        /// A Freistellungsbescheid, or the annex to a corporation tax assessment.
        case assessment = 1
        /// A finding under § 60a AO, which concerns only the statutes.
        case statutes = 2

        package var name: String { "\(self)" }
    }

    /// The ``CountryProfile/name``.
    private var code: String?
    package var values: [Field: String] = [:]
    package var exemptionKind: ExemptionKind?
    /// The version of a ``ReceiptSignature``.
    package internal(set) var signature: UInt64?
    package var unknownFields = UnknownFields()

    package init(country: CountryProfile? = nil) { code = country?.name }

    package var country: CountryProfile? { CountryProfile.allCases.first { $0.name == code } }

    /// Whether donors get only an acknowledgement, because the country's tax receipts must be signed.
    package var lacksSignature: Bool { signature == nil && country?.needsSignature == true }

    /// Whether invoices lack a note that the country requires.
    package var lacksInvoiceNote: Bool { values[.invoiceNote] == nil && country?.needsInvoiceNote == true }

    package var exemptionDate: CalendarDate? { values[.exemptionDate].flatMap { CalendarDate($0) } }

    /// Returns whether the exemption notice is too old. German law (§ 63 (5) AO) allows gifts to be certified for five
    /// years under an assessment, and for three under a finding about the statutes. If the kind is unknown, only three
    /// years are certain.
    func isExemptionExpired(on day: CalendarDate) -> Bool {
        let lastDay = exemptionDate?.adding(exemptionKind == .assessment ? 5 : 3, .year)
        return country?.requiredFields.contains(.exemptionNotice) == true && day > lastDay ?? day
    }

    /// Returns a warning for staff if a required signature is missing, or the exemption notice has expired.
    package func warning(for organization: OrganizationIdentity, at now: Instant) -> String? {
        if lacksSignature {
            return "Donors get an acknowledgement and no tax receipt until an owner uploads a signature."
        }
        guard isExemptionExpired(on: organization.day(at: now)) else { return nil }
        let age = exemptionKind == .assessment ? "five" : "three"
        let remedy = exemptionKind == nil ? "chooses its kind, or enters a newer one" : "enters a newer one"
        return "Your exemption notice is more than \(age) years old. No gift is certified until an owner \(remedy)."
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        code = try reader.text(ifPresent: 1)
        for field in Field.allCases where field != .invoiceNote {
            values[field] = try reader.text(ifPresent: field.rawValue)
        }
        signature = try reader.number(ifPresent: 11)
        values[.invoiceNote] = try reader.text(ifPresent: 12)
        exemptionKind = try reader.choice(ifPresent: 13)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, code)
        for field in Field.allCases where field != .invoiceNote { writer.text(field.rawValue, values[field]) }
        writer.number(11, signature)
        writer.text(12, values[.invoiceNote])
        writer.choice(13, exemptionKind)
    }
}

extension RecordView {
    package func receiptSettings(of organization: OrganizationID) async throws(TransactionError) -> ReceiptSettings? {
        try await record(at: ReceiptKeys.settings(of: organization))?.record
    }
}
