package import DomainCore
import KVStore

extension DispatchRequests {
    /// Removes a caller's personal data from their request and its orders, as a user's erasure would. A caller has no
    /// account to delete, so they ask a manager. A request that is still open is cancelled. Invoices keep the name.
    /// Repeating it changes nothing.
    ///
    /// - Throws: ``DomainError`` (`not-found`, also for a user's request; `open-orders`), or a store error.
    package func eraseCaller(of id: DispatchRequestID, by manager: UserID) async throws {
        let orders = try await services.database.transact { txn -> [OrderID] in
            txn.allowDiskReserve()
            var editor = try await DispatchRequestEditor(id, in: txn)
            try await services.requireManager(manager, of: editor.request.terms.organization, txn)
            guard editor.request.details.isForCaller else { throw DomainError.notFound }
            let list = OrderKeys.orders(ofParty: editor.request.requester)
            let orders = try await txn.allRecords(OrderEntry.self, under: list).map(\.record.id)
            for order in orders { try await Self.eraseCaller(from: order, in: txn) }
            if editor.request.isOpen { try await editor.cancel(by: manager) }
            editor.erase()
            try await editor.save()
            return orders
        }.value
        do {
            for order in orders { try await eraseFeedback(on: order) }
        } catch is TransactionError {
            // Any other store error would tell the manager that the request had no effect.
            throw TransactionError.unknown
        }
    }

    private static func eraseCaller(from id: OrderID, in txn: Transaction) async throws {
        guard let old = try await txn.order(id)?.record else { return }
        guard old.status.isFinal else {
            throw DomainError(
                .conflict,
                DomainError.openOrders.code,
                "The order must first be paid, waived or cancelled."
            )
        }
        var order = old
        order.details.erase()
        order.billing.payment?.reason = nil
        order.billing.correctionReason = nil
        try await txn.save(order, replacing: old)
    }

    /// An order can have any number of posts, so each takes a commit of its own.
    private func eraseFeedback(on order: OrderID) async throws {
        let snapshot = try await services.database.snapshot()
        for feedback in try await snapshot.allRecords(OrderFeedback.self, under: OrderFeedback.keys(of: order)) {
            _ = try await services.database.transact { txn in
                txn.allowDiskReserve()
                try await Orders.erase(feedback.record, in: txn)
            }
        }
    }
}
