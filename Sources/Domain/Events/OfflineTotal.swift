package import DomainCore
package import KVStore

/// An event's memo account: the gifts that its organizers received outside the platform, less the voided ones.
///
/// It is not part of the ledger, because the platform never holds this money. Nothing can be refunded, matched or paid
/// out from it.
package struct OfflineTotal: Hashable, Sendable {
    /// The sum, in minor units of the event's currency.
    package let amount: Int64
    package let count: Int64
}

extension EventKeys {
    package static func offlineAmount(_ id: EventID) -> DomainKey { offlineTotal(id).appending(byte: 0) }

    package static func offlineCount(_ id: EventID) -> DomainKey { offlineTotal(id).appending(byte: 1) }

    private static func offlineTotal(_ id: EventID) -> DomainKey {
        DomainKey(.offlineTotals, in: Bucket(of: id)).appending(id)
    }
}

extension Snapshot {
    /// Returns the memo accounts of events, in the same order.
    package func offlineTotals(of events: [EventID]) async throws(TransactionError) -> [OfflineTotal] {
        let values = try await counters(events.flatMap { [EventKeys.offlineAmount($0), EventKeys.offlineCount($0)] })
        return events.indices.map { OfflineTotal(amount: values[2 * $0], count: values[2 * $0 + 1]) }
    }
}
