import DomainCore
package import KVStore

extension Table {
    static let balanceEntrySources = Table.extended(167)
    static let balanceEntryIntents = Table.extended(186)
}

/// Indexes that lead from the gateway's ids to what reconciliation has seen. With them, a search finds a payment by the
/// id of its charge, refund or dispute, and an import recognizes the rows that are charges of this site.
///
/// A *source* is the gateway's object that has caused a balance transaction.
extension BalanceEntry {
    static let bySource = TableIndex<BalanceEntry>(
        .balanceEntrySources,
        "balance-entry-sources",
        key: "charge, refund or dispute │ gateway's id",
        backfill: .gatewayPayouts,
        entries: { entry in
            guard entry.isOwn, let source = entry.source else { return [] }
            return [IndexEntry(list(ofSource: source).appending(entry.id))]
        },
        record: key(listedIn:)
    )

    static let byIntent = TableIndex<BalanceEntry>(
        .balanceEntryIntents,
        "balance-entry-intents",
        key: "intent │ gateway's id",
        backfill: .chargeIntents,
        entries: { entry in
            guard entry.kind == .charge, entry.isOwn, let intent = entry.intent else { return [] }
            return [IndexEntry(list(ofIntent: intent).appending(entry.id))]
        },
        record: key(listedIn:)
    )

    /// Whether the entry belongs to a charge, and has not been found to be foreign. A waiting entry counts.
    fileprivate var isOwn: Bool { intent != nil && outcome != .foreign }

    @Sendable private static func key(listedIn row: ScannedEntry) throws -> DomainKey {
        var key = row.key
        _ = try key.text()
        return ReconciliationKeys.entry(try key.text())
    }

    fileprivate static func list(ofIntent id: String) -> DomainKey {
        DomainKey(.balanceEntryIntents, in: Bucket(of: id)).appending(id)
    }

    fileprivate static func list(ofSource id: String) -> DomainKey {
        DomainKey(.balanceEntrySources, in: Bucket(of: id)).appending(id)
    }
}

extension Snapshot {
    /// Returns those of the ids that reconciliation has found to belong to this site. An id may name an intent, a
    /// charge or a balance transaction.
    package func reconciledCharges(among ids: [String]) async throws -> Set<String> {
        let transactions = ids.filter { $0.hasPrefix("txn_") }
        let entries: [BalanceEntry?] = try await optionalRecords(at: transactions.map(ReconciliationKeys.entry))
        var found = Set(zip(transactions, entries).filter { $1?.isOwn == true }.map(\.0))
        let lists = ids.filter { !$0.hasPrefix("txn_") }.map {
            $0.hasPrefix("pi_") ? BalanceEntry.list(ofIntent: $0) : BalanceEntry.list(ofSource: $0)
        }
        try await forEachPage(in: lists.map(\.range)) { entries in
            for entry in entries {
                var key = try ScannedEntry(entry).key
                found.insert(try key.text())
            }
        }
        return found
    }

    /// Returns the intent of a charge, refund, dispute or balance transaction that reconciliation has seen. For any
    /// other id, including that of an intent, the result is nil.
    package func intent(ofGatewayID id: String) async throws -> String? {
        // The gateway's ids have a prefix, such as `ch_`. Any other search term needs no read.
        guard id.contains("_") else { return nil }
        if let entry = try await record(BalanceEntry.self, at: ReconciliationKeys.entry(id)) {
            return entry.record.intent
        }
        return try await all(BalanceEntry.bySource, under: BalanceEntry.list(ofSource: id)).collect().first?.record
            .intent
    }
}
