import DomainAccounts
import DomainCore
import DomainDonors
import KVStore

/// Plans the ``ImportBatch`` for some rows. It compares each row with what earlier imports have booked, and finds that
/// the row is new, known, or an update.
///
/// An update adds a refund, corrects an amount, or voids the gift and books a replacement. The replacement belongs to
/// the import of the voided gift. In a *trial*, which the preview runs, the planner only returns verdicts.
///
/// The planner reads one snapshot and writes nothing. ``ImportJob`` commits its batch. Rows of earlier imports are
/// found by digest: see ``ImportedRow`` for *copies* of a row, and ``TransactionSlots`` for the *slots* of an id.
struct BatchPlanner {
    /// The result of planning one row. A row is new unless its transaction id or its content identifies a gift.
    struct Verdict {
        var standing = ImportStanding.new
        /// The id of the earlier gift that the row is about, if it is known.
        var gift: UInt64?
        var addsRefund = false
    }

    private static let operationsPerChange = 8
    /// The refund rows that a slot remembers. A preview refuses more, because a forgotten row would be missing from the
    /// total when a later file adds another.
    private static let maxRefundRows = 100

    var batch: ImportBatch
    /// The estimated number of operations in the commit.
    var operations = 0
    private let snapshot: Snapshot
    /// An unused gift id for each candidate. A trial uses line numbers instead.
    private var ids: ArraySlice<UInt64>
    private(set) var storedRows: [DonorDigest: ImportedRow] = [:]
    var gifts: [OfflineGiftID: OfflineGift] = [:]
    let decisions: [LineID: LineDecision]
    private var days: [DomainKey: [OfflineGiftID]] = [:]
    /// The gifts in the books whose ids the file lists, because the file is this platform's own export.
    private var exported: Set<UInt64> = []
    /// The slots of the transaction ids that may belong to several gifts.
    var slots: [TransactionSlots.Name: TransactionSlots] = [:]
    /// The spellings in which earlier imports have booked some of the ids, because they used another encoding.
    var earlierIDs: [TransactionSlots.Name: String] = [:]
    let secrets: any SecretMaker
    /// In a trial, the number of booked copies that earlier rows have matched, by ``DonorDigest/short``. Otherwise nil.
    private let met: [UInt64: Int]?
    /// The verdict on the current row, and the earlier state of the records that this row has changed.
    var verdict = Verdict()
    var oldRows: [DonorDigest: ImportedRow] = [:]
    private var oldGift: OfflineGift?
    /// Whether the current row has been tied to recorded money, because staff have confirmed the match.
    var hasAdopted = false
    private var hasTooManyRefunds = false

    var upload: GiftImport { batch.upload }
    var isTrial: Bool { met != nil }
    private var now: Instant { snapshot.timestamp.instant }

    /// The stored rows that this import has matched, each with the number of matched copies.
    var metCopies: [(DonorDigest, Int)] {
        batch.rows.compactMap {
            storedRows[$0] != nil && $1.isClaimed(by: upload.id) ? ($0, $1.copies(metBy: upload.id)) : nil
        }
    }

    init(
        _ upload: GiftImport,
        for candidates: [ImportCandidate],
        _ snapshot: Snapshot,
        _ context: DonorContext
    ) async throws {
        let decisions = try await snapshot.decisions(candidates.compactMap(\.id), of: upload.organization)
        try await self.init(trying: upload, for: candidates, decisions, nil, snapshot, context)
    }

    /// - Parameter met: If it is not nil, the planner runs a trial, and its batch must not be written.
    init(
        trying upload: GiftImport,
        for written: [ImportCandidate],
        _ decisions: [LineID: LineDecision],
        _ met: [UInt64: Int]?,
        _ snapshot: Snapshot,
        _ context: DonorContext
    ) async throws {
        batch = ImportBatch(upload: upload)
        self.decisions = decisions
        self.snapshot = snapshot
        self.met = met
        secrets = context.secrets
        ids =
            met != nil || written.isEmpty
            ? written.map { UInt64($0.line) }[...]
            : try await context.services.ids.mint(written.count).sorted()[...]
        let organization = upload.organization
        try await findEarlierIDs(of: written)
        let candidates = written.map { withEarlierID($0) }
        let digests =
            candidates.flatMap(\.contents) + candidates.compactMap(\.transaction) + candidates.compactMap(\.eventSlot)
        let aliases = candidates.compactMap { row -> DonorDigest? in
            guard row.id == nil, let match = row.confirmedMatch, let content = row.contents.first else { return nil }
            return ImportedRow.aliasKey(of: content, for: match.id, context.secrets)
        }
        try await loadRows(digests + aliases)
        var wanted = digests.compactMap { storedRows[$0]?.source?.gift }
        for row in candidates {
            if let match = row.confirmedMatch, match.kind == .offlineGift { wanted.append(OfflineGiftID(match.id)) }
            if row.reducesGift, let gift = finalDecision(of: row)?.refundableGift { wanted.append(gift) }
            if row.reducesGift || row.transaction != nil { wanted += row.contents.compactMap { storedRows[$0]?.gift } }
        }
        try await loadGifts(wanted)
        try await loadSlots(for: candidates)
        let own = candidates.compactMap(\.exportedGift)
        guard !own.isEmpty else { return }
        let reader = try await GiftReader(
            of: organization,
            event: upload.isPlanned ? nil : upload.event,
            in: snapshot,
            details: []
        )
        exported = Set(try await reader.gifts(withIDs: own).map(\.id))
    }

    mutating func loadRows(_ digests: [DonorDigest]) async throws {
        let keys = digests.map { ImportKeys.row($0, of: upload.organization) }
        let rows = try await snapshot.optionalRecords(ImportedRow.self, at: keys)
        for case (let digest, var row?) in zip(digests, rows) {
            if let copies = met?[digest.short] { row.resume(upload.id, copies: copies) }
            storedRows[digest] = row
        }
    }

    mutating func loadGifts(_ ids: [OfflineGiftID]) async throws {
        let keys = ids.map { DonorKeys.gift($0, of: upload.organization) }
        for case let gift? in try await snapshot.optionalRecords(OfflineGift.self, at: keys) { gifts[gift.id] = gift }
    }

    /// The record of a row as the batch would leave it. A row that was never stored has no booked copy.
    subscript(digest: DonorDigest) -> ImportedRow {
        get { batch.rows[digest] ?? storedRows[digest] ?? ImportedRow(upload.id) }
        set {
            let old = self[digest]
            guard newValue != old else { return }
            if oldRows[digest] == nil { oldRows[digest] = old }
            batch.rows[digest] = newValue
        }
    }

    /// Plans the next row of the file.
    @discardableResult
    mutating func add(_ written: ImportCandidate) async throws -> Verdict {
        let candidate = withEarlierID(written)
        let before = upload.booked + upload.updated
        let added = batch.added.count
        verdict = Verdict()
        oldGift = nil
        hasAdopted = false
        oldRows.removeAll(keepingCapacity: true)
        operations += 2
        let decision = finalDecision(of: candidate)
        if let decision { join(decision, candidate) }
        // Such an import books nothing yet. It stores the lines, which staff then decide one by one.
        if upload.isReconciled {
            try await planOpenLine(candidate)
            return verdict
        }
        if candidate.action == .ignore || candidate.action == .confirmRefund {
            // Leaving out a row never changes its earlier gift.
            if !isBooked(candidate) { decide(candidate.action == .ignore ? .ignored : .refund, candidate) }
        } else if let decision, decision.kind == .ignored {
            follow(decision, candidate)
        } else if candidate.isOwnCharge || candidate.exportedGift.map(exported.contains) == true {
            verdict = Verdict(standing: .known, gift: candidate.exportedGift)
        } else if let keys = candidate.slots.flatMap({ slots[$0]?.keys }) {
            try await plan(candidate, among: keys)
        } else {
            try await plan(candidate)
        }
        if isTrial, hasTooManyRefunds || candidate.refunds.count > Self.maxRefundRows {
            let rule =
                "must have at most \(Self.maxRefundRows) refunds of the payment in line \(candidate.line), including "
                + "those of earlier files: record further ones by hand"
            throw DomainError.invalid("/file", "too-many-rows", rule)
        }
        if candidate.action == .book, upload.booked + upload.updated == before, batch.payment == nil {
            batch.upload.skipped += 1
        }
        if upload.isPlanned, oldGift != nil || hasAdopted && !oldRows.isEmpty {
            recordChange(line: candidate.line, new: batch.added.dropFirst(added).first?.gift)
        }
        return verdict
    }

    func giftsWithID(of candidate: ImportCandidate) -> [OfflineGift] {
        let keys = candidate.slots.flatMap { slots[$0]?.keys } ?? [candidate.transaction].compactMap(\.self)
        return keys.compactMap { gift(in: $0, for: candidate) }
    }

    private func isBooked(_ candidate: ImportCandidate) -> Bool {
        if candidate.payment.isNegative { return false }
        return !giftsWithID(of: candidate).isEmpty || candidate.contents.contains { self[$0].hasCopy(for: upload.id) }
    }

    /// Records that this import relies on a booked row. An undo need not reverse this, so no ``ImportChange`` is kept.
    private mutating func hold(_ key: DonorDigest) {
        guard !isTrial, upload.keepsDecisions else { return }
        var row = self[key]
        row.hold(by: upload.id)
        batch.rows[key] = row
    }

    /// Counts the current row as one of the copies that earlier imports have booked.
    mutating func meetBookedCopy(_ content: DonorDigest) {
        hold(content)
        self[content].meet(in: upload.id)
    }

    private mutating func recordChange(line: Int, new replacement: OfflineGift?) {
        var change = ImportChange(line: line)
        if let old = oldGift, let gift = gifts[old.id] {
            change.gift = old.id
            change.oldRow = old.row
            change.isVoided = gift.isVoid && !old.isVoid
            if gift.money != old.money { change.oldAmount = old.money.amount }
            change.addedRefunds = Array(gift.refunds.dropFirst(old.refunds.count))
            change.replacement = replacement?.id
            change.refunded = (replacement ?? gift).refunded
        }
        change.rows = oldRows.map { ImportChange.Row($0, from: $1, to: self[$0]) }.sorted {
            $0.digest.short < $1.digest.short
        }
        batch.changes.append(change)
        operations += 1
    }

    private mutating func plan(_ candidate: ImportCandidate) async throws {
        var candidate = candidate
        if let own = candidate.eventSlot, let shared = candidate.transaction {
            // One payment may be divided among several causes, each of which has its own file.
            let amount = gift(in: shared, for: candidate)?.money.amount ?? candidate.payment.entry.amount
            let isShare =
                candidate.action == .book && amount != candidate.payment.entry.amount
                && self[shared].source?.event != candidate.event
            if self[own].booked > 0 || isShare { candidate.transaction = own }
        }
        guard let key = candidate.transaction, self[key].booked > 0 else {
            return try await planByContent(candidate, as: candidate.transaction)
        }
        guard let gift = gift(in: key, for: candidate) else { return try await planByContent(candidate, as: nil) }
        update(gift, at: key, candidate)
    }

    /// Returns the gift in a slot, if the row is about it.
    func gift(in slot: DonorDigest, for candidate: ImportCandidate) -> OfflineGift? {
        guard let source = self[slot].source, let gift = gifts[source.gift], gift.row != nil else { return nil }
        // Two exports may write one payment's day in different zones.
        return candidate.matches(source) || gift.date == candidate.payment.entry.date ? gift : nil
    }

    /// Plans a row that no id has identified.
    ///
    /// - Parameter transaction: The free slot for its gift.
    mutating func planByContent(_ candidate: ImportCandidate, as transaction: DonorDigest?) async throws {
        if let decision = finalDecision(of: candidate) { return follow(decision, candidate) }
        guard let content = candidate.contents.first(where: { self[$0].hasCopy(for: upload.id) }) else {
            return planNew(candidate, as: transaction)
        }
        verdict.standing = .known
        // If equal rows have no ids, there is no way to know which of their gifts has changed.
        guard transaction != nil || candidate.reducesGift && self[content].booked == 1,
            var gift = try await gift(at: content, candidate.payment, to: candidate.event)
        else { return meetBookedCopy(content) }
        if let transaction {
            // From now on, the gift is known by its id.
            self[content].booked -= 1
            gift.row = transaction
            change(gift)
            register(gift, candidate, as: transaction)
        } else if candidate.action != .void {
            meetBookedCopy(content)
        }
        update(gift, at: transaction ?? content, candidate)
    }

    mutating func gift(
        at row: DonorDigest,
        _ payment: ImportedPayment,
        to event: EventID
    ) async throws -> OfflineGift? {
        if let gift = self[row].gift.flatMap({ gifts[$0] }), gift.row == row { return gift }
        for date in [payment.writtenDate, payment.entry.date] {
            let day = DonorKeys.gifts(to: event, of: upload.organization).appendingNewestFirst(
                UInt64(date.daysSince1970)
            )
            if days[day] == nil {
                var found: [OfflineGiftID] = []
                for try await stored in snapshot.all(OfflineGift.byEvent, under: day) {
                    let gift = stored.record
                    if gifts[gift.id] == nil, gift.row.flatMap({ storedRows[$0] }) != nil { gifts[gift.id] = gift }
                    if gifts[gift.id] != nil { found.append(gift.id) }
                }
                days[day] = found
            }
            if let id = days[day]?.last(where: { gifts[$0]?.row == row }) { return gifts[id] }
        }
        return nil
    }

    // MARK: Changes

    mutating func book(_ candidate: ImportCandidate, as transaction: DonorDigest?) {
        // A trial needs the gift only if a later row may have the same id.
        if met != nil, candidate.slots.flatMap({ slots[$0] }) == nil { return }
        var gift = newGift(candidate.payment.entry, from: candidate.assignedDonor?.id, to: candidate.event)
        // A row that contradicts the gift with its id is recognized by its content, even in a statement.
        let isDecided = candidate.isInStatement && candidate.id != nil && verdict.standing == .new
        let content = candidate.contents[0]
        gift.importID = upload.id
        gift.row = transaction ?? (isDecided ? .zero : content)
        deduct(candidate.refunds, candidate, from: &gift)
        insert(gift, from: candidate.details)
        if let transaction {
            register(gift, candidate, as: transaction)
            self[transaction].holders = []
        } else if !isDecided {
            var row = self[content]
            row.meet(in: upload.id)
            if upload.keepsDecisions { row.gift = gift.id }
            self[content] = row
        }
        if isDecided {
            decide(.gift, candidate, gift: gift.id)
        } else if let revoked = candidate.id.flatMap({ decisions[$0] }), finalDecision(of: candidate) == nil {
            batch.removedDecisions.append(revoked)
        }
        batch.upload.booked += 1
        batch.upload.bookedSum += gift.net.amount
    }

    /// Records in a slot which gift has the transaction id, and what the file says about it.
    mutating func register(_ gift: OfflineGift, _ candidate: ImportCandidate, as transaction: DonorDigest) {
        var source = ImportedRow.Source(
            gift: gift.id,
            donor: candidate.donor,
            writtenDate: candidate.payment.writtenDate
        )
        if candidate.eventSlot != nil { source.event = candidate.event }
        if upload.keepsDecisions { source.amount = candidate.payment.entry.amount }
        source.refunds = Array(refundRows(at: transaction, candidate).prefix(Self.maxRefundRows))
        self[transaction].booked = max(1, self[transaction].booked)
        self[transaction].source = source
    }

    private func refundRows(at key: DonorDigest, _ candidate: ImportCandidate) -> [ImportLinks.Refund] {
        let known = self[key].source?.refunds ?? []
        return known + candidate.refunds.filter { !known.map(\.id).contains($0.id) }
    }

    /// Applies a row to the gift that an earlier import booked for it. A gift that staff have voided stays void.
    mutating func update(_ old: OfflineGift, at key: DonorDigest, _ candidate: ImportCandidate) {
        verdict = Verdict(standing: .known, gift: old.id.rawValue)
        guard !old.isVoid else { return }
        var gift = old
        let payment = candidate.payment
        let refunds = refundRows(at: key, candidate)
        if refunds.count > Self.maxRefundRows { hasTooManyRefunds = true }
        let contradicted = self[key].source.flatMap { source -> ImportedRow.Source? in
            // A row does not update the gift if it only repeats the amount that staff have since corrected.
            let earlier = source.amount ?? (old.isCorrected ? payment.entry.amount : nil)
            let isSameAmount = payment.entry.amount == old.money.amount || payment.entry.amount == earlier
            let isSame = isSameAmount && candidate.names(source.donor) && source.writtenDate == payment.writtenDate
            return candidate.action == .book && !isSame ? source : nil
        }
        if candidate.action == .void || contradicted != nil, !mayVoid(for: candidate) { return }
        if candidate.action == .book, self[key].source != nil { hold(key) }
        if candidate.action == .void {
            gift.voidedAt = now
            gift.row = nil
            self[key].booked -= 1
        } else if let source = contradicted, upload.keepsDecisions, old.method.account == .hand, old.refunds.isEmpty,
            candidate.names(source.donor), source.writtenDate == payment.writtenDate
        {
            // Correct a cheque or cash gift in place, so that it keeps its id and its place in a deposit.
            gift.setAmount(payment.entry.amount)
            deduct(refunds, candidate, from: &gift)
            register(gift, candidate, as: key)
        } else if let source = contradicted {
            gift.voidedAt = now
            gift.row = nil
            let contact = candidate.names(source.donor) ? old.contact : nil
            var replacement = newGift(payment.entry, from: contact, to: old.event)
            replacement.certifiedElsewhere = replacement.certifiedElsewhere ?? old.certifiedElsewhere
            if replacement.terms.isPlain { replacement.terms = old.terms }
            replacement.importID = old.importID
            replacement.row = key
            // The file repeats its own refunds, but lacks the refunds that staff have recorded.
            let isAlike = old.money == replacement.money && old.refunds.allSatisfy { $0.date >= replacement.date }
            for refund in old.refunds where (isAlike || refund.isByHand) && replacement.net.amount > 0 {
                let amount = min(refund.amount, replacement.net.amount)
                var kept = OfflineRefund(date: max(refund.date, replacement.date), amount: amount, recordedAt: now)
                kept.isByHand = refund.isByHand
                replacement.refunds.append(kept)
            }
            deduct(refunds, candidate, from: &replacement)
            insert(replacement, from: contact == nil ? payment.entry.donor : nil)
            register(replacement, candidate, as: key)
        } else {
            deduct(refunds, candidate, from: &gift)
            verdict.addsRefund = gift != old
            self[key].source?.refunds = Array(refunds.prefix(Self.maxRefundRows))
            if candidate.action == .book, let donor = payment.entry.donor { batch.restated.append((gift, donor)) }
        }
        guard gift != old else { return }
        change(gift)
        batch.upload.updated += 1
    }

    /// Returns whether a row may void its earlier gift. If staff said that the row is a separate gift, this books it.
    private mutating func mayVoid(for candidate: ImportCandidate) -> Bool {
        guard let rules = upload.layout?.rules, rules.isPlanned else { return true }
        if candidate.action == .book,
            let content = candidate.contents.first(where: { self[$0].hasCopy(for: upload.id) })
        {
            // An answer in an earlier import has already made this row a separate gift.
            meetBookedCopy(content)
            verdict.gift = nil
            return false
        }
        verdict.standing = .replacing
        if candidate.answer == .book, candidate.action == .book { book(candidate, as: nil) }
        if candidate.answer == .skip { decide(.unchanged, candidate) }
        return candidate.answer == .replace || candidate.answer == nil && !rules.asksFirst
    }

    /// Raises a gift's refunds to the total that the files report. The total never falls, so importing an older export
    /// does not cancel a refund.
    func deduct(_ rows: [ImportLinks.Refund], _ candidate: ImportCandidate, from gift: inout OfflineGift) {
        func raise(to total: Int64, on date: CalendarDate) {
            let amount = min(total, gift.money.amount) - gift.refunded
            if amount > 0 {
                gift.refunds.append(OfflineRefund(date: max(date, gift.date), amount: amount, recordedAt: now))
            }
        }
        var total: Int64 = 0
        for (index, row) in rows.enumerated() {
            total += row.amount
            if index < Self.maxRefundRows || index == rows.count - 1 {
                raise(to: total, on: CalendarDate(daysSince1970: row.day))
            }
        }
        guard candidate.action != .deduct else { return }
        let payment = candidate.payment
        raise(
            to: candidate.action == .book ? payment.refunded + payment.disputed : .max,
            on: payment.refundDate ?? gift.date
        )
    }

    mutating func newGift(_ entry: OfflineGiftEntry, from contact: DonorID?, to event: EventID) -> OfflineGift {
        let id = OfflineGiftID(ids.removeFirst())
        var gift = OfflineGift(
            id,
            entry,
            from: contact,
            to: event,
            of: upload.organization,
            in: upload.currency,
            at: now
        )
        gift.certifiedElsewhere = upload.layout?.rules?.certifiedElsewhere
        return gift
    }

    private mutating func insert(_ gift: OfflineGift, from donor: ContactDetails?) {
        guard met == nil else { return }
        batch.added.append((gift, donor))
        operations += DonorBook.operations(for: gift, from: donor)
    }

    mutating func change(_ gift: OfflineGift) {
        let old = gifts[gift.id] ?? gift
        oldGift = oldGift ?? old
        gifts[gift.id] = gift
        batch.changed[gift.id] = (batch.changed[gift.id]?.old ?? old, gift)
        operations += Self.operationsPerChange
    }
}
