import DomainAccounts
package import DomainCore
package import DomainDonors
import DomainTickets
import KVStore

extension GiftImports {
    package struct NewDecision: Sendable {
        let kind: LineDecision.Kind
        /// The recorded money that the line is, or the invoice or promise that it pays.
        let target: UInt64?
        /// The kind of the target. A buyer's promise has the id of their order, so an id without a kind means the
        /// invoice.
        package var targetKind: MoneyReference.Kind?
        /// The donor, if the line is a gift. Nil keeps the donor of the line's present gift.
        let donor: DonorChoice?

        package init(_ kind: LineDecision.Kind, target: UInt64?, donor: DonorChoice?) {
            self.kind = kind
            self.target = target
            self.donor = donor
        }
    }

    /// Changes a line's decision, and removes what the earlier decision booked. Requires a manager or an owner.
    /// Idempotent.
    ///
    /// Repeating the present decision declines the line's alternatives, so that it is no longer listed as a duplicate.
    ///
    /// `line` is the line's number in the import's file. The change is one transaction, and is refused while any import
    /// of the organization is running or being undone. The kind `open` returns a statement's line to the undecided
    /// lines, which only ``decide(_:of:by:)`` can decide.
    ///
    /// - Throws: ``DomainError`` `not-found`, `invalid`, `import-running` or `import-changed-since`.
    package func decide(line: Int, of id: GiftImportID, _ new: NewDecision, by user: UserID) async throws {
        _ = try await context.database.transact { txn in
            let old = try await find(id, user, txn).record
            let organization = old.organization
            try await txn.requireNoImport(of: organization)
            let snapshot = try await DonorBook.open([organization], in: txn, context.database)
            let list = DecisionKeys.lines(in: id, of: organization).appending(UInt64(line))
            let stored = try await snapshot.decisions(under: [list], of: organization)[0]
            guard let current = try await review(stored, in: old, snapshot).first else { throw DomainError.notFound }

            var batch = ImportBatch(upload: old)
            batch.upload.actor = user
            try await plan(new, replacing: current, &batch, snapshot)
            if batch.decisions == stored, batch.reassigned == nil { return }
            do {
                // The batch counts a payment as unpaid if its amount is no longer due.
                guard try await batch.write(in: txn, context).unpaid == old.unpaid else { throw Self.unknownTarget }
            } catch is ImportBatch.Overtaken {
                throw Self.moneyInUse
            }
            if batch.decisions.first?.parts.isEmpty != false { try await txn.count(current.decision, in: id, sign: -1) }
            try await txn.touchContactBook(of: organization)
            try await context.services.recordActivity(
                ActivityAction("import-line-changed", "changed the decision about an imported line"),
                by: user,
                for: organization,
                subject: id.rawValue,
                amount: current.decision.money,
                in: txn
            )
        }
    }

    private static let moneyInUse = DomainError(
        .conflict,
        "import-changed-since",
        "A refund, bounce, deposit, promise, write-off, correction or other line relies on this line's money. "
            + "Change that first, or correct the payment itself."
    )

    private static let unknownTarget = DomainError.invalid(
        "/targetId",
        "unknown-value",
        "must be one of the line's alternatives or, for a payment, an invoice or promise that is still due"
    )

    private func plan(
        _ new: NewDecision,
        replacing current: DecidedLine,
        _ batch: inout ImportBatch,
        _ snapshot: Snapshot
    ) async throws {
        let old = current.decision
        let upload = batch.upload
        if new.kind == .open { return try await planReopening(current, &batch, snapshot) }
        if let rule = Self.violatedRule(changing: old, to: new.kind) {
            throw DomainError.invalid("/decision", "unknown-value", rule)
        }
        let donor = try await new.donor?.resolved(under: "", of: upload.organization, snapshot)
        let gift = try await snapshot.offlineGifts(withIDs: old.gift.map { [$0] } ?? [], of: upload.organization)
            .compactMap(\.self).first
        var decision = old
        decision.declined = current.alternatives.filter { !$0.id.kind.isDue }.map(\.id.id)
        let isSameDonor = new.kind != .gift || donor.map { $0.id != nil && $0.id == gift?.contact } ?? true
        let paidKind: MoneyReference.Kind = old.order == nil ? .promise : .invoice
        let isSameTarget =
            [nil, old.order ?? old.target?.id].contains(new.target) && [nil, paidKind].contains(new.targetKind)
        if new.kind == old.kind, isSameDonor, isSameTarget {
            return batch.decisions.append(decision)
        }
        if new.kind == .gift, old.kind == .gift, let gift, let donor {
            try await planMemory(of: &decision, &batch, snapshot)
            batch.reassigned = (gift.id, donor)
            return batch.decisions.append(decision)
        }
        try await planRemoval(of: old, &batch, snapshot)
        if old.kind == .recorded, let denied = old.target { decision.declined.append(denied.id) }
        try await planMemory(of: &decision, &batch, snapshot)
        decision.reset(to: new.kind)
        // Other kinds of decision may concern a sale, and an erasure would not find the text of a sale's line.
        if new.kind == .gift || new.kind == .ignored { decision.text = old.text }
        let payer = old.gift == nil ? old.text?.payer : nil
        let entry = OfflineGiftEntry(
            amount: old.money.amount,
            date: old.date,
            method: upload.layout?.rules?.isBank == true ? .transfer : gift?.method ?? .other,
            donor: (donor == nil ? payer : donor?.name).map { ContactDetails(name: $0) },
            reference: gift?.reference
        )
        switch new.kind {
        case .gift:
            let contact = donor == nil ? gift?.contact : donor?.id
            decision.gift = try await planGift(entry, from: contact, replacing: gift, &batch, snapshot)
        case .payment:
            let catalog = try await MoneyCatalog(for: upload, from: old.date.daysSince1970, snapshot, context)
            guard
                let due = catalog.due.first(where: {
                    $0.id.id == new.target && $0.id.kind == new.targetKind ?? $0.id.kind
                })
            else { throw Self.unknownTarget }
            let amount = min(due.money.amount, entry.amount)
            batch.payment = LinePayment(
                decision: decision,
                due: due.id,
                amount: amount,
                entry: entry,
                contact: donor?.id
            )
            return
        case .recorded:
            decision.target = current.alternatives.map(\.id).first { $0.id == new.target && !$0.kind.isDue }
            if decision.target == nil { throw Self.unknownTarget }
        case .ignored, .refund, .unchanged, .open: break
        }
        batch.decisions.append(decision)
    }

    private static func violatedRule(changing old: LineDecision, to kind: LineDecision.Kind) -> String? {
        if old.kind == .open { return "cannot be set for an undecided line: decide it on the page Bank" }
        if !old.kind.isFinal { return "cannot be changed for a line that refunds or contradicts another line's gift" }
        if old.money.amount < 0 { return "can only be open, in a bank statement, for a line of money that went out" }
        return kind.isFinal ? nil : "must be gift, payment, recorded, ignored or open"
    }

    private func planReopening(_ line: DecidedLine, _ batch: inout ImportBatch, _ snapshot: Snapshot) async throws {
        var decision = line.decision
        guard batch.upload.isStatement, decision.kind.isFinal || decision.kind == .open else {
            let rule = "can be open only for a bank's line that has not changed another line's gift"
            throw DomainError.invalid("/decision", "unknown-value", rule)
        }
        try await planRemoval(of: decision, &batch, snapshot)
        try await planMemory(of: &decision, &batch, snapshot)
        decision.reset(to: .open)
        decision.text = line.decision.text ?? BankText(describing: line.subject)
        batch.decisions.append(decision)
    }

    /// Preserves what staff asked to remember or forget with a line, before the line's decision is changed.
    private func planMemory(of line: inout LineDecision, _ batch: inout ImportBatch, _ snapshot: Snapshot) async throws
    {
        line.formerAnswer = try await snapshot.rememberedAnswers(of: [line], line.organization)[line.id]
        if let donor = line.formerAnswer?.donor { batch.keptDonors.insert(donor) }
    }

    private func planGift(
        _ entry: OfflineGiftEntry,
        from contact: DonorID?,
        replacing old: OfflineGift?,
        _ batch: inout ImportBatch,
        _ snapshot: Snapshot
    ) async throws -> OfflineGiftID {
        let upload = batch.upload
        let now = snapshot.timestamp.instant
        var gift = try await upload.newGift(entry, from: contact, to: old?.event ?? upload.event, at: now, context)
        gift.certifiedElsewhere = old?.certifiedElsewhere ?? gift.certifiedElsewhere
        batch.added.append((gift, entry.donor))
        if let contact { batch.keptDonors.insert(contact) }
        return gift.id
    }

    /// Plans the removal of what a decision booked. Receipts, claims, orders and promises adjust to the removal.
    ///
    /// - Throws: `import-changed-since` if something relies on that money.
    private func planRemoval(
        of decision: LineDecision,
        _ batch: inout ImportBatch,
        _ snapshot: Snapshot
    ) async throws {
        let booked = try await BookedMoney(lines: [decision], in: batch.upload, snapshot, context)
        if booked.preventsChange(of: decision) { throw Self.moneyInUse }
        let gifts = booked.gifts(of: decision)
        batch.removedSales = booked.sales(of: decision).filter { $0.payment.status != .removed }.map(\.id)
        batch.reversed = decision
        batch.keptDonors = booked.donors
        batch.rows = try await snapshot.importedRows(gifts.compactMap(\.row), of: batch.upload)
        for gift in gifts { batch.remove(gift) }
    }
}

extension LineDecision {
    fileprivate mutating func reset(to new: Kind) {
        kind = new
        gift = nil
        target = nil
        order = nil
        donor = nil
        parts = []
        text = nil
        answer = nil
    }
}

extension Transaction {
    func requireNoImport(of organization: OrganizationID) async throws {
        let book = try await record(ContactBook.self, at: DonorKeys.book(of: organization))?.record
        guard book?.activeImport == nil else { throw DomainError.importRunning }
    }
}
