import DomainCore

/// When a rehearsal is carried over into the live cluster, no table of this capability is copied: its money was test
/// money.
extension PaymentsCapability: CarryOverProvider {
    package static let droppedTables = [
        "earlier-test-money", "ledger-identity", "reconciliation-progress", "reconciliation-run", "debtors",
        "debt-settlements", "write-offs", "external-refunds", "top-ups", "unsettled-amounts", "top-up-totals",
        "event-payouts", "disputes", "payments", "unmatched-intents", "refunds", "spent-funds", "open-refund-counts",
        "guest-liabilities", "payout-flags", "balance-entries", "card-declines", "unmatched-charges",
        "associate-payouts", "rebuilt-charges", "fee-reserves", "gateway-payouts", "gateway-payout-lines",
        "gateway-payout-shares", "banked-funds", "order-movements", "collected-tax",
    ]
}
