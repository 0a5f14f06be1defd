import DomainAccounts
package import DomainCore
package import DomainDonors
import KVStore

/// One uploaded file, and the progress of importing it. ``GiftImports`` describes the steps.
///
/// The gifts go to one event (a *cause*), unless staff choose another for a fund or for a statement's line. A row that
/// pays an invoice or a promise goes to the event of that invoice or promise.
///
///     uploading ─▶ preview ─▶ running ─▶ done ─▶ undoing ─▶ undone
///         └───────────┴─▶ deleted after a day
///
/// Staff's requests confirm a `preview` and undo an import that is `done`. ``ImportJob`` ends `running` and `undoing`,
/// although the request that confirms a reconciled statement usually finishes it first. ``ImportExpiry`` deletes an
/// unconfirmed import. A confirmed import skips `running` if its file is a duplicate or has no usable row. This record
/// remains after the file has been deleted.
package struct GiftImport: DatedRecord, Hashable {
    /// The raw values are persisted.
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The file is still arriving, and staff cannot see the import yet.
        case uploading = 1
        case preview, running, done, undoing, undone

        package var name: String { "\(self)" }
    }

    package static let maxRows = 1_000_000
    package static let maxBytes = 256 << 20
    static let partBytes = 512 << 10
    static let previewLifetime = Duration.days(1)

    package let id: GiftImportID
    package let organization: OrganizationID
    package let event: EventID
    package let currency: Currency
    package let createdAt: Instant
    package internal(set) var status = Status.uploading
    /// The size of the stored text, and its digest.
    var size = 0
    var digest = DonorDigest.zero
    /// Nil until the first part of the file has arrived.
    package internal(set) var layout: ImportLayout?
    package internal(set) var preview = ImportPreview()
    /// An earlier import of the same file to the same event, with the same rows ticked. If there is one, this import
    /// books nothing.
    package internal(set) var duplicateOf: GiftImportID?
    /// The next row to book.
    var position = CSVRows.Position()
    /// The number of gifts that this import has booked, apart from ``payments``, and their sum after refunds, in minor
    /// units. Later corrections of the gifts do not change these figures, but deciding or reopening a reconciled line
    /// does. An undo sets them to zero even if it keeps some gifts.
    package internal(set) var booked = 0
    package internal(set) var bookedSum: Int64 = 0
    /// The number of rows that booked nothing because they were already imported, decided or recorded.
    package internal(set) var skipped = 0
    /// The position that the undo has reached in the list of offline gifts.
    var undoCursor: [UInt8]?
    /// The number of gifts of earlier imports that this import has corrected, refunded or voided.
    package internal(set) var updated = 0
    /// The number of gifts that were booked although a gift of an earlier import has their id. The number is only shown
    /// as a warning, so a release that does not know this field misreads nothing.
    package internal(set) var repeated = 0
    /// The number of its ``ImportChange`` records.
    package internal(set) var changeCount = 0
    /// Whether the undo searches the whole organization, because funds and staff can put a gift into any cause. An undo
    /// that began below level 5 searches only the import's cause, and its cursor belongs to that list.
    var undoesInAllCauses = false
    /// The time of the confirmation. Only a planned import stores it.
    var confirmedAt: Instant?
    /// The user in whose name payments are booked or reversed: who confirmed or undid the import, or is deciding one of
    /// its lines. Nil if the import makes no decisions.
    var actor: UserID?
    /// Whether any of its lines has a ``LineDecision``.
    package internal(set) var hasDecisions = false
    /// The number of lines that paid an invoice or a promise, and of lines whose payment was refused or no longer due.
    package internal(set) var payments = 0
    package internal(set) var unpaid = 0
    /// Whether the undo has finished with the gifts, so that only decisions remain.
    var hasUndoneGifts = false
    /// The number of items that the undo has left in the books, and the first ``KeptMoney/maxListed`` of them.
    package internal(set) var keptCount = 0
    package internal(set) var kept: [KeptMoney] = []
    /// The days from the first to the last line of a reconciled statement.
    package internal(set) var days: ClosedRange<CalendarDate>?
    package var unknownFields = UnknownFields()

    var key: DomainKey { ImportKeys.giftImport(id) }
    var linksKey: DomainKey { DomainKey(ImportLinks.number, in: Bucket(of: id)).appending(id) }
    var partCount: Int { (size + Self.partBytes - 1) / Self.partBytes }
    /// Whether the preview compares the rows with the books. See ``ImportPlan``.
    package var isPlanned: Bool { layout?.rules?.isPlanned == true }
    package var keepsDecisions: Bool { layout?.rules?.keepsDecisions == true }
    /// Whether confirming only stores the lines, which staff then decide one by one.
    package var isReconciled: Bool { layout?.rules?.reconciles == true }
    /// Whether the file is from a bank. A statement that is not reconciled is booked like a list of gifts.
    package var isStatement: Bool { layout.map { StatementColumns($0).isStatement } ?? false }
    var statementDays: ClosedRange<CalendarDate>? { days ?? preview.forecast?.days }
    package var isBusy: Bool { status == .running || status == .undoing }

    init(_ id: GiftImportID, to event: EventID, of organization: OrganizationID, in currency: Currency, at now: Instant)
    {
        self.id = id
        self.organization = organization
        self.event = event
        self.currency = currency
        createdAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        event = try reader.id(3)
        guard let currency = Currency(try reader.text(4)) else { throw RecordError("field 4 is not a currency") }
        self.currency = currency
        createdAt = try reader.instant(5)
        status = try reader.choice(6)
        size = try reader.tally(7)
        digest = DonorDigest(bytes: try reader.bytes(8))
        layout = try reader.record(ifPresent: 9)
        preview = try reader.record(10)
        duplicateOf = try reader.id(ifPresent: 11)
        position = CSVRows.Position(offset: try reader.tally(12), line: try reader.tally(13))
        booked = try reader.tally(14)
        bookedSum = try reader.signed(15)
        skipped = try reader.tally(16)
        undoCursor = try reader.bytes(ifPresent: 17)
        updated = try reader.tally(18)
        repeated = try reader.tally(19)
        changeCount = try reader.tally(20)
        undoesInAllCauses = try reader.flag(ifPresent: 21) ?? false
        confirmedAt = try reader.instant(ifPresent: 22)
        actor = try reader.id(ifPresent: 23)
        hasDecisions = try reader.flag(ifPresent: 24) ?? false
        payments = try reader.tally(25)
        unpaid = try reader.tally(26)
        hasUndoneGifts = try reader.flag(ifPresent: 27) ?? false
        keptCount = try reader.tally(28)
        kept = try reader.records(29)
        let ends = try reader.texts(30).compactMap { CalendarDate($0) }
        if let first = ends.min(), let last = ends.max() { days = first...last }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, event)
        writer.text(4, currency.code)
        writer.instant(5, createdAt)
        writer.choice(6, status)
        writer.tally(7, size)
        writer.bytes(8, digest.bytes)
        writer.record(9, layout)
        writer.record(10, preview)
        writer.id(11, duplicateOf)
        writer.tally(12, position.offset)
        writer.tally(13, position.line)
        writer.tally(14, booked)
        writer.signed(15, bookedSum)
        writer.tally(16, skipped)
        writer.bytes(17, undoCursor)
        writer.tally(18, updated)
        writer.tally(19, repeated)
        writer.tally(20, changeCount)
        writer.flag(21, undoesInAllCauses ? true : nil)
        writer.instant(22, confirmedAt)
        writer.id(23, actor)
        writer.flag(24, hasDecisions ? true : nil)
        writer.tally(25, payments)
        writer.tally(26, unpaid)
        writer.flag(27, hasUndoneGifts ? true : nil)
        writer.tally(28, keptCount)
        writer.records(29, kept)
        writer.texts(30, days.map { [$0.lowerBound.description, $0.upperBound.description] } ?? [])
    }
}

extension Transaction {
    func deleteFile(of upload: GiftImport) {
        for index in 0..<upload.partCount { delete(ImportKeys.part(index, of: upload.id)) }
        save(ImportLinks(), of: upload)
    }

    func save(_ links: ImportLinks, of upload: GiftImport) {
        guard upload.layout?.rules != nil else { return }
        if links.count == 0, links.plan.isEmpty { delete(upload.linksKey) } else { put(links, at: upload.linksKey) }
    }

    func discard(_ upload: GiftImport) async throws(TransactionError) {
        deleteFile(of: upload)
        try await remove(upload)
        try await releaseStorage(at: upload.key)
    }
}

/// Reads the rows of a stored file, with one part in memory at a time.
struct ImportFile {
    private let upload: GiftImport
    private let database: Database
    private var rows: CSVRows

    init(_ upload: GiftImport, _ layout: ImportLayout, at position: CSVRows.Position, _ database: Database) {
        self.upload = upload
        self.database = database
        rows = CSVRows(delimiter: layout.delimiter, encoding: layout.encoding, at: position)
    }

    var position: CSVRows.Position { rows.position }

    /// Returns up to `limit` rows, and none at the end of the file.
    mutating func next(limit: Int) async throws -> [CSVRows.Row] {
        var found: [CSVRows.Row] = []
        let end = rows.position.offset + GiftImport.partBytes
        while found.count < limit, rows.position.offset < end {
            if let row = rows.next() {
                if !row.legacyCells.isEmpty { try (upload.layout?.encoding ?? .western).requireModule() }
                found.append(row)
                continue
            }
            guard rows.endOffset < upload.size else { break }
            let (index, offset) = rows.endOffset.quotientAndRemainder(dividingBy: GiftImport.partBytes)
            let part = try await Self.part(index, of: upload, database)
            rows.append(part.dropFirst(offset), isLast: index == upload.partCount - 1)
        }
        return found
    }

    /// - Throws: `not-found` if the file has been deleted.
    static func part(_ index: Int, of upload: GiftImport, _ database: Database) async throws -> [UInt8] {
        let entry = try await database.snapshot().get(ImportKeys.part(index, of: upload.id).bytes)
        guard case .bytes(let bytes)? = entry?.content else { throw DomainError.notFound }
        return bytes
    }
}
