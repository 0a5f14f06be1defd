internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Reverses an import's changes of other records, last first, and then deletes its gifts.
extension GiftImports {
    /// A gift, its contact and their index entries, usually.
    private static let operationsPerRemoval = 25
    /// Pages of other gifts that one batch may pass.
    private static let maxPagesPerBatch = 20

    func planUndo(_ upload: GiftImport, operations: Int, _ snapshot: Snapshot) async throws -> ImportBatch {
        let count = max(1, operations / Self.operationsPerRemoval)
        if upload.changeCount > 0 { return try await planReversal(upload, count: count, snapshot) }
        var listed = try await page(of: upload, after: upload.undoCursor, snapshot)
        for _ in 1..<Self.maxPagesPerBatch {
            guard let next = listed.next, !listed.items.contains(where: { $0.record.importID == upload.id }) else {
                break
            }
            listed = try await page(of: upload, after: next, snapshot)
        }
        let own = listed.items.indices.filter { listed.items[$0].record.importID == upload.id }
        let taken = own.prefix(count)
        let gifts = taken.map { listed.items[$0].record }
        var batch = ImportBatch(upload: upload, removed: gifts.map(\.id))
        // Lets later imports book these rows again.
        batch.rows = try await snapshot.importedRows(gifts.compactMap(\.row), of: upload)
        for digest in gifts.compactMap(\.row) { batch.rows[digest]?.booked -= 1 }
        batch.upload.undoCursor = taken.count < own.count ? taken.last.map { listed.places[$0] } : listed.next
        // Later imports may have replaced or refunded its gifts, so these figures only show the progress.
        batch.upload.booked = max(0, upload.booked - gifts.count)
        batch.upload.bookedSum = max(0, gifts.reduce(upload.bookedSum) { $0 - $1.money.amount + $1.refunded })
        if batch.upload.undoCursor == nil {
            (batch.upload.status, batch.upload.booked, batch.upload.bookedSum) = (.undone, 0, 0)
            if upload.isPlanned { batch.upload.updated = 0 }
        }
        return batch
    }

    private func page(
        of upload: GiftImport,
        after cursor: [UInt8]?,
        _ snapshot: Snapshot
    ) async throws -> Page<Stored<OfflineGift>> {
        let (organization, request) = (upload.organization, PageRequest(limit: Self.batchRows, after: cursor))
        if upload.undoesInAllCauses {
            return try await snapshot.records(under: DonorKeys.rows(.offlineGifts, of: organization), request)
        }
        let list = DonorKeys.gifts(to: upload.event, of: organization)
        return try await snapshot.page(OfflineGift.byEvent, under: list, request)
    }

    private func planReversal(_ upload: GiftImport, count: Int, _ snapshot: Snapshot) async throws -> ImportBatch {
        var batch = ImportBatch(upload: upload)
        let list = snapshot.all(ImportChange.self, under: DonorKeys.changes(of: upload))
        let listed = try await list.collect(limit: count).items.map(\.record)
        // A change of donors came from a whole batch, and takes one.
        let ofGifts = listed.prefix(while: \.donors.isEmpty)
        batch.changes = Array(ofGifts.isEmpty ? listed.prefix(1) : ofGifts)
        if listed.isEmpty { batch.upload.changeCount = 0 }
        let stored = try await snapshot.gifts(of: batch.changes, upload)
        batch.rows = try await snapshot.importedRows(batch.changes.flatMap(\.rows).map(\.digest), of: upload)
        for change in batch.changes {
            if let id = change.gift {
                // The import that booked the gift has been undone, with its rows.
                guard let old = stored[id] else { continue }
                var gift = batch.changed[id]?.new ?? old
                gift.row = change.oldRow
                if change.isVoided { gift.voidedAt = nil }
                for refund in change.addedRefunds {
                    if let index = gift.refunds.lastIndex(of: refund) { gift.refunds.remove(at: index) }
                }
                batch.changed[id] = (old, gift)
            }
            if let id = change.replacement { batch.removed.append(id) }
            for row in change.rows {
                batch.rows[row.digest, default: ImportedRow(upload.id)].booked -= Int(row.added)
                batch.rows[row.digest]?.source = row.oldSource
            }
        }
        return batch
    }

    // MARK: Later changes

    /// - Throws: `import-changed-since` if a gift is no longer as the import left it.
    func checkReversible(_ upload: GiftImport) async throws {
        guard upload.status == .done else { return }
        let snapshot = try await context.database.snapshot()
        let refunded = DonorKeys.giftsRefundedByHand(in: upload.id, of: upload.organization)
        if let gift = try await snapshot.all(OfflineGift.refundedByHand, under: refunded).collect(limit: 1).items.first
        {
            let detail = "You have since recorded a refund of \(gift.record.mention). Remove that refund first."
            throw DomainError(.conflict, "import-changed-since", detail)
        }
        // Only the import's last change of a gift or a row says how it left it.
        var (seenGifts, seenRows): (Set<OfflineGiftID>, Set<DonorDigest>) = ([], [])
        var pages = snapshot.all(ImportChange.self, under: DonorKeys.changes(of: upload))
        while let changes = try await pages.nextPage()?.items.map(\.record) {
            let rows = try await snapshot.importedRows(changes.flatMap(\.rows).map(\.digest), of: upload)
            let gifts = try await snapshot.gifts(of: changes, upload, and: rows.values.compactMap(\.source?.gift))
            for change in changes where change.gift.map({ gifts[$0] != nil }) ?? true {
                if let gift = (change.replacement ?? change.gift).flatMap({ gifts[$0] }),
                    seenGifts.insert(gift.id).inserted, let event = Self.laterEvent(of: gift, after: change)
                {
                    throw try await refusal(upload, change, gift, event, snapshot)
                }
                if let id = change.gift { seenGifts.insert(id) }
                for row in change.rows where seenRows.insert(row.digest).inserted {
                    guard let id = rows[row.digest]?.source?.gift, id != row.holder, let gift = gifts[id] else {
                        continue
                    }
                    throw try await refusal(upload, change, gift, "booked under the same transaction id", snapshot)
                }
            }
        }
    }

    private static func laterEvent(of gift: OfflineGift, after change: ImportChange) -> String? {
        if gift.refunded != change.refunded { return "refunded, or its refund reversed," }
        if change.replacement != nil { return gift.isVoid ? "voided or replaced" : nil }
        // A gift that staff have voided keeps its row, and stays void.
        return gift.isVoid && !change.isVoided && gift.row == nil && change.oldRow != nil ? "voided or replaced" : nil
    }

    private func refusal(
        _ upload: GiftImport,
        _ change: ImportChange,
        _ gift: OfflineGift,
        _ event: String,
        _ snapshot: Snapshot
    ) async throws -> DomainError {
        let advice =
            try await laterImport(touching: gift, than: upload, snapshot).map {
                "by import \($0.id) of \($0.createdAt.utcDay). Undo that import first."
            } ?? "by hand. Reverse that first, or correct the import's gifts one by one."
        let detail = "Line \(change.line) cannot be undone: \(gift.mention) has since been \(event) \(advice)"
        return DomainError(.conflict, "import-changed-since", detail)
    }

    private func laterImport(
        touching gift: OfflineGift,
        than upload: GiftImport,
        _ snapshot: Snapshot
    ) async throws -> GiftImport? {
        let all = snapshot.all(GiftImport.byOrganization, under: DonorKeys.imports(of: upload.organization))
        var booker: GiftImport?
        for other in try await all.collect().map(\.record) where other.id != upload.id && other.status == .done {
            guard other.confirmedAt ?? other.createdAt >= upload.confirmedAt ?? upload.createdAt else { continue }
            if other.id == gift.importID { booker = other }
            guard other.changeCount > 0 else { continue }
            for try await change in snapshot.all(ImportChange.self, under: DonorKeys.changes(of: other))
            where change.record.gift == gift.id || change.record.replacement == gift.id {
                return other
            }
        }
        return booker
    }
}

extension OfflineGift {
    fileprivate var mention: String { "the gift of \(money.text(in: .english)) on \(date) (\(id))" }
}

extension Snapshot {
    fileprivate func importedRows(
        _ digests: [DonorDigest],
        of upload: GiftImport
    ) async throws -> [DonorDigest: ImportedRow] {
        let keys = digests.map { DonorKeys.row($0, of: upload.organization) }
        let found = zip(digests, try await optionalRecords(ImportedRow.self, at: keys))
        return Dictionary(found.compactMap { digest, row in row.map { (digest, $0) } }) { first, _ in first }
    }

    fileprivate func gifts(
        of changes: [ImportChange],
        _ upload: GiftImport,
        and others: [OfflineGiftID] = []
    ) async throws -> [OfflineGiftID: OfflineGift] {
        let ids = Set(changes.flatMap { [$0.gift, $0.replacement] }.compactMap(\.self) + others).sorted()
        let keys = ids.map { DonorKeys.gift($0, of: upload.organization) }
        let found = try await optionalRecords(OfflineGift.self, at: keys).compactMap(\.self)
        return Dictionary(uniqueKeysWithValues: found.map { ($0.id, $0) })
    }
}
