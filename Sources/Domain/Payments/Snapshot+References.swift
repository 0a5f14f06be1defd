package import DomainCore
package import KVStore

/// Batched reads of the records that transfers refer to by id alone. Unknown ids are omitted.
extension Snapshot {
    package func payments(withIDs ids: [PaymentID]) async throws(TransactionError) -> [Payment] {
        let owners: [PayerOf?] = try await optionalRecords(at: ids.map(PaymentKeys.payer))
        return try await payments(zip(ids, owners).compactMap { id, owner in owner.map { (id, $0.payer) } }).map(
            \.record
        )
    }

    package func refunds(withIDs ids: [RefundID]) async throws(TransactionError) -> [Refund] {
        let owners: [PayerOf?] = try await optionalRecords(at: ids.map(RefundKeys.payer))
        return try await refunds(zip(ids, owners).compactMap { id, owner in owner.map { (id, $0.payer) } }).map(
            \.record
        )
    }

    package func payouts(withIDs ids: [PayoutID]) async throws(TransactionError) -> [Payout] {
        let entries: [PayoutIndexEntry?] = try await optionalRecords(at: ids.map(PayoutKeys.event))
        let payouts: [Stored<Payout>] = try await records(at: entries.compactMap { $0?.payoutKey })
        return payouts.map(\.record)
    }

    /// Returns the card payment of each top-up, or nil for a top-up through the built-in gateway.
    package func paymentIDs(ofTopUps ids: [(TransferID, UserID)]) async throws(TransactionError) -> [PaymentID?] {
        let topUps: [TopUp?] = try await optionalRecords(at: ids.map { WalletKeys.topUp($0, of: $1) })
        return topUps.map { $0?.payment }
    }

    /// Returns a page of the payouts of any events, newest first.
    package func payouts(of events: [EventID], _ page: PageRequest) async throws -> Page<Payout> {
        if events.isEmpty { return Page(items: [], places: [], next: nil) }
        return try await entries(under: events.map { PayoutKeys.payouts(of: $0) }, page).map {
            try Stored<Payout>($0.entry, at: $0.key).record
        }
    }
}
