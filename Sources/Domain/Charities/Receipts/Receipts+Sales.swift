import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
package import DomainTickets
package import KVStore

extension Receipts {
    /// Returns the receipt of a sale, or nil unless the sale is paid in full. While its money is due back to the buyer,
    /// returns the cancelled copy, which has no number if no receipt was issued. The method issues or replaces the
    /// receipt first if its job has not run yet. The caller must check permission.
    ///
    /// - Parameter snapshot: The snapshot that the reservation was read from, or a later one.
    package func receipt(of reservation: Reservation, in snapshot: Snapshot) async throws -> Receipt? {
        guard reservation.isPricedSale else { return nil }
        let snapshot = snapshot.remembering()
        guard let current = try await snapshot.reservation(reservation.id, of: reservation.holder),
            let (organization, targets) = try await snapshot.registerTargets(for: [current]).first,
            var draft = targets[0].draft
        else { return nil }
        if targets[0].isWithdrawn {
            draft.cancelledAt = snapshot.timestamp.instant
            draft.isCertifiable = false
        }
        return try await register(targets[0], of: organization, snapshot) ?? draft
    }
}

extension Reservation {
    /// The ``ReceiptLine/gift`` of the reservation's receipt.
    var receiptID: UInt64 { sale?.rawValue ?? id.rawValue }
}

extension Snapshot {
    func registerUpdates(for sales: [Reservation]) async throws -> [RegisterUpdate] {
        let cached = remembering()
        var updates: [RegisterUpdate] = []
        for (id, targets) in try await cached.registerTargets(for: sales.filter(\.isPricedSale)) {
            updates.append(try await RegisterUpdate(targets, of: id, cached))
        }
        return updates
    }

    /// Returns the targets by organization. The number of round trips does not depend on the number of sales.
    func registerTargets(for sales: [Reservation]) async throws -> [(OrganizationID, [RegisterTarget])] {
        var found: [OrganizationID: [RegisterTarget]] = [:]
        for event in try await requiredEvents(Set(sales.map(\.event)).sorted()) {
            let id = event.organizationID
            let own = sales.filter { $0.event == event.id }
            var keys = ReceiptDrafter.usualReads(for: [], of: id) + [ReceiptKeys.series(of: id)]
            for sale in own {
                keys += sale.typeKeys + [.user(sale.holder), ReceiptKeys.latest(ofGift: sale.receiptID, of: id)]
                if let transfer = sale.sale { keys.append(LedgerKeys.transfer(transfer)) }
            }
            _ = try await entries(at: keys)
            let drafter = try await ReceiptDrafter(of: id, self)
            for sale in try await self.sales(own, of: event) {
                found[id, default: []].append(try await drafter.target(of: sale, event))
            }
        }
        return found.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}

extension RecordView {
    /// Returns nil if the buyer is erased.
    func buyerName(of sale: Reservation) async throws -> String? {
        if sale.isKeptByStaff { return sale.statedName }
        return try await disclose(.acting(sale.holder)).name.map { sale.guest?.name ?? $0 }
    }
}
