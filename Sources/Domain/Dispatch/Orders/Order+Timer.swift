import DomainCore
import DomainPositions
import KVStore

extension Order {
    /// Releases the associate, reminds of the bill, or archives the order. Below feature level 8, it also takes the step
    /// that the parties have left out. See ``timer``.
    static let deadlineTimer = RecordTimer<Self>(
        JobKind(217, "order-timer"),
        subject: { $0.id.rawValue },
        due: { $0.timer?.due ?? $0.remindAt }
    )

    static func timerHandler(_ context: DispatchContext, _ positions: Positions) -> JobHandler {
        deadlineTimer.handler(
            key: { OrderKeys.order(OrderID($0)) },
            fire: { try await $0.fire(at: $1, context, positions, $2) }
        )
    }

    private func fire(
        at due: Instant,
        _ context: DispatchContext,
        _ positions: Positions,
        _ txn: Transaction
    ) async throws {
        var editor = try await OrderEditor(self, context, notBefore: due, in: txn)
        // The next deadline may be this very one, for example with `paymentSeconds` of 0. It would get no new job.
        while let timer = editor.order.timer, timer.due <= editor.now {
            if timer.event == .noShow {
                try await editor.endWaiting(by: nil, positions)
            } else if timer.event.changesStatus {
                try await editor.end(with: timer.event, by: nil)
            } else {
                try editor.take(timer.event, by: nil)
            }
        }
        if let due = editor.order.remindAt, due <= editor.now {
            editor.order.reminder = .done
            // A pending reminder proves the feature level, which this node may not have learned yet.
            let event = DispatchEvent(.overdue, editor.order)
            try txn.schedule(event, at: event.home, due: editor.now)
        }
        try await editor.save()
    }
}
