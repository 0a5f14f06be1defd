package import DomainCore
import DomainEvents
package import KVStore

/// Offline payments for a sale that a card or wallet has already paid. Staff must return all of this money.
///
/// The sale does not list such a payment, so its price, receipt, invoice and refunds remain those of the online
/// payment. The first surplus payment has the sale's id, so one lookup shows whether any exists.
extension StaffOrders {
    func addSurplus(
        _ entry: OfflineSale.Entry,
        to sale: Reservation,
        newID: ReservationID,
        in txn: Transaction
    ) async throws -> OfflineSale {
        guard let organization = try await txn.event(sale.event)?.organizationID else { throw DomainError.notFound }
        let isFirst = try await txn.record(OfflineSale.self, at: OfflineSale.key(sale.id, of: organization)) == nil
        let id = isFirst ? sale.id : newID
        let payment = try await OfflineSale(entry, id: id, for: sale, of: organization, at: txn.now())
        try await save(payment, replacing: nil, in: txn)
        return payment
    }
}

extension Reservation {
    /// Whether a card or wallet has paid for the reservation, even if the payment was refunded later.
    package var isPaidOnline: Bool { isSold && sale != nil }
}

extension Snapshot {
    /// Returns the offline payments of a sale that was paid online, oldest first. It checks no permission.
    package func surplusPayments(of sale: Reservation, _ organization: OrganizationID) async throws -> [OfflineSale] {
        guard sale.isPaidOnline, try await get(OfflineSale.key(sale.id, of: organization).bytes) != nil else {
            return []
        }
        let payments = all(OfflineSale.ofEvent, under: OfflineSale.list(of: sale.event, organization))
        return try await payments.collect().map(\.record).filter { $0.order == sale.id }.reversed()
    }
}
