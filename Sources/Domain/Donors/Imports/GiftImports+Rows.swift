package import DomainCore
internal import KVStore

/// A row of a file, and what confirming the import would do with it.
package struct ImportLine: Sendable {
    package enum Outcome: String, Sendable, CaseIterable {
        case gift, error, undecided
        case leftOut = "left-out"
    }

    package let line: Int
    package let outcome: Outcome
    /// Why it is no gift, as a sentence.
    package let reason: String?
    package let donor: ContactDetails?
    /// Negative if the money went out. Nil, like the date, if the row cannot be read.
    package let amount: Int64?
    package let date: CalendarDate?
    package let refunded: Int64
    /// Whether unticking it would change anything.
    package let hasEffect: Bool

    init(_ reading: RowClassifier.Reading) {
        line = reading.line
        switch reading.outcome {
        case .gift: (outcome, reason) = (.gift, nil)
        case .leftOut(let text): (outcome, reason) = (.leftOut, text)
        case .error(let error): (outcome, reason) = (.error, error.detail)
        case .undecided: (outcome, reason) = (.undecided, nil)
        }
        donor = reading.payment?.entry.donor
        amount = reading.payment.map { $0.isNegative ? -$0.entry.amount : $0.entry.amount }
        date = reading.payment?.entry.date
        refunded = reading.deducted
        hasEffect = outcome == .gift || outcome == .undecided || reading.link.giftLine > 0 || reading.role == .refund
    }
}

extension GiftImports {
    /// Returns a page of the rows of an import that is not confirmed, in the file's order.
    ///
    /// - Throws: ``DomainError`` `illegal-transition` once it is confirmed.
    package func lines(of id: GiftImportID, _ page: PageRequest, for user: UserID) async throws -> Page<ImportLine> {
        let snapshot = try await context.database.snapshot()
        let upload = try await find(id, user, snapshot).record
        guard upload.status == .preview, let layout = upload.layout else { throw upload.illegalTransition }
        let start = page.after.map(CSVRows.Position.init(cursor:)) ?? layout.start
        guard layout.columns[.amount] != nil, layout.columns[.date] != nil else {
            return Page(items: [], places: [], next: nil)
        }
        var classifier = try await snapshot.classifier(for: upload, layout)
        var file = ImportFile(upload, layout, at: start, context.database)
        let lines = try await file.next(limit: page.limit).compactMap { row in
            classifier.read(row).map { (ImportLine($0), row.end.cursor) }
        }
        let next = file.position.offset < upload.size ? file.position.cursor : nil
        return Page(items: lines.map(\.0), places: lines.map(\.1), next: next)
    }
}

extension Snapshot {
    func classifier(for upload: GiftImport, _ layout: ImportLayout) async throws -> RowClassifier {
        let links = layout.rules == nil ? nil : try await record(ImportLinks.self, at: upload.linksKey)?.record
        return RowClassifier(ImportRowReader(layout, in: upload.currency, at: upload.createdAt), links ?? ImportLinks())
    }
}

extension CSVRows.Position {
    fileprivate var cursor: [UInt8] {
        [offset, line].flatMap { number in [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) } }
    }

    fileprivate init(cursor: [UInt8]) {
        let number = { (bytes: ArraySlice<UInt8>) in bytes.reduce(0) { $0 << 8 | Int($1) } }
        self.init(offset: number(cursor.prefix(4)), line: number(cursor.suffix(4)))
    }
}
