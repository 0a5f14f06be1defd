import DomainAccounts
package import DomainCore
import KVStore

extension Table {
    static let receiptRegister = Table.extended(170)
    static let latestReceipts = Table.extended(171)
    static let receiptSeries = Table.extended(172)
    static let receiptSettings = Table.extended(173)
    static let privateReceipts = Table.extended(174)
    static let receiptSignatures = Table.extended(219)
}

enum ReceiptKeys {
    static func register(of organization: OrganizationID) -> DomainKey {
        Table.receiptRegister.rows(ownedBy: organization)
    }

    static func receipt(_ number: ReceiptNumber, of organization: OrganizationID) -> DomainKey {
        register(of: organization).appending(byte: UInt8(clamping: number.parts.revision))
            .appendingNewestFirst(number.parts.value)
    }

    static func latest(ofGift gift: UInt64, of organization: OrganizationID) -> DomainKey {
        Table.latestReceipts.rows(ownedBy: organization).appending(byte: 0).appending(gift)
    }

    /// The prefix of a donor's keys in ``Receipt/latest``. Append a year to get the key of one statement.
    static func statements(ofDonor donor: UInt64, of organization: OrganizationID) -> DomainKey {
        statements(of: organization).appending(donor)
    }

    static func statements(of organization: OrganizationID) -> DomainKey {
        Table.latestReceipts.rows(ownedBy: organization).appending(byte: 1)
    }

    static func series(of organization: OrganizationID) -> DomainKey { Table.receiptSeries.rows(ownedBy: organization) }

    static func settings(of organization: OrganizationID) -> DomainKey {
        Table.receiptSettings.rows(ownedBy: organization)
    }
}

extension Receipt: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .receiptRegister,
            "receipt-register",
            key: "organization │ series or old number │ highest number first",
            value: .record(Self.self),
            personalData: .retained("an organization must keep the documents that it has issued")
        ),
        indexes: [latest],
        key: { ReceiptKeys.receipt($0.issuedNumber, of: $0.organization) }
    )

    /// The index of the documents that have no replacement. A gift has one key here, so it is on at most one valid
    /// receipt.
    static let latest = TableIndex<Receipt>(
        .latestReceipts,
        "latest-receipts",
        key: "organization │ 0 and gift, or 1, donor and year",
        value: .record(ReceiptReference.self),
        entries: { receipt in
            guard receipt.replacedBy == nil else { return [] }
            return receipt.latestKeys.map { IndexEntry($0, ReceiptReference(receipt.issuedNumber)) }
        },
        record: { row in
            try ReceiptKeys.receipt(row.record(ReceiptReference.self).number, of: OrganizationID(row.number(at: 0)))
        }
    )

    var latestKeys: [DomainKey] {
        guard let period else { return lines.map { ReceiptKeys.latest(ofGift: $0.gift, of: organization) } }
        return [ReceiptKeys.statements(ofDonor: subject, of: organization).appending(UInt64(period.year))]
    }
}

/// The value of an index entry that points to a document of the register.
struct ReceiptReference: Record {
    let number: ReceiptNumber
    var unknownFields = UnknownFields()

    init(_ number: ReceiptNumber) { self.number = number }

    init(from reader: inout RecordReader) throws(RecordError) {
        guard let found = try reader.receiptNumbers(1).first else { throw RecordError("field 1 is missing") }
        number = found
    }

    func write(to writer: inout RecordWriter) { writer.text(1, number.description) }
}

/// An organization's last serial number. Every change of the register reads and rewrites this record, which serializes
/// the changes.
struct ReceiptSeries: Record, Hashable {
    static let table = TableDeclaration(
        .receiptSeries,
        "receipt-series",
        key: "organization",
        value: .record(Self.self),
        personalData: .none
    )

    var lastNumber: UInt64 = 0
    /// Increases with each write to the register, so that a ``RegisterUpdate`` can tell whether its snapshot is
    /// current.
    var changeCount: UInt64 = 0
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        lastNumber = try reader.number(1)
        changeCount = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, lastNumber)
        writer.number(2, changeCount)
    }
}

extension ReceiptSettings {
    static let table = TableDeclaration(
        .receiptSettings,
        "receipt-settings",
        key: "organization",
        value: .record(Self.self),
        personalData: .retained("an organization's own details; a personal organization has none")
    )
}

extension RecordView {
    package func receipt(_ number: ReceiptNumber, of organization: OrganizationID) async throws -> Receipt? {
        try await record(at: ReceiptKeys.receipt(number, of: organization))?.record
    }

    /// - Parameter key: A key of ``Receipt/latest``.
    func latestReceipt(at key: DomainKey, of organization: OrganizationID) async throws -> Receipt? {
        guard let number = try await record(ReceiptReference.self, at: key)?.record.number else { return nil }
        return try await receipt(number, of: organization)
    }

}

extension Transaction {
    /// Returns an organization's series, moved past the numbers that a ``DataGap`` may have used.
    func receiptSeries(of organization: OrganizationID) async throws -> ReceiptSeries {
        let stored = try await record(ReceiptSeries.self, at: ReceiptKeys.series(of: organization))
        var series = stored?.record ?? ReceiptSeries()
        var changed = stored?.version.instant
        if changed == nil { changed = try await creationTime(of: organization) }
        guard let changed else { return series }
        series.lastNumber = try await NumberSeries.resume(after: series.lastNumber, storedAt: changed, in: self)
        return series
    }
}
