package import DomainCore
package import DomainDonors
import KVStore

/// A row of a file, and what confirming the import would do with it.
///
/// An import is *planned* if its preview compares the rows with the books. A statement is *reconciled* if confirming it
/// only stores the lines, which staff then decide one by one.
package struct ImportLine: Sendable {
    /// How the row reads. A `gift` may be in the books already: see ``ImportLine/standing``. In a reconciled statement,
    /// every readable line is a `gift`.
    package enum Outcome: String, Sendable, CaseIterable {
        case gift, error, undecided
        case leftOut = "left-out"
    }

    package enum Selection: String, Sendable, CaseIterable {
        case all
        /// The rows that have a question, and the rows whose question is unanswered.
        case questioned, open

        package var name: String { rawValue }
    }

    package let line: Int
    package let outcome: Outcome
    /// A sentence that says why the row is not a gift.
    package let reason: String?
    package let donor: ContactDetails?
    /// Negative if the money went out. Nil, like the date, if the row cannot be read.
    package let amount: Int64?
    package let date: CalendarDate?
    /// The part of the amount that the file shows as refunded or disputed, in columns or in other rows.
    package let refunded: Int64
    /// Whether the row may be a gift or a refund, so that staff can untick it. This is also true for a known gift.
    package let hasEffect: Bool
    /// Nil if the import is not planned, or if the row neither is a gift nor concerns one.
    package let standing: ImportStanding?
    /// Whether the row is a card payment that was made on this site. Such a row is never booked.
    package let isOwnCharge: Bool
    package let doubt: ImportDoubt?
    package let answer: ImportAnswer?
    /// The gift that the row resembles or would void.
    package fileprivate(set) var gift: ReceivedGift?
    /// The bank's description, or else the row's reference.
    package let reference: String?
    package let choices: [ImportAnswer]
    /// The recorded money that the row resembles, and the invoice or promise that the row may pay.
    package fileprivate(set) var match: MoneyItem?
    package fileprivate(set) var due: MoneyItem?
    /// The donor that is proposed, named or remembered for its payer.
    package fileprivate(set) var assignedDonor: DonorChoice?
    fileprivate let question: ImportPlan.Question?

    /// The likely answer to the row's question. It applies only if staff accept it.
    package var proposal: ImportAnswer? { question?.proposal }
    /// The part of the row that would pay ``due``.
    package var dueAmount: Int64 { question?.dueAmount ?? 0 }

    init(_ reading: RowClassifier.Reading, _ plan: ImportPlan, _ rules: ImportRules?) {
        let asked = plan.questions[reading.line]
        let question = asked?.isSettled == true ? nil : asked
        self.question = question
        doubt = question?.doubt
        answer = question?.answer(rules)
        choices = question?.choices(rules) ?? []
        reference = reading.payment.flatMap { $0.description ?? $0.entry.reference }
        let remembered = reading.payment?.facts.payer.flatMap { plan.donors[importHash($0)] }
        assignedDonor = question?.donorChoice(rules) ?? remembered.map { DonorChoice(id: $0) }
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
        case .gift:
            outcome = .gift
            reason = nil
        case .leftOut(let text):
            outcome = .leftOut
            reason = text
        case .error(let error):
            outcome = .error
            reason = error.detail
        case .undecided:
            outcome = .undecided
            reason = nil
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
        var rows: [CSVRows.Row] = []
        var hasMore: Bool = false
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
        var lines = read.map(\.0)
        try await addMoney(to: &lines, of: upload, snapshot)
        try await addDonorNames(to: &lines, DonorReader(of: upload.organization, in: snapshot))
        return Page(items: lines, places: read.map(\.1), next: hasMore ? file.position.cursor : nil)
    }

    private func addMoney(to lines: inout [ImportLine], of upload: GiftImport, _ snapshot: Snapshot) async throws {
        let ids = lines.flatMap { [$0.question?.match, $0.question?.due] }.compactMap(\.self)
        guard !ids.isEmpty, let firstDay = lines.compactMap(\.date).min() else { return }
        let reader = try await GiftReader(of: upload.organization, in: snapshot, details: .donor)
        let gifts = try await reader.gifts(withIDs: ids.filter(\.kind.isGift).map(\.id))
        let catalog = try await MoneyCatalog(for: upload, from: firstDay.daysSince1970, snapshot, context)
        for index in lines.indices {
            lines[index].due = lines[index].question?.due.flatMap { catalog[$0] }
            guard let match = lines[index].question?.match else { continue }
            let gift = gifts.first { match.kind.isGift && $0.id == match.id }
            lines[index].gift = gift
            // The plan of an import that keeps no decisions has a deposit in the form of an online gift.
            lines[index].match =
                gift.map { MoneyItem($0) } ?? catalog[match] ?? catalog[MoneyReference(.deposit, match.id)]
        }
    }

    private func addDonorNames(to lines: inout [ImportLine], _ reader: DonorReader) async throws {
        try await reader.load(lines.compactMap { $0.assignedDonor?.id })
        for index in lines.indices {
            guard let id = lines[index].assignedDonor?.id else { continue }
            lines[index].assignedDonor = DonorChoice(id: id, name: reader.donor(id)?.name)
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
