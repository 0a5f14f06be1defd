package import DomainAccounts
import DomainCore
import KVStore

extension Order {
    /// A client who does not answer the door may need help, so the order stays on the board until a manager has seen
    /// it.
    package enum UnansweredDoor: UInt64, Hashable, Sendable {
        case unseen = 1
        case seen = 2
    }

    /// Whether managers may have to call the client after the order has ended. A *caller*, for whom a manager entered
    /// the request, gets no notifications.
    var keepsContactForManagers: Bool { details.isForCaller || unansweredDoor != nil }
}

extension Orders {
    /// Records that a manager has seen an order's unanswered door. Does nothing if it has no unseen one.
    ///
    /// - Throws: `not-found`, `forbidden` for a party who is not a manager, or a store error.
    package func markDoorSeen(of id: OrderID, by actor: Actor) async throws {
        _ = try await database.transact { txn in
            let (found, role) = try await txn.order(id, for: actor, context)
            guard try await isManager(actor, of: found.record, as: role, txn) else { throw DomainError.forbidden }
            guard found.record.unansweredDoor == .unseen else { return }
            var editor = try await OrderEditor(found.record, context, in: txn)
            try editor.take(.doorSeen, by: actor.user)
            try await editor.save()
        }
    }
}
