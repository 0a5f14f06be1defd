import DomainCore
import DomainDonors
import KVStore

/// Follows the stored decisions of lines, and stores new ones.
extension BatchPlanner {
    /// The operations that write a decision and its index entries.
    private static let operationsPerDecision = 5

    /// Returns the stored decision that accounts for a row's money, unless staff have ticked an ignored row again.
    func finalDecision(of candidate: ImportCandidate) -> LineDecision? {
        guard let decision = candidate.id.flatMap({ decisions[$0] }), decision.kind.isFinal else { return nil }
        let isRevoked =
            decision.kind == .ignored && upload.layout?.rules?.retickedLines.contains(candidate.line) == true
        return isRevoked ? nil : decision
    }

    /// Records that this import contains a decided line, so that undoing another import keeps the decision.
    mutating func join(_ decision: LineDecision, _ candidate: ImportCandidate) {
        guard !isTrial else { return }
        var joined = decision
        joined.add(.init(upload: upload.id, line: candidate.line), balance: candidate.payment.balance)
        batch.decisions.append(joined)
        operations += Self.operationsPerDecision
    }

    /// Stores a decision, unless the row already has a final decision or has no ``LineID``.
    mutating func decide(
        _ kind: LineDecision.Kind,
        _ candidate: ImportCandidate,
        gift: OfflineGiftID? = nil,
        target: MoneyReference? = nil
    ) {
        guard var decision = newDecision(kind, candidate) else { return }
        decision.gift = gift
        decision.target = target
        decision.donor = decision.offlineGift.flatMap { gifts[$0]?.contact }
        batch.decisions.append(decision)
        operations += Self.operationsPerDecision
    }

    private func newDecision(_ kind: LineDecision.Kind, _ candidate: ImportCandidate) -> LineDecision? {
        guard !isTrial, let id = candidate.id, finalDecision(of: candidate) == nil else { return nil }
        var decision = LineDecision(kind, id, candidate.payment, layout: candidate.layout, in: upload)
        if let earlier = decisions[id], earlier.kind == kind { decision = earlier }
        decision.payer = candidate.payer
        if decision.answeredAt == nil { decision.standingOrder = candidate.standingOrder }
        if kind == .open || kind == .ignored && candidate.isInStatement {
            decision.text = BankText(candidate.payment)
        }
        if kind != .recorded, candidate.answer != nil, let match = candidate.question?.match {
            decision.declined = [match.id]
        }
        decision.add(.init(upload: upload.id, line: candidate.line), balance: candidate.payment.balance)
        return decision
    }

    /// Plans a row that has a final decision. It can only add a refund to the decision's gift.
    mutating func follow(_ decision: LineDecision, _ candidate: ImportCandidate) {
        verdict = Verdict(standing: .known, gift: decision.offlineGift?.rawValue)
        guard candidate.mayResemble, let gift = decision.refundableGift.flatMap({ gifts[$0] }) else { return }
        verdict.addsRefund = addRefunds(of: candidate, to: gift)
    }

    /// Plans a row that no earlier import contains, according to the answer that staff gave.
    ///
    /// - Parameter transaction: The free slot for its gift.
    mutating func planNew(_ candidate: ImportCandidate, as transaction: DonorDigest?) {
        if let match = candidate.confirmedMatch, adopt(match, candidate, as: transaction) { return }
        guard candidate.action == .book else { return }
        guard candidate.answer?.isPayment == true, let question = candidate.question, let due = question.due,
            let decision = newDecision(.payment, candidate)
        else { return book(candidate, as: transaction) }
        var entry = candidate.payment.entry
        var gift = newGift(entry, from: nil, to: candidate.event)
        deduct(candidate.refunds, candidate, from: &gift)
        entry.refunds = gift.refunds
        entry.donor = candidate.details
        let contact = candidate.assignedDonor?.id
        batch.payment = LinePayment(
            decision: decision,
            due: due,
            amount: question.dueAmount,
            entry: entry,
            contact: contact,
            returnsExcess: candidate.answer == .overpay
        )
    }

    /// Ties a row to the recorded money that staff have confirmed, instead of booking a gift. Returns false if the
    /// match is a gift whose import has been undone since the preview.
    private mutating func adopt(_ match: MoneyReference, _ candidate: ImportCandidate, as slot: DonorDigest?) -> Bool {
        if match.kind == .offlineGift {
            guard let gift = gifts[OfflineGiftID(match.id)] else { return false }
            _ = addRefunds(of: candidate, to: gift)
            if let slot, gift.row != nil { register(gift, candidate, as: slot) }
        }
        decide(.recorded, candidate, target: match)
        if candidate.id == nil, let content = candidate.contents.first {
            self[ImportedRow.aliasKey(of: content, for: match.id, secrets)].booked = 1
        }
        hasAdopted = true
        return true
    }

    /// Returns whether the gift has changed.
    private mutating func addRefunds(of candidate: ImportCandidate, to old: OfflineGift) -> Bool {
        var gift = old
        if !gift.isVoid { deduct(candidate.refunds, candidate, from: &gift) }
        guard gift != old else { return false }
        change(gift)
        batch.upload.updated += 1
        return true
    }
}
