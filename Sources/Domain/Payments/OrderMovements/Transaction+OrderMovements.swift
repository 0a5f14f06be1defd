import DomainCore
package import DomainLedger
package import KVStore

extension Transaction {
    /// Stores a movement and counts its tax.
    package func note(_ movement: OrderMovement) async throws(TransactionError) {
        try await insert(movement)
        if let tax = CollectedTax(movement) { try add(tax.money.amount, to: tax.key.bytes) }
    }

    /// Stores the movement for an associate's paid payout, repayment or write-off. Ignores transfers of other accounts.
    package func noteMovement(ofAssociate transfer: Transfer) async throws(TransactionError) {
        switch (transfer.debit, transfer.credit) {
        case (.associate, _), (_, .associate):
            if let movement = OrderMovement(transfer, at: try await now()) { try await note(movement) }
        default: break
        }
    }

    /// Marks movements as booked, and returns those that no other transaction has taken.
    package func takeForBooking(_ movements: [OrderMovement]) async throws -> [OrderMovement] {
        var taken: [OrderMovement] = []
        for old in movements where try await record(at: old.key)?.record == old {
            var movement = old
            movement.isBooked = true
            try await save(movement, replacing: old)
            taken.append(movement)
        }
        return taken
    }
}

extension Snapshot {
    /// Returns the oldest movements that no charity has booked, as many as fit into a commit.
    package func unbookedOrderMovements() async throws -> (batch: [OrderMovement], hasMore: Bool) {
        let page = try await all(OrderMovement.unbooked, under: OrderMovement.unbookedKey)
            .page(PageRequest(limit: Reconciliation.batchSize))
        return (page.items.map(\.record), page.next != nil)
    }
}
