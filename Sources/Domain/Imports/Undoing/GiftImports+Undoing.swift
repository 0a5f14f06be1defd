import DomainCore
import DomainDonors
import DomainNotifications
import DomainTickets
import KVStore

/// Plans the undo of an import. The undo reverses the import's changes to other records, last first, and then deletes
/// the import's gifts and decisions. ``ImportJob`` commits one planned batch at a time.
///
/// Money that something relies on stays: see ``BookedMoney``. A gift that another import also contains passes to
/// that import. A change to an earlier gift cannot stay in this way, so `checkReversible` refuses the whole undo before
/// it starts if such a change can no longer be reversed.
extension GiftImports {
    /// The usual number of operations that delete a gift, its contact and their index entries.
    private static let operationsPerRemoval = 25
    /// The most pages of other imports' gifts that one batch may skip.
    private static let maxPagesPerBatch = 20

    /// Plans the next batch. The order is: changes to earlier records, the parts of lines that the
    /// ``BankAccountKeeper`` has booked, the import's gifts, and its decisions with their sales.
    func planUndo(_ upload: GiftImport, operations: Int, _ snapshot: Snapshot) async throws -> ImportBatch {
        let count = max(1, operations / Self.operationsPerRemoval)
        if upload.changeCount > 0 { return try await planReversal(upload, count: count, snapshot) }
        if upload.hasUndoneGifts { return try await planDecisionRemoval(upload, count: count, snapshot) }
        if upload.undoCursor == nil, let batch = try await planPartReversal(upload, snapshot) { return batch }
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
        var batch = try await planRemoval(of: gifts, upload, snapshot)
        batch.upload.undoCursor = taken.count < own.count ? taken.last.map { listed.places[$0] } : listed.next
        // Later imports may have replaced or refunded its gifts, so these figures only show the progress.
        batch.upload.booked = max(0, upload.booked - gifts.count)
        batch.upload.bookedSum = max(0, gifts.reduce(upload.bookedSum) { $0 - $1.money.amount + $1.refunded })
        if batch.upload.undoCursor == nil {
            batch.upload.booked = 0
            batch.upload.bookedSum = 0
            if upload.hasDecisions { batch.upload.hasUndoneGifts = true } else { batch.upload.status = .undone }
            if upload.isPlanned { batch.upload.updated = 0 }
        }
        return batch
    }

    /// Reverses one line's deposit, bounce, refund or Gift Aid payment. Outgoing money is reversed first, because a
    /// remaining refund or bounce would make the undo keep the gift or the deposit.
    private func planPartReversal(_ upload: GiftImport, _ snapshot: Snapshot) async throws -> ImportBatch? {
        guard upload.hasDecisions else { return nil }
        let list = snapshot.all(
            LineDecision.byImport,
            under: DecisionKeys.lines(in: upload.id, of: upload.organization)
        )
        let lines = try await list.collect { stored in
            stored.record.appearances.count == 1 && stored.record.parts.contains(where: \.isKeepers)
        }
        guard var line = lines.map(\.record).min(by: { $0.money.amount < $1.money.amount }) else { return nil }
        var batch = ImportBatch(upload: upload)
        let booked = try await BookedMoney(lines: [line], in: upload, snapshot, context)
        let isShared = booked.mayBeInUnlistedImport(line)
        let kept = isShared ? line.parts.filter(\.isKeepers) : booked.changedParts(of: line)
        for part in kept {
            guard let id = part.target else { continue }
            batch.upload.keep(
                KeptMoney(id, amount: part.amount, on: line.date, because: isShared ? .otherImport : .staff)
            )
        }
        batch.reversed = line
        batch.reversed?.parts.removeAll(where: kept.contains)
        line.parts.removeAll(where: \.isKeepers)
        batch.decisions = [line]
        return batch
    }

    private func planRemoval(
        of gifts: [OfflineGift],
        _ upload: GiftImport,
        _ snapshot: Snapshot
    ) async throws -> ImportBatch {
        var batch = ImportBatch(upload: upload)
        batch.rows = try await snapshot.importedRows(gifts.compactMap(\.row), of: upload)
        let booked = try await BookedMoney(gifts: gifts, rows: batch.rows, in: upload, snapshot, context)
        batch.keptDonors = booked.donors
        for gift in gifts {
            let heir = booked.heir(of: gift, gift.row.flatMap { batch.rows[$0] })
            let id = MoneyReference(gift.id)
            let own = booked.reason(toKeep: id) ?? (heir == nil ? nil : .otherImport)
            guard let reason = own ?? booked.line(thatBooked: gift).flatMap({ booked.reason(toKeep: $0) })
            else {
                batch.remove(gift)
                continue
            }
            batch.heirs[gift.id] = heir
            var kept = KeptMoney(id, amount: gift.money.amount, on: gift.date, because: reason)
            kept.isKeptWithLine = own == nil
            batch.upload.keep(kept)
        }
        return batch
    }

    /// Removes the import from its decisions. A decision stays if another import contains its line, or if money that
    /// the decision booked stays.
    private func planDecisionRemoval(_ upload: GiftImport, count: Int, _ snapshot: Snapshot) async throws -> ImportBatch
    {
        var batch = ImportBatch(upload: upload)
        let list = snapshot.all(
            LineDecision.byImport,
            under: DecisionKeys.lines(in: upload.id, of: upload.organization)
        )
        let decisions = try await list.page(PageRequest(limit: count)).items.map(\.record)
        // A line that another import contains stays in any case, and only its sales must be listed.
        let lines = decisions.filter { $0.appearances.count == 1 || !$0.created(.sale).isEmpty }
        let booked = try await BookedMoney(lines: lines, in: upload, snapshot, context)
        for stored in decisions where batch.removedSales.isEmpty {
            var decision = stored
            decision.appearances.removeAll { $0.upload == upload.id }
            let sales = booked.sales(of: stored)
            // A gift that is left although nothing relies on it has passed to another import.
            let hasGift = !booked.gifts(of: stored).isEmpty
            let isShared = !decision.appearances.isEmpty || !sales.isEmpty && booked.mayBeInUnlistedImport(stored)
            let reason = isShared ? .otherImport : booked.reason(toKeep: stored) ?? (hasGift ? .otherImport : nil)
            guard let reason else {
                batch.removedDecisions.append(stored)
                batch.removedSales = sales.map(\.id)
                continue
            }
            batch.decisions.append(decision)
            for sale in sales where stored.appearances.first?.upload == upload.id {
                let id = MoneyReference(sale)
                let own = isShared ? reason : booked.reason(toKeep: id)
                var kept = KeptMoney(id, amount: sale.money.amount, on: stored.date, because: own ?? reason)
                kept.isKeptWithLine = own == nil
                batch.upload.keep(kept)
            }
        }
        if decisions.isEmpty {
            batch.upload.status = .undone
            batch.upload.hasDecisions = false
            batch.upload.payments = 0
        }
        return batch
    }

    private func page(
        of upload: GiftImport,
        after cursor: [UInt8]?,
        _ snapshot: Snapshot
    ) async throws -> Page<Stored<OfflineGift>> {
        let organization = upload.organization
        let request = PageRequest(limit: Self.batchRows, after: cursor)
        if upload.undoesInAllCauses {
            return try await snapshot.records(under: DonorKeys.rows(.offlineGifts, of: organization), request)
        }
        let list = DonorKeys.gifts(to: upload.event, of: organization)
        return try await snapshot.page(OfflineGift.byEvent, under: list, request)
    }

    private func planReversal(_ upload: GiftImport, count: Int, _ snapshot: Snapshot) async throws -> ImportBatch {
        var batch = ImportBatch(upload: upload)
        let list = snapshot.all(ImportChange.self, under: ImportKeys.changes(of: upload))
        let listed = try await list.page(PageRequest(limit: count)).items.map(\.record)
        // A change of donors was made by a whole batch, so reversing it also takes a whole batch.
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
                if let amount = change.oldAmount { gift.setAmount(amount) }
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
        // Only the import's last change to a gift or a row shows the state in which the import left it.
        var seenGifts: Set<OfflineGiftID> = []
        var seenRows: Set<DonorDigest> = []
        var pages = snapshot.all(ImportChange.self, under: ImportKeys.changes(of: upload))
        while let changes = try await pages.nextPage()?.items.map(\.record) {
            let rows = try await snapshot.importedRows(changes.flatMap(\.rows).map(\.digest), of: upload)
            let gifts = try await snapshot.gifts(of: changes, upload, and: rows.values.compactMap(\.source?.gift))
            try await checkDependents(of: changes, gifts, upload, snapshot)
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

    /// Refuses the undo if anything relies on a change to an earlier gift, which cannot pass to another import.
    private func checkDependents(
        of changes: [ImportChange],
        _ gifts: [OfflineGiftID: OfflineGift],
        _ upload: GiftImport,
        _ snapshot: Snapshot
    ) async throws {
        let changed = changes.compactMap { change -> (change: ImportChange, gift: OfflineGift)? in
            guard let id = change.gift, gifts[id] != nil,
                change.replacement != nil || change.oldAmount != nil || !change.addedRefunds.isEmpty
            else { return nil }
            return gifts[change.replacement ?? id].map { (change, $0) }
        }
        let rows = try await snapshot.importedRows(changed.compactMap(\.gift.row), of: upload)
        let booked = try await BookedMoney(
            gifts: changed.map(\.gift),
            rows: rows,
            in: upload,
            snapshot,
            context
        )
        let confirmed = (upload.confirmedAt ?? upload.createdAt, upload.id)
        for (change, gift) in changed {
            let later = booked.holders(of: gift, gift.row.flatMap { rows[$0] }).last { id in
                booked.imports[id].map { ($0, id) > confirmed } == true
            }
            let isUsed = change.replacement != nil && booked.isInUse(MoneyReference(gift.id))
            let wouldShrink = change.oldAmount.map { $0 < gift.money.amount } ?? false
            let event: String
            if let later {
                event = "listed again by import \(later). Undo that import first."
            } else if isUsed {
                event = "deposited or attached to a promise. Correct the gift instead."
            } else if wouldShrink, booked.hasWriteOff(after: gift.id) {
                event = "followed by a write-off of the rest of its promise. Undo the write-off first."
            } else {
                continue
            }
            let detail = "Line \(change.line) cannot be undone: \(gift.mention) has since been \(event)"
            throw DomainError(.conflict, "import-changed-since", detail)
        }
    }

    /// Describes, for an error message, what has happened to a gift since a change. Returns nil if nothing has.
    private static func laterEvent(of gift: OfflineGift, after change: ImportChange) -> String? {
        if gift.refunded != change.refunded { return "refunded, or its refund reversed," }
        if gift.isCorrected, change.replacement != nil || change.oldAmount != nil { return "corrected" }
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
        let all = snapshot.all(GiftImport.byOrganization, under: ImportKeys.imports(of: upload.organization))
        var booker: GiftImport?
        for other in try await all.collect().map(\.record) where other.id != upload.id && other.status == .done {
            guard other.confirmedAt ?? other.createdAt >= upload.confirmedAt ?? upload.createdAt else { continue }
            if other.id == gift.importID { booker = other }
            guard other.changeCount > 0 else { continue }
            for try await change in snapshot.all(ImportChange.self, under: ImportKeys.changes(of: other))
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
    func importedRows(
        _ digests: [DonorDigest],
        of upload: GiftImport
    ) async throws -> [DonorDigest: ImportedRow] {
        let keys = digests.map { ImportKeys.row($0, of: upload.organization) }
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
