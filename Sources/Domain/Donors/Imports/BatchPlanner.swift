internal import DomainCore
internal import KVStore

/// Compares rows with what earlier imports have booked: a row is new, known, or an update.
///
/// A gift's amount, day and donor never change, because receipts and closed months cite them. An update adds a refund,
/// or voids the gift and books another, which belongs to the first one's import.
struct BatchPlanner {
    /// Gifts without a transaction id are searched among this many of their day. Others are only recognized.
    private static let maxGiftsOfDay = 2_000
    private static let operationsPerChange = 8
    private static let maxRefundRows = 100

    private(set) var batch: ImportBatch
    /// An estimate of the commit's size.
    private(set) var operations = 0
    private let snapshot: Snapshot
    private var ids: ArraySlice<UInt64>
    private var storedRows: [DonorDigest: ImportedRow] = [:]
    private var gifts: [OfflineGiftID: OfflineGift] = [:]
    private var days: [CalendarDate: [OfflineGiftID]] = [:]
    private var exported: Set<UInt64> = []

    private var upload: GiftImport { batch.upload }
    private var now: Instant { snapshot.timestamp.instant }

    init(
        _ upload: GiftImport,
        for candidates: [ImportCandidate],
        _ snapshot: Snapshot,
        _ services: Services
    ) async throws {
        batch = ImportBatch(upload: upload)
        self.snapshot = snapshot
        ids = candidates.isEmpty ? [] : try await services.ids.mint(candidates.count).sorted()[...]
        let organization = upload.organization
        let digests = candidates.flatMap(\.contents) + candidates.compactMap(\.transaction)
        let rows = try await snapshot.optionalRecords(
            ImportedRow.self,
            at: digests.map { DonorKeys.row($0, of: organization) }
        )
        for (digest, row) in zip(digests, rows) { storedRows[digest] = row }
        let keys = rows.compactMap { $0?.source }.map { DonorKeys.gift($0.gift, of: organization) }
        for case let gift? in try await snapshot.optionalRecords(OfflineGift.self, at: keys) { gifts[gift.id] = gift }
        let own = candidates.compactMap(\.exportedGift)
        guard !own.isEmpty else { return }
        let reader = try await GiftReader(of: organization, event: upload.event, in: snapshot, details: [])
        exported = Set(try await reader.gifts(withIDs: own).filter { $0.event == upload.event }.map(\.id))
    }

    private subscript(digest: DonorDigest) -> ImportedRow {
        get { batch.rows[digest] ?? storedRows[digest] ?? ImportedRow(upload.id) }
        set { if newValue != self[digest] { batch.rows[digest] = newValue } }
    }

    mutating func add(_ candidate: ImportCandidate) async throws {
        let before = upload.booked + upload.updated
        operations += 2
        if candidate.exportedGift.map(exported.contains) != true { try await plan(candidate) }
        if candidate.action == .book, upload.booked + upload.updated == before { batch.upload.skipped += 1 }
    }

    private mutating func plan(_ candidate: ImportCandidate) async throws {
        var transaction = candidate.transaction
        if let key = transaction, self[key].booked > 0, let source = self[key].source {
            if candidate.matches(source), let gift = gifts[source.gift] { return update(gift, at: key, candidate) }
            transaction = nil
        }
        guard let content = candidate.contents.first(where: { self[$0].hasCopy(for: upload.id) }) else {
            if candidate.action == .book { book(candidate, as: transaction) }
            return
        }
        let payment = candidate.payment
        let isChanged =
            candidate.action != .book || payment.refunded + payment.disputed > 0 || !candidate.refunds.isEmpty
        // Among equal rows without ids, nothing tells which gift has changed.
        guard transaction != nil || isChanged && self[content].booked == 1,
            var gift = try await gift(at: content, payment)
        else { return self[content].meet(in: upload.id) }
        if let transaction {
            // From now on, the gift is known by its id.
            self[content].booked -= 1
            gift.row = transaction
            change(gift)
            register(gift, candidate, as: transaction)
        } else if candidate.action != .void {
            self[content].meet(in: upload.id)
        }
        update(gift, at: transaction ?? content, candidate)
    }

    private mutating func gift(at row: DonorDigest, _ payment: ImportedPayment) async throws -> OfflineGift? {
        for day in [payment.writtenDate, payment.entry.date] {
            if days[day] == nil {
                let list = DonorKeys.gifts(to: upload.event, of: upload.organization)
                var found: [OfflineGiftID] = []
                for try await stored in snapshot.all(
                    OfflineGift.byEvent,
                    under: list.appendingNewestFirst(UInt64(day.daysSince1970))
                ) {
                    let gift = stored.record
                    if gifts[gift.id] == nil, gift.row.flatMap({ storedRows[$0] }) != nil { gifts[gift.id] = gift }
                    found.append(gift.id)
                    if found.count == Self.maxGiftsOfDay { break }
                }
                days[day] = found
            }
            if let id = days[day]?.last(where: { gifts[$0]?.row == row }) { return gifts[id] }
        }
        return nil
    }

    // MARK: Changes

    private mutating func book(_ candidate: ImportCandidate, as transaction: DonorDigest?) {
        var gift = newGift(candidate.payment.entry, from: nil)
        (gift.importID, gift.row) = (upload.id, transaction ?? candidate.contents[0])
        deduct(candidate.refunds, candidate, from: &gift)
        insert(gift, from: candidate.payment.entry.donor)
        if let transaction {
            register(gift, candidate, as: transaction)
        } else {
            self[candidate.contents[0]].meet(in: upload.id)
        }
        batch.upload.booked += 1
        batch.upload.bookedSum += gift.net.amount
    }

    private mutating func register(_ gift: OfflineGift, _ candidate: ImportCandidate, as transaction: DonorDigest) {
        var source = ImportedRow.Source(
            gift: gift.id,
            donor: candidate.donor,
            writtenDate: candidate.payment.writtenDate
        )
        source.refunds = Array(refundRows(at: transaction, candidate).prefix(Self.maxRefundRows))
        self[transaction].booked = 1
        self[transaction].source = source
    }

    private func refundRows(at key: DonorDigest, _ candidate: ImportCandidate) -> [ImportLinks.Refund] {
        let known = self[key].source?.refunds ?? []
        return known + candidate.refunds.filter { !known.map(\.id).contains($0.id) }
    }

    /// A gift that staff have voided stays void.
    private mutating func update(_ old: OfflineGift, at key: DonorDigest, _ candidate: ImportCandidate) {
        guard !old.isVoid else { return }
        var gift = old
        let (payment, refunds) = (candidate.payment, refundRows(at: key, candidate))
        if candidate.action == .void {
            (gift.voidedAt, gift.row) = (now, nil)
            self[key].booked -= 1
        } else if candidate.action == .book, let source = self[key].source,
            (source.donor, source.writtenDate, old.money.amount) != (
                candidate.donor, payment.writtenDate, payment.entry.amount
            )
        {
            (gift.voidedAt, gift.row) = (now, nil)
            let contact = source.donor == candidate.donor ? old.contact : nil
            var replacement = newGift(payment.entry, from: contact)
            (replacement.importID, replacement.row) = (old.importID, key)
            if old.money == replacement.money, old.refunds.allSatisfy({ $0.date >= replacement.date }) {
                replacement.refunds = old.refunds.map {
                    OfflineRefund(date: $0.date, amount: $0.amount, recordedAt: now)
                }
            }
            deduct(refunds, candidate, from: &replacement)
            insert(replacement, from: contact == nil ? payment.entry.donor : nil)
            register(replacement, candidate, as: key)
        } else {
            deduct(refunds, candidate, from: &gift)
            self[key].source?.refunds = Array(refunds.prefix(Self.maxRefundRows))
            if candidate.action == .book, let donor = payment.entry.donor { batch.restated.append((gift, donor)) }
        }
        guard gift != old else { return }
        change(gift)
        batch.upload.updated += 1
    }

    /// Raises a gift's refunds to what the files say. They never fall, so an older export revives nothing.
    private func deduct(_ rows: [ImportLinks.Refund], _ candidate: ImportCandidate, from gift: inout OfflineGift) {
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

    private mutating func newGift(_ entry: OfflineGiftEntry, from contact: DonorID?) -> OfflineGift {
        let id = OfflineGiftID(ids.removeFirst())
        return OfflineGift(
            id,
            entry,
            from: contact,
            to: upload.event,
            of: upload.organization,
            in: upload.currency,
            at: now
        )
    }

    private mutating func insert(_ gift: OfflineGift, from donor: ContactDetails?) {
        batch.added.append((gift, donor))
        operations += DonorBook.operations(for: gift, from: donor)
    }

    private mutating func change(_ gift: OfflineGift) {
        (gifts[gift.id], batch.changed[gift.id]) = (gift, gift)
        operations += Self.operationsPerChange
    }
}
