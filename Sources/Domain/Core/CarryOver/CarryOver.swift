package import KVStore

/// Reduces the rows of a rehearsal (a cluster in test mode) to what its organizers have set up, as the first data of a
/// live cluster.
///
/// A ``CarryOverProvider`` must list every table, so a new one neither brings test money along nor vanishes unnoticed.
///
/// Going live restores a backup that is filtered in this way, so nodes need no route that deletes money.
package struct CarryOver {
    /// Marks the rows as a new beginning, so that their restore records no ``DataGap``. The restore deletes it.
    package static let marker = DomainKey(.settings, in: Bucket(0)).appending("carried-over")

    private static let droppedCoreTables = [
        "worker-leases", "maintenance-lease", "jobs", "dead-jobs", "job-queues", "queued-jobs", "erasures", "requests",
        "outbox", "backfill-progress", "incidents",
    ]

    /// The tables that no capability lists. A row in such a table fails the carry-over.
    package let unlistedTables: Set<String>
    private let descriptions: [String: String]
    private var leftBehind: Set<String> = []
    private let catalog: TableCatalog
    private let rules: [String: CarriedTable]
    private let indexes: Set<String>
    private var records: [(row: ScannedEntry, rule: CarriedTable)] = []
    private var indexEntries: [(row: ScannedEntry, record: DomainKey)] = []
    /// Applications' data has no test money, so it is kept whole.
    private var namespaceRows: [EntryPage.Entry] = []
    private var erasedUsers: Set<UserID> = []

    /// - Precondition: Every listed table is declared and listed once. A carried table has no timers, because jobs are
    ///   not carried.
    package init(_ capabilities: [any Capability.Type]) {
        let providers = capabilities.compactMap { $0 as? any CarryOverProvider.Type }
        let all = CarriedTable.unchanged("backfill-states") + providers.flatMap { $0.carriedTables }
        let described = providers.flatMap { $0.tablesToSetUpAgain }
        let dropped = Self.droppedCoreTables + providers.flatMap { $0.droppedTables }
        let rules = Dictionary(uniqueKeysWithValues: all.map { ($0.name, $0) })
        catalog = TableCatalog(capabilities)
        let tables = catalog.declarations.filter { rules[$0.name] != nil }
        var unlisted = Set(catalog.declarations.filter { $0.index == nil }.map(\.name))
        for name in all.map(\.name) + described.map(\.key) + dropped {
            guard unlisted.remove(name) != nil else { preconditionFailure("\(name) is undeclared or listed twice") }
        }
        unlistedTables = unlisted
        descriptions = Dictionary(uniqueKeysWithValues: described.map { ($0.key, $0.value) })
        precondition(tables.allSatisfy { $0.records?.timerKinds.isEmpty ?? true }, "a carried table has timers")
        indexes = Set(tables.flatMap { $0.records?.indexes ?? [] }.map(\.name))
        self.rules = rules
    }

    /// Takes one row of the rehearsal's snapshot. Only those of carried tables stay in memory.
    package mutating func read(_ entry: EntryPage.Entry) throws {
        let space = entry.key.first
        if space == KeySpace.namespaceCatalog || space == KeySpace.namespaces { return namespaceRows.append(entry) }
        if space == KeySpace.operators { leftBehind.insert("the keys under /v1/kv") }
        guard space == DomainKey.space else { return }
        let row = try ScannedEntry(entry)
        guard let position = catalog.position(of: row.key) else { return }
        let table = catalog.declarations[position]
        if let rule = rules[table.name] {
            records.append((row, rule))
        } else if let index = table.index, indexes.contains(index.name) {
            indexEntries.append((row, try index.recordKey(row)))
        } else if row.table == .erasures {
            erasedUsers.insert(try row.record(Erasure.self).user)
        } else if let description = descriptions[table.name] {
            leftBehind.insert(description)
        } else if unlistedTables.contains(table.name) {
            throw RecordError("the table \(table.name) does not declare whether it is carried over")
        }
    }

    /// Describes what people have entered in the rehearsal, and must enter again. Complete after `finish`.
    package var toSetUpAgain: [String] { leftBehind.sorted() }

    /// Returns the live cluster's rows, in key order.
    package mutating func finish(newSigningKey: @escaping () -> CarriedRows.SigningKey) throws -> [EntryPage.Entry] {
        var live = CarriedRows(newSigningKey: newSigningKey, erasedUsers: erasedUsers)
        for (row, rule) in records { try rule.carry(row, &live) }
        for step in live.finalSteps { step(&live) }
        leftBehind.formUnion(live.leftBehind)
        for (row, record) in indexEntries where live.entries[record.bytes] != nil { try live.keep(row) }
        for row in namespaceRows { live.entries[row.key] = row.entry }
        if let version = records.first?.row.version {
            live.entries[Self.marker.bytes] = StoredEntry(.bytes([1]), version: version)
        }
        return live.entries.sorted { $0.key.lexicographicallyPrecedes($1.key) }
            .map { EntryPage.Entry(key: $0.key, entry: $0.value) }
    }
}
