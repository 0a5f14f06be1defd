import DomainAccounts
import DomainCore
import DomainDonors

/// Counts how often imports have booked a row. The key is a digest of the event and the row's transaction id or, if
/// there is no id, of the event and the row's donor, day, amount and reference. A planned import
/// (``ImportRules/isPlanned``) usually omits the event for a gateway's id.
///
/// A file books its n-th copy of a row only if fewer than n are booked. So two equal gifts in one file are two gifts,
/// while a file that was corrected, extended or saved in another way adds only what is new. An undo that deletes a gift
/// lowers the count, so that its row can be booked again.
///
/// A ``LineDecision`` and its indexes would add several writes to each row of a large file, so a list of gifts keeps
/// only this count. Its digest has no secret key, so that the imports of earlier releases are recognized.
struct ImportedRow: Record, Hashable {
    /// What the last file said about a transaction. The gift cannot serve for this, as staff may have changed its
    /// donor.
    struct Source: Record, Hashable {
        var gift: OfflineGiftID
        var donor: DonorDigest
        var writtenDate: CalendarDate
        /// The refund rows of all files.
        var refunds: [ImportLinks.Refund] = []
        /// The event to which the gift was booked, set only for a gateway's id. Staff may have moved the gift since.
        var event: EventID?
        /// The amount in the file, which staff may have corrected in the gift. Nil if stored below level 6.
        var amount: Int64?
        var unknownFields = UnknownFields()

        init(gift: OfflineGiftID, donor: DonorDigest, writtenDate: CalendarDate) {
            self.gift = gift
            self.donor = donor
            self.writtenDate = writtenDate
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            gift = try reader.id(1)
            donor = DonorDigest(bytes: try reader.bytes(2))
            writtenDate = try reader.day(3)
            refunds = try reader.records(4)
            event = try reader.id(ifPresent: 5)
            amount = try reader.signed(ifPresent: 6)
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, gift)
            writer.bytes(2, donor.bytes)
            writer.text(3, writtenDate.description)
            writer.records(4, refunds)
            writer.id(5, event)
            writer.signed(6, amount)
        }
    }

    /// An import whose file contains the row. That import may have been undone since.
    struct Holder: Hashable {
        let upload: GiftImportID
        let copies: Int
    }

    private static let maxHolders = 24

    /// The number of booked copies. For a row with a transaction id it is a reference count: see ``TransactionSlots``.
    var booked = 0
    /// The last import that met the row in its file, and the number of copies that this import has met.
    private var lastImport: GiftImportID
    private var seen = 0
    /// Only a row with a transaction id has one.
    var source: Source?
    /// The latest gift of a row without a transaction id. A row stored below level 6 lacks this and ``holders``.
    var gift: OfflineGiftID?
    var holders: [Holder] = []
    var unknownFields = UnknownFields()

    init(_ id: GiftImportID) { lastImport = id }

    /// The key under which an import without ``LineDecision`` records that a row matches some recorded money.
    static func aliasKey(of content: DonorDigest, for money: UInt64, _ secrets: any SecretMaker) -> DonorDigest {
        secrets.donorDigest(of: Array("same \(money)".utf8), after: content)
    }

    /// The imports whose files contain the row, oldest first. An undo passes the row's gift to one of them instead of
    /// deleting it.
    var allHolders: [Holder] { source == nil ? holders + [Holder(upload: lastImport, copies: seen)] : holders }

    /// Whether ``holders`` is full, so that it may have lost imports from its middle.
    var mayOmitHolders: Bool { holders.count >= Self.maxHolders }

    /// Records that an import has found the row booked. Call it before ``meet(in:)``, which replaces the last import.
    mutating func hold(by id: GiftImportID) {
        guard allHolders.last?.upload != id else { return }
        holders = source == nil ? allHolders : holders + [Holder(upload: id, copies: 1)]
        if holders.count > Self.maxHolders { holders.remove(at: Self.maxHolders / 2) }
    }

    /// Whether a copy is booked that the import has not met yet.
    func hasCopy(for id: GiftImportID) -> Bool { booked > copies(metBy: id) }

    /// Whether the import has created or met the row.
    func isClaimed(by id: GiftImportID) -> Bool { lastImport == id }

    /// The copies that the import has met.
    func copies(metBy id: GiftImportID) -> Int { lastImport == id ? seen : 0 }

    /// Restores the count that a trial has reached, because a trial stores nothing between its chunks of rows.
    mutating func resume(_ id: GiftImportID, copies: Int) {
        seen = copies
        lastImport = id
    }

    /// Counts one more copy in the import's file, and counts it as booked if no earlier import booked that many.
    mutating func meet(in id: GiftImportID) {
        seen = copies(metBy: id) + 1
        lastImport = id
        booked = max(booked, seen)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        booked = try reader.tally(1)
        lastImport = try reader.id(2)
        seen = try reader.tally(3)
        source = try reader.record(ifPresent: 4)
        gift = try reader.id(ifPresent: 5)
        holders = zip(try reader.numbers(6), try reader.numbers(7)).map {
            Holder(upload: GiftImportID($0), copies: Int(clamping: $1))
        }
    }

    func write(to writer: inout RecordWriter) {
        writer.tally(1, booked)
        writer.id(2, lastImport)
        writer.tally(3, seen)
        writer.record(4, source)
        writer.id(5, gift)
        writer.numbers(6, holders.map(\.upload.rawValue))
        writer.numbers(7, holders.map { UInt64($0.copies) })
    }
}
