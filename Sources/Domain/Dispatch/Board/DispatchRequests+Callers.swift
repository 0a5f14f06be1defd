package import DomainCore
import KVStore

/// A *caller* is a person without an account, for whom a manager enters a request.
///
/// Each such request gets a new requester id that has no account, so access, blocks, ratings and overdue bills need no
/// exception for the manager. A guest user cannot stand for the caller, because a guest is identified by an email
/// address. Two requests of one caller are therefore unrelated: an unpaid bill does not block the next request, and
/// each is erased separately. A caller cannot pay by card.
extension DispatchRequests {
    /// Erases a caller, who has no account to delete and therefore asks a manager. A request that is still open is
    /// cancelled. Invoices keep the name. Repeating it changes nothing.
    ///
    /// The commit removes the personal data from the request and its orders. It also starts the same `Erasure` as for a
    /// user, whose job removes the rest, such as feedback and the reasons of refunds.
    ///
    /// - Throws: ``DomainError`` (`not-found`, also for a user's request; `open-orders`), or a store error.
    package func eraseCaller(of id: DispatchRequestID, by manager: UserID) async throws {
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            var editor = try await DispatchRequestEditor(id, in: txn)
            try await services.requireManager(manager, of: editor.request.terms.organization, txn)
            guard editor.request.details.isForCaller else { throw DomainError.notFound }
            let caller = editor.request.requester
            for entry in try await txn.allRecords(OrderEntry.self, under: OrderKeys.orders(ofParty: caller)) {
                try await Self.eraseCaller(from: entry.record.id, in: txn)
            }
            if editor.request.isOpen { try await editor.cancel(by: manager) }
            editor.erase()
            try await editor.save()
            if try await txn.isErased(caller) { return }
            let now = try await txn.now()
            try txn.start(Erasure(caller, name: nil, username: nil, by: manager, at: now), due: services.now)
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
        order.erase()
        try await txn.save(order, replacing: old)
    }
}
