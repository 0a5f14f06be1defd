package import DomainCore
import KVStore

extension Table {
    package static let orders = Table(0xDC)
    static let orderHistory = Table(0xDD)
    static let orderIndexes = Table(0xDE)
    static let orderCodeTries = Table(0xDF)
    static let ordersOfEvents = Table.extended(413)
}

extension Orders {
    static let tables: [any DeclaredTables] = [
        Order.table,
        OrderHistoryEntry.declaration,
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

extension OrderHistoryEntry {
    static let declaration = TableDeclaration(
        .orderHistory,
        "order-history",
        key: "order │ sequence",
        value: .record(OrderHistoryEntry.self),
        personalData: .none,
        references: { OrderKeys.order(OrderID(try $0.number(at: 0))) }
    )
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
        indexes: [lists, byEvent],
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

    /// Lists a seller's orders by the events that their requesters have named.
    package static let byEvent = TableIndex<Self>(
        .ordersOfEvents,
        "orders-of-events",
        key: "organization │ event │ newest order first",
        value: .record(OrderEntry.self),
        backfill: Backfill("orders-of-events", since: 9),
        entries: { order in
            guard let event = order.details.event else { return [] }
            let list = OrderKeys.orders(of: order.organization, at: event)
            return [IndexEntry(list.appendingNewestFirst(order.id), OrderEntry(order.id))]
        },
        record: { OrderKeys.order(try $0.record(OrderEntry.self).id) }
    )
}
