import DomainCore
import KVStore

extension Order {
    /// Releases the associate, reminds of the bill, or archives the order. See ``timer``.
    static let deadlineTimer = RecordTimer<Self>(
        JobKind(217, "order-timer"),
        subject: { $0.id.rawValue },
        due: { $0.timer?.due ?? $0.remindAt }
    )

    static func timerHandler(_ context: DispatchContext) -> JobHandler {
        deadlineTimer.handler(
            key: { OrderKeys.order(OrderID($0)) },
            fire: { try await $0.fire(at: $1, context, $2) }
        )
    }

    private func fire(at due: Instant, _ context: DispatchContext, _ txn: Transaction) async throws {
        var editor = try await OrderEditor(self, context, notBefore: due, in: txn)
        // A timer that runs late meets all deadlines that have passed. One at the same time would get no new job.
        while let timer = editor.order.timer, timer.due <= editor.now { try editor.take(timer.event, by: nil) }
        if let due = editor.order.remindAt, due <= editor.now {
            editor.order.reminder = .done
            try txn.announce(DispatchEvent(.overdue, editor.order), due: editor.now)
        }
        try await editor.save()
    }
}
