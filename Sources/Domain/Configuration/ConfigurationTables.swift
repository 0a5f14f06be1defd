package import DomainCore

extension Table {
    package static let configuration = Table(0xD0)
    package static let configurationHistory = Table(0xD1)
    package static let settingHistory = Table(0xD2)
}

extension ConfigurationCapability {
    package static let tables: [any DeclaredTables] = [
        ConfigurationChange.table,
        // Both kinds of rows share a table, so that one scan reads all that a node polls for.
        TableDeclaration(
            .configuration,
            "configuration",
            key: "0 or node",
            value: .bytes("the current configuration, or the version that a node has applied"),
            personalData: .none
        ),
    ]
}

extension ConfigurationChange: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .configurationHistory,
            "configuration-history",
            key: "newest version first │ name",
            value: .record(Self.self),
            personalData: .erased("the author and the comment are removed")
        ),
        indexes: [ofSetting],
        key: { ConfigurationKeys.change($0.version, of: $0.name) }
    )

    static let ofSetting = TableIndex<Self>(
        .settingHistory,
        "setting-history",
        key: "name │ newest version first",
        value: .record(ConfigurationEntry.self),
        entries: { change in
            guard let name = change.name else { return [] }
            let entry = ConfigurationEntry(name, version: change.version, value: change.value)
            return [IndexEntry(ConfigurationKeys.entry(change.version, of: name), entry)]
        },
        record: { row in
            let entry: ConfigurationEntry = try row.record()
            return ConfigurationKeys.change(entry.version, of: entry.name)
        }
    )
}
