import DomainAccounts
import DomainConfiguration
import DomainCore
import DomainPositions
import KVStore

extension Orders {
    /// Makes a request's next offer to the associate whom a manager has chosen. They may still decline it.
    ///
    /// Only the API's member `associateId` uses this. The pages choose an associate with ``Assignments``.
    ///
    /// - Throws: `associate-unavailable` without the reason, because that could reveal where an invited user is.
    func offer(_ id: DispatchRequestID, to user: UserID, in txn: Transaction) async throws {
        var editor = try await DispatchRequestEditor(id, in: txn)
        let terms = editor.request.terms
        let debtLimit = Int64(context.settings[.dispatchDebtLimit])
        guard let engagement = try await txn.engagement(of: user, in: terms.organization),
            let position = engagement.namedUser.disclose(positions.position(of:)),
            let meters = editor.request.details.place?.distanceMeters(to: position.point),
            meters <= Double(terms.rules.searchMeters),
            try await txn.associateBalances(of: user).allSatisfy({ $0.amount >= -debtLimit }),
            try await editor.makeOffer(context.services.ids.mint(), to: user, meters: Int(meters.rounded()))
        else { throw DomainError.associateUnavailable }
        try await editor.save()
    }
}

extension FeatureLevel {
    /// The level from which an order can end with ``Order/Event/replaced``.
    fileprivate static let replacedOrders: FeatureLevel = 9
}

extension OrderEditor {
    /// Takes an ongoing order from its associate, and lets its request search again. If the associate may have worked,
    /// the order waits for a manager to bill or waive that work.
    mutating func reassign(by manager: UserID) async throws {
        guard try await mayHaveBillableWork() else { return try await end(with: .reassigned, by: manager) }
        guard txn.level >= .replacedOrders else { throw DomainError.upgradeNotFinished }
        try await replaceAssociate(by: manager)
    }

    private func mayHaveBillableWork() async throws -> Bool {
        guard order.status == .started else { return try await txn.mayHideWork(order, worthMoreThan: 0, at: now) }
        return order.terms.prices.bill(minutes: order.terms.rules.maximumMinutes).gross > 0
    }

    private mutating func replaceAssociate(by actor: UserID?) async throws {
        // A request has only one reservation of its promo code, and keeps it for the next associate.
        order.billing.promo = nil
        try await end(with: .replaced, by: actor)
    }

    /// Ends an ongoing order that its associate may no longer work on. Work that has started is stopped and billed. If
    /// an overdue step may hide work, a manager must state the minutes. The request is cancelled if the associate has
    /// arrived and may have done the work. Otherwise it searches again at once, because the client is probably still
    /// waiting for help.
    static func withdraw(
        _ order: Order,
        by actor: UserID?,
        _ context: DispatchContext,
        in txn: Transaction
    ) async throws {
        guard order.endedAt == nil else { return }
        let release: Order.Event = actor == order.associate ? .cancelled : .reassigned
        var editor = try await OrderEditor(order, context, in: txn)
        if order.status == .accepted, txn.level >= .replacedOrders, try await editor.mayHaveBillableWork() {
            try await editor.replaceAssociate(by: actor)
        } else if try await editor.interrupt(fee: nil, by: actor) {
            try await editor.cancelRequest(by: actor)
        } else {
            try await editor.end(with: order.status == .started ? .stopped : release, by: actor)
        }
        try await editor.save()
    }
}

extension DomainError {
    fileprivate static let associateUnavailable = DomainError(
        .conflict,
        "associate-unavailable",
        "The associate must have accepted the engagement, and be free, near and qualified. Nothing was changed."
    )
}
