package import DomainCore

extension Table {
    static let ledgerIdentity = Table(0x08)
    static let debtors = Table(0x24)
    static let debtSettlements = Table(0x25)
    static let writeOffs = Table(0x26)
    static let externalRefunds = Table(0x27)
    static let topUps = Table(0x30)
    static let unsettledTopUps = Table(0x31)
    static let takenIn = Table(0x32)
    static let payouts = Table(0x33)
    static let payoutEvents = Table(0x34)
    static let payoutList = Table(0x35)
    static let disputes = Table(0x36)
    package static let payments = Table(0x38)
    static let payers = Table(0x39)
    static let unmatchedIntents = Table(0x3A)
    package static let refunds = Table(0x3B)
    static let refundPayers = Table(0x3C)
    static let refundsOfEvents = Table(0x3D)
    static let spentFunds = Table(0x3E)
    static let openRefunds = Table(0x3F)
    package static let guestLiabilities = Table(0x74)
    static let payoutFlags = Table(0x80)
    static let balanceEntries = Table(0x87)
    static let cardDeclines = Table(0x88)
    static let waitingEntries = Table(0x89)
    static let unmatchedCharges = Table(0x8A)
    static let associatePayouts = Table(0xE4)
    static let feeReserves = Table.extended(145)
}

extension PaymentsCapability {
    package static let tables: [any DeclaredTables] = paymentTables + outflowTables + debtTables + reconciliationTables

    private static let paymentTables: [any DeclaredTables] = [
        Payment.table,
        DeclinedCard.table,
        OrderMovement.table,
        CollectedTax.table,
        TableDeclaration(
            .topUps,
            "top-ups",
            key: "user │ newest top-up first",
            value: .record(TopUp.self),
            personalData: .retained("the books: amounts, and ids of Gala and the gateway")
        ),
        TableDeclaration(.unsettledTopUps, "unsettled-amounts", key: "user", value: .counter, personalData: .none),
        TableDeclaration(.takenIn, "top-up-totals", key: "user", value: .counter, personalData: .none),
        TableDeclaration(
            .unmatchedIntents,
            "unmatched-intents",
            key: "intent",
            value: .record(UnmatchedIntent.self),
            personalData: .none
        ),
        TableDeclaration(
            .ledgerIdentity,
            "ledger-identity",
            key: "“identity”",
            value: .record(LedgerIdentityRecord.self),
            personalData: .none,
            where: .text("identity")
        ),
        TableDeclaration(
            .ledgerIdentity,
            "earlier-test-money",
            key: "“test-money”",
            value: .record(EarlierTestMoney.self),
            personalData: .none,
            where: .text("test-money")
        ),
    ]

    private static let outflowTables: [any DeclaredTables] = [
        Refund.table,
        Payout.table,
        TableDeclaration(
            .externalRefunds,
            "external-refunds",
            key: "payer │ payment │ gateway's id",
            value: .record(ExternalRefund.self),
            personalData: .none
        ),
        TableDeclaration(
            .disputes,
            "disputes",
            key: "payer │ payment │ gateway's id",
            value: .record(Dispute.self),
            personalData: .retained("the books: amounts, and ids of Gala and the gateway")
        ),
        TableDeclaration(.spentFunds, "spent-funds", key: "event │ fund │ use", value: .counter, personalData: .none),
        TableDeclaration(.feeReserves, "fee-reserves", key: "event │ fund", value: .counter, personalData: .none),
        BankedFunds.table,
        TableDeclaration(.openRefunds, "open-refund-counts", key: "event", value: .counter, personalData: .none),
        TableDeclaration(
            .payoutFlags,
            "payout-flags",
            key: "event, or 0 and associate │ payment",
            value: .record(PayoutFlag.self),
            personalData: .none
        ),
    ]

    private static let debtTables: [any DeclaredTables] = [
        // These two tables list accounts whose balances readers must check. A balance is a counter, which has no index.
        TableDeclaration(
            .debtors,
            "debtors",
            key: "debtor │ currency",
            value: .record(DebtAccount.self),
            personalData: .none
        ),
        TableDeclaration(
            .guestLiabilities,
            "guest-liabilities",
            key: "payer │ currency",
            value: .record(DebtAccount.self),
            personalData: .retained("ids; a payer to whom money is owed cannot be erased")
        ),
        TableDeclaration(
            .debtSettlements,
            "debt-settlements",
            key: "newest settlement first",
            value: .record(DebtSettlement.self),
            personalData: .retained("the books: ids, amounts and admins' reasons")
        ),
        TableDeclaration(
            .writeOffs,
            "write-offs",
            key: "debtor │ currency",
            value: .record(WriteOffs.self),
            personalData: .none
        ),
    ]

    private static let reconciliationTables: [any DeclaredTables] = [
        BalanceEntry.table, GatewayPayout.table, GatewayPayout.lines, GatewayPayout.shares, RebuiltCharge.table,
        TableDeclaration(
            .unmatchedCharges,
            "unmatched-charges",
            key: "intent",
            value: .record(UnmatchedCharge.self),
            personalData: .none
        ),
        TableDeclaration(
            .ledgerIdentity,
            "reconciliation-progress",
            key: "“reconciliation”",
            value: .record(ReconciliationProgress.self),
            personalData: .none,
            where: .text("reconciliation")
        ),
        TableDeclaration(
            .ledgerIdentity,
            "reconciliation-run",
            key: "“reconciliation-run”",
            value: .record(ReconciliationRun.self),
            personalData: .none,
            where: .text("reconciliation-run")
        ),
    ]
}

extension TableDeclaration.KeyPattern {
    /// Matches a key that consists of one string. Only the length is compared, which includes two terminating bytes.
    fileprivate static func text(_ name: String) -> Self { .length((name.utf8.count + 2)...(name.utf8.count + 2)) }
}
