package import DomainCore
package import KVStore

extension Table {
    fileprivate static let documentCorrections = Table.extended(270)
}

/// The printed number of a receipt, a statement or an invoice.
package enum DocumentNumber: Hashable, Sendable, LosslessStringConvertible {
    case receipt(ReceiptNumber)
    case invoice(UInt64)

    package init?(_ text: String) {
        guard let number = SaleInvoice.number(named: text).map(Self.invoice) ?? ReceiptNumber(text).map(Self.receipt)
        else { return nil }
        self = number
    }

    package var description: String {
        switch self {
        case .receipt(let number): number.description
        case .invoice(let number): SaleInvoice.name(number)
        }
    }

    func key(in organization: OrganizationID) -> DomainKey {
        switch self {
        case .receipt(let number): ReceiptKeys.receipt(number, of: organization)
        case .invoice(let number): SaleInvoice.key(number, of: organization)
        }
    }
}

/// A task for staff: a document is wrong, and its holder has not been notified yet. The record exists only in the
/// states `outdated` and `toPost`.
///
///     a change ──────────────▶ cancelled ──▶ emailed
///     an upgrade ─▶ outdated ──────┘  └────▶ toPost ──▶ posted
///
/// Staff decide whether to correct the documents that an upgrade finds outdated, because they may have settled them by
/// hand.
package struct PendingCorrection: Record, Hashable {
    /// The raw values are persisted.
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// An earlier release left the document wrong. Nothing is cancelled or emailed until staff ask for it.
        case outdated = 1
        /// The document is cancelled, and its holder cannot be emailed.
        case toPost = 2

        package var name: String { self == .toPost ? "to-post" : "outdated" }
    }

    static let table = TableDeclaration(
        .documentCorrections,
        "document-corrections",
        key: "organization │ printed number",
        value: .record(Self.self),
        personalData: .none,
        references: { try $0.record(Self.self).number.key(in: OrganizationID($0.number(at: 0))) }
    )

    let number: DocumentNumber
    let status: Status
    package var unknownFields = UnknownFields()

    static func keys(of organization: OrganizationID) -> DomainKey {
        Table.documentCorrections.rows(ownedBy: organization)
    }

    static func key(_ number: DocumentNumber, of organization: OrganizationID) -> DomainKey {
        keys(of: organization).appending(number.description)
    }
}

extension PendingCorrection {
    package init(from reader: inout RecordReader) throws(RecordError) {
        guard let found = DocumentNumber(try reader.text(1)) else { throw RecordError("field 1 is not a number") }
        number = found
        status = try reader.choice(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, number.description)
        writer.choice(2, status)
    }
}

extension Transaction {
    /// Stores a ``PendingCorrection``.
    func list(_ number: DocumentNumber, of organization: OrganizationID, as status: PendingCorrection.Status) {
        put(PendingCorrection(number: number, status: status), at: PendingCorrection.key(number, of: organization))
    }
}

extension Snapshot {
    package func hasPendingCorrections(_ organization: OrganizationID) async throws -> Bool {
        let prefix = PendingCorrection.keys(of: organization)
        return try await !ListCursor(pageSize: 1) { try await self.entries(under: prefix, $0) }.isEmpty()
    }
}
