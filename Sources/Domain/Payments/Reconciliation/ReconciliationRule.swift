import DomainCore
import DomainLedger

/// Checks that the stored totals are the sums of the balance entries, and that each entry has its transfers.
struct ReconciliationRule: GlobalVerificationRule {
    private static let name = "reconciliation"

    private var stored: EntryTotals?
    private var summed = EntryTotals()
    /// For each currency, the gateway's payouts according to the entries, minus those according to the ledger.
    private var unbookedPayouts = CurrencySums()

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .ledgerIdentity:
            var reader = item.key
            if try reader.text() == "reconciliation" { stored = try item.record(ReconciliationProgress.self).totals }
            return []
        case .balanceEntries:
            let entry: BalanceEntry = try item.record()
            summed.add(entry)
            if entry.kind == .payout, entry.outcome != .foreign, let settled = entry.settled {
                unbookedPayouts.add(-settled.amount, settled.currency)
            }
            return Self.expectations(of: entry)
        case .unmatchedCharges:
            try item.require(ReconciliationKeys.unmatched(item.record(UnmatchedCharge.self).intent))
            return []
        case .transfers:
            let transfer: Transfer = try item.record()
            guard transfer.label == .settlement else { return [] }
            let isReturn = if case .platform(.bank, _) = transfer.credit { true } else { false }
            unbookedPayouts.add(isReturn ? transfer.money.amount : -transfer.money.amount, transfer.money.currency)
            return []
        default: return nil
        }
    }

    private static func expectations(of entry: BalanceEntry) -> [Expectation] {
        var all = entry.transfers.map { id in
            Expectation(name, transfer: id, "transfer \(id) of balance transaction \(entry.id)") {
                (transfer: Transfer) in transfer.state == .posted
            }
        }
        if entry.outcome == .suspense, entry.kind == .charge, let intent = entry.intent {
            let label = "the booking of unmatched charge \(intent)"
            all.append(Expectation(name, PaymentKeys.unmatched(intent), label) { (_: UnmatchedIntent) in true })
        }
        return all
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        stored = later.stored ?? stored
        summed.add(later.summed)
        unbookedPayouts.add(later.unbookedPayouts)
    }

    func conclude(_ report: inout VerificationReport) {
        var stored = stored ?? EntryTotals()
        stored.unknownFields = UnknownFields()
        if stored != summed {
            report.breach(
                Self.name,
                "the totals of \(stored.count) balance transactions are not those of the \(summed.count) entries"
            )
        }
        for money in unbookedPayouts.all {
            report.breach(Self.name, "the gateway's payouts and their transfers differ by \(money)")
        }
    }
}
