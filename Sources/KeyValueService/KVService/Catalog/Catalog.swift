import KVStore

/// The list of namespaces at one timestamp.
///
///     03 │ 00               the name of the cluster that began the epoch
///        │ 01 │ name        a namespace
///        │ 02 │ id          its measured usage
///        │ 03 │ id          counter: the bytes written to it
///        │ 04 │ id          the name of a deleted namespace whose rows remain
///        │ 05 │ id          counter: the bytes of the outcomes written to it
///        │ 06 │ id          its ``UsageLedger``, which only a measurement reads
struct Catalog: Sendable {
    enum Table: UInt8 {
        case epoch, namespaces, usage, written, deleted, outcomes, ledger
    }

    struct Deleted: Sendable {
        let id: NamespaceID
        let name: String
        let deletedAt: Timestamp
    }

    static let epochKey = [KeySpace.namespaceCatalog, Table.epoch.rawValue]

    static func key(of name: String) -> [UInt8] { [KeySpace.namespaceCatalog, Table.namespaces.rawValue] + name.utf8 }

    static func key(_ table: Table, _ id: NamespaceID) -> [UInt8] {
        [KeySpace.namespaceCatalog, table.rawValue] + id.rawValue.bytes
    }

    static func range(_ table: Table) -> KeyRange { KeyRange(prefix: [KeySpace.namespaceCatalog, table.rawValue]) }

    private(set) var timestamp = Timestamp.zero
    /// The start of an unbroken history: the commit of the first namespace, or the first commit after a restore or a
    /// recovery. Cursors, leases and tokens are valid only within their epoch. Zero before the first namespace.
    private(set) var epoch = Timestamp.zero
    /// A restored cluster always has another name than the one that was backed up.
    private var cluster = ""
    /// By name.
    private(set) var namespaces: [Namespace] = []
    private(set) var deleted: [Deleted] = []

    init() {}

    init(in snapshot: Snapshot) async throws {
        timestamp = snapshot.timestamp
        var usage: [NamespaceID: NamespaceUsage] = [:]
        for item in try await snapshot.entries(in: KeyRange(Self.epochKey, Self.range(.ledger).lower)) {
            let id = NamespaceID(UInt64(bytes: item.key.suffix(8)))
            switch item.key.dropFirst().first.flatMap(Table.init) {
            case .epoch:
                epoch = item.entry.version
                cluster = try Row(item.entry, count: 0).text
            case .namespaces: namespaces.append(try Namespace(item.entry, epoch: epoch))
            case .usage: usage[id] = try NamespaceUsage(item.entry)
            case .written: usage[id, default: NamespaceUsage()].written = item.entry.sum ?? 0
            case .outcomes: usage[id, default: NamespaceUsage()].outcomes.written = item.entry.sum ?? 0
            case .deleted:
                deleted.append(Deleted(id: id, name: try Row(item.entry, count: 0).text, deletedAt: item.entry.version))
            case .ledger, nil: break
            }
        }
        for index in namespaces.indices { namespaces[index].usage = usage[namespaces[index].id] ?? NamespaceUsage() }
    }

    /// Whether the data were restored or recovered since the epoch began.
    func needsNewEpoch(cluster: String, recoveredAt: Timestamp) -> Bool {
        epoch > .zero && (cluster != self.cluster || epoch < recoveredAt)
    }
}
