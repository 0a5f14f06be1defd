package import DomainCore

extension Table {
    static let accountCounters = Table(0xCC)
    static let counterBackfill = Table(0xCD)
}

extension AnalyticsCapability {
    package static let tables: [any DeclaredTables] = [
        TableDeclaration(
            .accountCounters,
            "account-checkpoints",
            key: "event │ fund",
            value: .record(AccountHistory.Checkpoint.self),
            personalData: .none,
            where: .length(9...9)
        ),
        TableDeclaration(
            .accountCounters,
            "account-counters",
            key: "event │ fund │ block",
            value: .record(AccountHistory.Block.self),
            personalData: .none,
            where: .length(17...17)
        ),
        TableDeclaration(
            .counterBackfill,
            "event-counter-state",
            key: "",
            value: .bytes("whether the backfill is complete"),
            personalData: .none
        ),
    ]
}
