import DomainCore
import DomainDonors

/// What one row has changed in the records of earlier imports, or what one batch has changed in known donors. An undo
/// reverses these changes, last first.
///
/// A gift that the import adds needs no change record, because the gift names its import. An import that was stored
/// below level 5 has no such records, so its changes outlast its undo.
struct ImportChange: Record, Hashable {
    /// A change to an ``ImportedRow``. The count is stored as a difference, because later imports also change it.
    struct Row: Record, Hashable {
        let digest: DonorDigest
        /// The change of ``ImportedRow/booked``, which may be negative.
        let added: Int64
        let oldSource: ImportedRow.Source?
        /// The gift of the new source.
        let holder: OfflineGiftID?
        var unknownFields = UnknownFields()

        init(_ digest: DonorDigest, from old: ImportedRow, to new: ImportedRow) {
            self.digest = digest
            added = Int64(new.booked - old.booked)
            oldSource = old.source
            holder = new.source?.gift
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            digest = DonorDigest(bytes: try reader.bytes(1))
            added = try reader.signed(2)
            oldSource = try reader.record(ifPresent: 3)
            holder = try reader.id(ifPresent: 4)
        }

        func write(to writer: inout RecordWriter) {
            writer.bytes(1, digest.bytes)
            writer.signed(2, added)
            writer.record(3, oldSource)
            writer.id(4, holder)
        }
    }

    /// The row's line or, for a change of donors, the line after the batch.
    let line: Int
    /// The earlier gift that the row has changed. Nil if only rows or donors have changed.
    var gift: OfflineGiftID?
    var oldRow: DonorDigest?
    var addedRefunds: [OfflineRefund] = []
    /// Whether this change voided the gift.
    var isVoided = false
    var replacement: OfflineGiftID?
    /// The refunded amount of the replacement, or else of the gift, after the change.
    var refunded: Int64 = 0
    var rows: [Row] = []
    /// The changed donors. Their earlier details are kept in their own records, so that deleting a donor removes them.
    var donors: [DonorID] = []
    /// The gift's earlier amount, if it was corrected in place.
    var oldAmount: Int64?
    var unknownFields = UnknownFields()

    init(line: Int) { self.line = line }

    func key(in upload: GiftImport) -> DomainKey {
        ImportKeys.changes(of: upload).appendingNewestFirst(UInt64(2 * line + (donors.isEmpty ? 1 : 0)))
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        line = try reader.tally(1)
        gift = try reader.id(ifPresent: 2)
        oldRow = try reader.bytes(ifPresent: 3).map { DonorDigest(bytes: $0) }
        addedRefunds = try reader.records(4)
        isVoided = try reader.flag(5)
        replacement = try reader.id(ifPresent: 6)
        refunded = try reader.signed(7)
        rows = try reader.records(8)
        donors = try reader.numbers(9).map { DonorID($0) }
        oldAmount = try reader.signed(ifPresent: 10)
    }

    func write(to writer: inout RecordWriter) {
        writer.tally(1, line)
        writer.id(2, gift)
        writer.bytes(3, oldRow?.bytes)
        writer.records(4, addedRefunds)
        writer.flag(5, isVoided)
        writer.id(6, replacement)
        writer.signed(7, refunded)
        writer.records(8, rows)
        writer.numbers(9, donors.map(\.rawValue))
        writer.signed(10, oldAmount)
    }
}

extension OfflineGift {
    mutating func setAmount(_ amount: Int64) {
        var corrected = payment
        corrected.money = Money(amount, money.currency)
        setPayment(corrected, at: recordedAt)
    }
}
