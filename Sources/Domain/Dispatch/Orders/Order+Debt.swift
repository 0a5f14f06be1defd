import DomainCore

/// An unpaid order gets one reminder, and is not archived until it is closed, which means paid or waived.
extension Order {
    /// The state of the reminder.
    enum Reminder: UInt64, Hashable, Sendable {
        case pending = 1
        case done = 2
    }

    private static let reminderDelay = Duration.days(1)

    var isDebt: Bool { status == .unpaid && !awaitsMinutes || status == .processing }

    /// When the reminder is due. Nil if none is pending, and while the gateway decides on a payment.
    var remindAt: Instant? {
        reminder == .pending && status == .unpaid && !awaitsMinutes
            ? paymentDueAt?.advanced(by: Self.reminderDelay) : nil
    }

    var archiveAt: Instant? {
        if isArchived || awaitsMinutes || reminder != nil && isDebt { return nil }
        return (reminder == .done ? closedAt : endedAt)?.advanced(by: OrderLimits.archiveAfter)
    }

    /// Plans the reminder of a debt that has none. An overdue one is skipped, so that a migration sends no emails.
    mutating func trackDebt(at now: Instant) {
        guard isDebt, reminder == nil, let due = paymentDueAt?.advanced(by: Self.reminderDelay) else { return }
        reminder = due > now ? .pending : .done
        isArchived = false
    }
}
