package import DomainCore
package import KVStore

/// An event's memo account: the gifts that its organizers received outside the platform, less the voided ones and the
/// refunds that staff have recorded.
///
/// It is not part of the ledger, because the platform never holds this money. The platform cannot refund, match or pay
/// out anything from it.
package struct OfflineTotal: Hashable, Sendable {
    /// The sum, in minor units of the event's currency.
    package let amount: Int64
    package let count: Int64
}

/// The keys of one part of an ``OfflineTotal``.
///
/// Changes are counted in the organization's bucket, with the gifts, so that they commit in one phase. Those that were
/// stored below level 4 stay in the event's bucket.
package struct OfflineCounters {
    package let amount: DomainKey
    package let count: DomainKey

    /// - Parameter organization: Nil for the part in the event's bucket.
    package init(of event: EventID, in organization: OrganizationID?) {
        let prefix = DomainKey(.offlineTotals, in: organization.map { Bucket(of: $0) } ?? Bucket(of: event))
            .appending(event)
        let first: UInt8 = organization == nil ? 0 : 2
        amount = prefix.appending(byte: first)
        count = prefix.appending(byte: first + 1)
    }

    package static func both(of event: EventID, _ organization: OrganizationID) -> [Self] {
        [Self(of: event, in: nil), Self(of: event, in: organization)]
    }

    /// Returns both amounts, followed by both counts.
    package static func keys(of event: EventID, _ organization: OrganizationID) -> [DomainKey] {
        let parts = both(of: event, organization)
        return parts.map(\.amount) + parts.map(\.count)
    }
}

extension Snapshot {
    /// Returns the memo accounts of an organization's events, in the same order.
    package func offlineTotals(
        of events: [EventID],
        _ organization: OrganizationID
    ) async throws(TransactionError) -> [OfflineTotal] {
        let values = try await counters(events.flatMap { OfflineCounters.keys(of: $0, organization) })
        func sum(at index: Int) -> Int64 { values[index] &+ values[index + 1] }
        return events.indices.map { OfflineTotal(amount: sum(at: 4 * $0), count: sum(at: 4 * $0 + 2)) }
    }
}
