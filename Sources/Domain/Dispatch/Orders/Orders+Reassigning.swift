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

extension OrderEditor {
    /// Ends an ongoing order that its associate may no longer work on. Work that has started is stopped and billed. If
    /// the associate has arrived and an overdue start may hide work, the request is cancelled and a manager must state
    /// the minutes. Otherwise the request searches again.
    static func withdraw(
        _ order: Order,
        by actor: UserID?,
        _ context: DispatchContext,
        in txn: Transaction
    ) async throws {
        guard order.endedAt == nil else { return }
        let release: Order.Event = actor == order.associate ? .cancelled : .reassigned
        var editor = try await OrderEditor(order, context, in: txn)
        if order.status == .arrived, try await editor.interrupt(fee: nil, by: actor) {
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
