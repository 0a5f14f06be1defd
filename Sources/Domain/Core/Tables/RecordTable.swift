/// A record with indexes or timers. It is written only by `Transaction.insert(_:)`, `save` and `remove`.
package protocol TableRecord: Record {
    static var table: RecordTable<Self> { get }
}

/// The key of a record, and everything that is derived from it.
package final class RecordTable<R: Record>: DeclaredTables {
    package let declarations: [TableDeclaration]
    package let key: @Sendable (R) -> DomainKey
    let indexes: [TableIndex<R>]
    let timers: [RecordTimer<R>]

    /// - Parameter tables: The tables that `key` chooses from; usually one.
    package init(
        _ tables: TableDeclaration...,
        indexes: [TableIndex<R>] = [],
        timers: [RecordTimer<R>] = [],
        key: @escaping @Sendable (R) -> DomainKey
    ) {
        self.key = key
        self.indexes = indexes
        self.timers = timers
        let definition = RecordDefinition(
            indexes: indexes.map(\.definition),
            timerKinds: timers.map(\.kind),
            key: { key(try $0.record()) },
            timers: { row in try timers.compactMap { $0.job(try row.record()) } }
        )
        var tables = tables
        for number in tables.indices { tables[number].records = definition }
        declarations = tables + indexes.map(\.declaration)
    }
}

/// A ``RecordTable`` without its record type.
package struct RecordDefinition: Sendable {
    package let indexes: [IndexDefinition]
    package let timerKinds: [JobKind]
    let key: @Sendable (ScannedEntry) throws -> DomainKey
    let timers: @Sendable (ScannedEntry) throws -> [TimerJob]
}
