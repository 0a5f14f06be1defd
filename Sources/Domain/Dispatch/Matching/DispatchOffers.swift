package import DomainCore
import KVStore

/// An associate's answers to offers. Repeating an answer changes nothing.
package struct DispatchOffers: Sendable {
    private let matcher: Matcher
    private let context: DispatchContext
    private var services: Services { matcher.services }

    init(_ matcher: Matcher, _ context: DispatchContext) {
        self.matcher = matcher
        self.context = context
    }

    /// - Throws: `not-found` unless the offer was made to this user, or a store error.
    package func offer(_ id: DispatchOfferID, to user: UserID) async throws -> DispatchOffer {
        try await Self.find(id, to: user, services.database.snapshot())
    }

    /// Accepts an offer, and creates its order in the same commit. It also accepts the user's engagement with that
    /// organization.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `illegal-transition`), or a store error.
    package func accept(
        _ id: DispatchOfferID,
        by user: UserID,
        once key: RequestKey?,
        answer: (OrderView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let request = try await offer(id, to: user).request
        let orderID = OrderID(try await services.ids.mint(at: [Home(namedBy: request)])[0])
        return try await Requests(services).run(key, .init(.changedDispatchRequest, request)) { txn in
            let offer = try await Self.find(id, to: user, txn)
            if let order = offer.order { return answer(try await txn.associateView(of: order)) }
            var editor = try await DispatchRequestEditor(request, in: txn)
            try Self.requireOpen(offer.status(at: editor.now))
            if try await !txn.mayServe(editor.request, user) { try Self.requireOpen(.withdrawn) }
            try await txn.acceptEngagement(of: user, in: editor.request.terms.organization)
            try await editor.accept(as: orderID)
            try await editor.save()
            let order = try await OrderEditor.create(orderID, from: editor.request, associate: user, context, in: txn)
            return answer(try await txn.orderView(of: order, as: .associate))
        }
    }

    /// Declines an offer, and makes the request's next one if another associate is free.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `illegal-transition`), or a store error.
    package func decline(
        _ id: DispatchOfferID,
        by user: UserID,
        once key: RequestKey?,
        answer: (DispatchOffer) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let request = try await offer(id, to: user).request
        let result = try await Requests(services).run(key, .init(.changedDispatchRequest, request)) { txn in
            let offer = try await Self.find(id, to: user, txn)
            if offer.status == .declined { return answer(offer) }
            var editor = try await DispatchRequestEditor(request, in: txn)
            try Self.requireOpen(offer.status(at: editor.now))
            let declined = try await editor.endOffer(as: .declined)
            try await editor.save(nextPass: .fallback)
            return answer(declined)
        }
        await matcher.follow(request: request, associate: user)
        return result
    }

    private static func find(
        _ id: DispatchOfferID,
        to user: UserID,
        _ view: some RecordView
    ) async throws
        -> DispatchOffer
    {
        guard let offer = try await view.dispatchOffer(id, to: user) else { throw DomainError.notFound }
        return offer
    }

    @inline(never) private static func requireOpen(_ status: DispatchOffer.Status) throws {
        guard status == .open else { throw DomainError.illegalTransition(from: status.name, possible: []) }
    }
}
