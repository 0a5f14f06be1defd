import DomainCore
import DomainEvents
import KVStore

extension Payments {
    /// Returns the fee record of a new payment, or nil if the platform bears its fees. It always bears those of top-ups
    /// and of associates' orders.
    func fees(for order: CardOrder) -> RecipientFees? {
        guard recipientsBearFees, [.donation, .reservation].contains(order.purpose.kind) else { return nil }
        return RecipientFees()
    }
}

extension Payment {
    /// Whether events bear this payment's fees. False until the payment has succeeded.
    package var recipientsBearFees: Bool { fees?.shares.isEmpty == false }

    /// Changes the recipients' fees, adjusts the events' reserves, and schedules the deduction. Does nothing if the
    /// platform bears the fees. The caller saves the payment.
    mutating func updateFees(
        in txn: Transaction,
        _ change: (inout RecipientFees) -> Void
    ) async throws(TransactionError) {
        guard let old = fees else { return }
        var new = old
        change(&new)
        guard new != old else { return }
        let before = old.reserves(of: money)
        for (index, reserve) in new.reserves(of: money).enumerated() {
            let share = new.shares[index]
            let difference = reserve - (before.isEmpty ? 0 : before[index])
            if difference != 0 {
                try txn.add(
                    difference,
                    to: EventFunds.feeReserve(in: share.fund, of: share.event, at: share.home).bytes
                )
            }
        }
        if new.due(of: money) != new.shares.map(\.deducted) {
            new.revision += 1
            try txn.schedule(
                FeeDeduction(self, revision: new.revision),
                at: home,
                due: try await txn.now()
            )
        }
        fees = new
    }
}

extension Snapshot {
    /// Returns the fees that each of an event's funds has borne.
    func fees(of event: EventID) async throws(TransactionError) -> [Fund: Int64] {
        try await byFund { EventFunds.spent(.fees, from: $0, of: event) }
    }

    /// Returns the amount in each of an event's funds that waits for a fee.
    func feeReserves(of event: EventID) async throws(TransactionError) -> [Fund: Int64] {
        let gifts = try await homes(of: event).all.map { EventFunds.feeReserve(in: .gifts, of: event, at: $0) }
        let values = try await counters([EventFunds.feeReserve(in: .sales, of: event)] + gifts)
        return [.sales: values[0], .gifts: values.dropFirst().reduce(0, +)]
    }

    private func byFund(_ key: (Fund) -> DomainKey) async throws(TransactionError) -> [Fund: Int64] {
        Dictionary(uniqueKeysWithValues: zip(Fund.allCases, try await counters(Fund.allCases.map(key))))
    }
}
