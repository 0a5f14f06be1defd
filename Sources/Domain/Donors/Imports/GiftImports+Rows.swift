package import DomainCore
internal import KVStore

/// A row of a file, and what confirming the import would do with it.
package struct ImportLine: Sendable {
    package enum Outcome: String, Sendable, CaseIterable {
        case gift, error, undecided
        case leftOut = "left-out"
    }

    package enum Selection: String, Sendable, CaseIterable {
        case all
        /// The rows that have a question, and those of them that lack an answer.
        case questioned, open

        package var name: String { rawValue }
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
    /// Nil if the import is not planned, or if the row neither is a gift nor concerns one.
    package let standing: ImportStanding?
    package let isOwnCharge: Bool
    package let doubt: ImportDoubt?
    package let answer: ImportAnswer?
    /// The gift that it resembles or would void.
    package fileprivate(set) var gift: ReceivedGift?
    fileprivate var giftID: UInt64?

    package var resemblesDeposit: Bool { standing == .probablyKnown && giftID == nil }

    init(_ reading: RowClassifier.Reading, _ plan: ImportPlan, _ rules: ImportRules?) {
        let asked = plan.questions[reading.line]
        let question = asked?.isSettled == true ? nil : asked
        (doubt, answer, giftID) = (question?.doubt, question?.answer(rules), question?.gift)
        isOwnCharge = plan.ownCharges.contains(reading.line)
        let isKnown = isOwnCharge || asked?.isSettled == true || plan.known.contains(reading.line)
        standing =
            switch question?.doubt {
            case .probablyKnown: .probablyKnown
            case .replacing: .replacing
            default: isKnown ? .known : rules?.isPlanned == true && reading.outcome == .gift ? .new : nil
            }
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
    package func lines(
        of id: GiftImportID,
        _ selection: ImportLine.Selection = .all,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<ImportLine> {
        let snapshot = try await context.database.snapshot()
        let upload = try await find(id, user, snapshot).record
        guard upload.status == .preview, let layout = upload.layout else { throw upload.illegalTransition }
        let start = page.after.map(CSVRows.Position.init(cursor:)) ?? layout.start
        guard layout.columns[.amount] != nil, layout.columns[.date] != nil else {
            return Page(items: [], places: [], next: nil)
        }
        var classifier = try await snapshot.classifier(for: upload, layout)
        let plan = classifier.links.plan
        var file = ImportFile(upload, layout, at: start, context.database)
        var (rows, hasMore): ([CSVRows.Row], Bool) = ([], false)
        if selection == .all {
            rows = try await file.next(limit: page.limit)
            hasMore = file.position.offset < upload.size
        } else {
            let wanted = plan.questions.values.filter {
                $0.line >= start.line && !$0.isSettled && (selection != .open || $0.answer(layout.rules) == nil)
            }
            for question in wanted.sorted(by: { $0.line < $1.line }).prefix(page.limit) {
                if question.start.offset > file.position.offset + GiftImport.partBytes / 8 {
                    file = ImportFile(upload, layout, at: question.start, context.database)
                }
                while rows.last?.line != question.line, let row = try await file.next(limit: 1).first {
                    if row.line == question.line { rows.append(row) }
                }
            }
            hasMore = wanted.count > page.limit
        }
        let read = rows.compactMap { row in
            classifier.read(row).map { (ImportLine($0, plan, layout.rules), row.end.cursor) }
        }
        let lines = try await addingGifts(to: read.map(\.0), plan, of: upload, snapshot)
        return Page(items: lines, places: read.map(\.1), next: hasMore ? file.position.cursor : nil)
    }

    private func addingGifts(
        to lines: [ImportLine],
        _ plan: ImportPlan,
        of upload: GiftImport,
        _ snapshot: Snapshot
    ) async throws -> [ImportLine] {
        let ids = lines.compactMap(\.giftID)
        if ids.isEmpty { return lines }
        let reader = try await GiftReader(of: upload.organization, in: snapshot, details: .donor)
        let gifts = Dictionary(try await reader.gifts(withIDs: ids).map { ($0.id, $0) }) { first, _ in first }
        return lines.map { line in
            var line = line
            line.gift = line.giftID.flatMap { gifts[$0] }
            // An online gift is never deleted.
            if line.gift == nil, plan.questions[line.line]?.isOnline == true { line.giftID = nil }
            return line
        }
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
