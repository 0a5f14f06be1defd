import DomainAccounts
import DomainCore
import DomainEvents
import KVStore

extension Snapshot {
    /// Returns the risk that a payout repeats an earlier one that was lost in the latest gap in the cluster's data: a
    /// period whose writes a restore or a recovery has lost. Only the bank's records can show whether it does.
    ///
    /// The risk ends for a fund or an associate once an administrator has accepted it for one payout, and has paid that
    /// payout.
    func riskOfGap(for payout: Payout) async throws(TransactionError) -> PayoutRisk? {
        guard let gap = try await dataGaps().recent.last else { return nil }
        let created: Instant?
        if let associate = payout.associate {
            created = try await user(associate)?.createdAt
        } else {
            created = try await storedEvent(payout.event).map { $0.record.made ?? $0.version.instant }
        }
        if let created, created > gap.until { return nil }
        let risk = PayoutRisk(
            .dataGap,
            extent: gap.until.milliseconds,
            "\(gap.text) Check in the bank's records that this recipient was not paid in that time."
        )
        let list = payout.associate.map(PayoutKeys.payouts(ofAssociate:)) ?? PayoutKeys.payouts(of: payout.event)
        let isChecked = try await allRecords(Payout.self, under: list).map(\.record).contains {
            $0.status == .paid && $0.purse == payout.purse && $0.hasAccepted(risk)
        }
        return isChecked ? nil : risk
    }
}
