import DomainCore
import DomainNotifications
import KVStore

/// The latest receipt of an anonymous donation. It is stored under the user who gave, and appears in no register. It is
/// issued or replaced only when it is downloaded or emailed, and a replacement overwrites it.
struct PrivateReceipt: Record {
    static let table = TableDeclaration(
        .privateReceipts,
        "private-receipts",
        key: "user │ donation │ organization",
        value: .record(Self.self),
        personalData: .deleted
    )

    let receipt: Receipt
    var unknownFields = UnknownFields()

    private init(_ receipt: Receipt) { self.receipt = receipt }

    init(from reader: inout RecordReader) throws(RecordError) { receipt = try reader.record(1) }

    func write(to writer: inout RecordWriter) { writer.record(1, receipt) }

    /// Returns the stored receipt, after issuing or replacing it if necessary. `readAt` is the timestamp of the draft's
    /// snapshot: a draft never replaces a receipt from a later snapshot.
    static func issue(
        _ draft: Receipt,
        to donor: UserID,
        readAt: Timestamp,
        in txn: Transaction
    ) async throws -> Receipt {
        let key = Table.privateReceipts.rows(of: donor).appending(draft.subject).appending(draft.organization)
        let last = try await txn.record(Self.self, at: key)?.record.receipt
        if let last, last.agrees(with: draft) || last.readAt > readAt.rawValue { return last }
        var receipt = last?.corrected(by: draft) ?? draft
        receipt.number = .id(draft.subject, revision: (last?.issuedNumber.parts.revision ?? 0) + 1)
        receipt.replaces = last.map { [$0.issuedNumber] } ?? []
        receipt.issuedAt = try await txn.now()
        receipt.readAt = readAt.rawValue
        txn.put(Self(receipt), at: key)
        return receipt
    }
}
