import DomainCore
import KVStore

/// An unpaid order gets one reminder, and is not archived until it is closed, which means paid or waived.
extension Order {
    /// The state of the reminder. It is stored, so that nodes of every feature level derive the same timer from a
    /// record.
    enum Reminder: UInt64, Hashable, Sendable {
        case pending = 1
        case done = 2
    }

    private static let reminderDelay = Duration.days(1)

    fileprivate var isDebt: Bool { status == .unpaid && !awaitsMinutes || status == .processing }

    /// When the reminder is due. Nil if none is pending, and while the gateway decides on a payment.
    var remindAt: Instant? {
        reminder == .pending && status == .unpaid && !awaitsMinutes
            ? paymentDueAt?.advanced(by: Self.reminderDelay) : nil
    }

    var archiveAt: Instant? {
        if isArchived || awaitsMinutes || reminder != nil && isDebt { return nil }
        return (reminder == .done ? closedAt : endedAt)?.advanced(by: OrderLimits.archiveAfter)
    }

    /// Plans the reminder of a debt that has none. An overdue reminder is skipped, so that an upgrade sends no emails.
    mutating func trackDebt(at now: Instant) {
        guard isDebt, reminder == nil, let due = paymentDueAt?.advanced(by: Self.reminderDelay) else { return }
        reminder = due > now ? .pending : .done
        isArchived = false
    }

    /// Tracks the debts of earlier feature levels, which brings back those that were archived.
    static let debtScan = BackfillScan(Backfill("unpaid-orders", since: .dispatchEvents), over: table) {
        rows,
        _,
        database in
        for row in rows {
            let seen = try Stored<Order>(row.entry, at: row.key).record
            guard seen.isDebt, seen.reminder == nil else { continue }
            _ = try await database.transact { txn in
                guard let old = try await txn.order(seen.id)?.record else { return }
                var order = old
                order.trackDebt(at: try await txn.now())
                try await txn.save(order, replacing: old)
            }
        }
    }
}
