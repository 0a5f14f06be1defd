package import DomainCore

extension Table {
    package static let orders = Table(0xDC)
    static let orderHistory = Table(0xDD)
    static let orderIndexes = Table(0xDE)
    static let orderCodeTries = Table(0xDF)
}

extension Orders {
    static let tables: [any DeclaredTables] = [
        Order.table,
        TableDeclaration(
            .orderHistory,
            "order-history",
            key: "order │ sequence",
            value: .record(OrderHistoryEntry.self),
            personalData: .none,
            references: { OrderKeys.order(OrderID(try $0.number(at: 0))) }
        ),
        TableDeclaration(
            .orderCodeTries,
            "order-code-tries",
            key: "order",
            value: .record(OrderCodeTries.self),
            personalData: .none,
            references: { OrderKeys.order(OrderID(try $0.number(at: 0))) }
        ),
    ]
}

extension Order: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .orders,
            "orders",
            key: "order",
            value: .record(Self.self),
            personalData: .erased("without place, address, skills, recipient, note and managers' reasons")
        ),
        indexes: [lists],
        timers: [deadlineTimer],
        key: { OrderKeys.order($0.id) }
    )

    static let lists = TableIndex<Self>(
        .orderIndexes,
        "order-lists",
        key: "kind of owner │ owner │ list │ newest order first",
        value: .record(OrderEntry.self),
        entries: { OrderKeys.entries(of: $0) },
        record: { OrderKeys.order(try $0.record(OrderEntry.self).id) }
    )
}
