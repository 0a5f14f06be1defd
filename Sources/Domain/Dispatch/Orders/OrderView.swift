package import DomainAccounts
package import DomainCore
import DomainNotifications
package import KVStore

/// An order as one user sees it.
package struct OrderView: Hashable, Sendable {
    /// Its `code` is not redacted. Show only the view's own ``code``.
    package var order: Order
    package let role: Order.Role
    package let requester: OrderParty
    package let associate: OrderParty
    /// Whether the user manages the organization. For a party, only ``Orders/order(_:for:)`` finds that out.
    package internal(set) var isManager: Bool

    /// The names of the steps that the order's status allows the user to take.
    package var possibleSteps: [String] { order.possibleSteps(for: role, isManager: isManager).map(\.rawValue) }

    /// The code that the requester tells the associate to prove that they have met. Managers see it if the order is for
    /// a *caller*: a client without an account, for whom a manager has made the request.
    package var code: String? { role == .requester || isManager && order.details.callerName != nil ? order.code : nil }

    fileprivate init(
        _ order: Order,
        as role: Order.Role,
        showing disclosure: ClientDisclosure,
        requester: OrderParty,
        associate: OrderParty
    ) {
        var order = order
        var requester = requester
        requester.name = order.details.callerName ?? requester.name
        let keepsContact = role == .manager && order.keepsContactForManagers
        if order.endedAt != nil, !keepsContact { order.details.contactPhone = nil }
        if disclosure != .everything { order.details.erase() }
        if disclosure == .nothing { requester.name = ClientDisclosure.withheldName }
        self.order = order
        self.role = role
        self.requester = requester
        self.associate = associate
        isManager = role == .manager
    }
}

/// The requester or the associate of an order.
package struct OrderParty: Hashable, Sendable {
    package let id: UserID
    package fileprivate(set) var name: String
    /// The ratings that the user has received in this role.
    package let rating: DispatchRating

    fileprivate init(_ user: DisclosedUser, _ rating: DispatchRating) {
        id = user.id
        name = user.name ?? Notification.erasedName
        self.rating = rating
    }
}

extension RecordView {
    /// Returns an order and the actor's role in it.
    ///
    /// - Throws: `not-found`, also if the actor is neither a party nor a manager; or a store error.
    package func order(
        _ id: OrderID,
        for actor: Actor,
        _ context: DispatchContext
    ) async throws -> (order: Stored<Order>, role: Order.Role) {
        guard let found = try await order(id) else { throw DomainError.notFound }
        if let role = found.record.party(actor.user) { return (found, role) }
        guard try await context.organizers.mayOrganize(actor.user, for: found.record.organization, in: self) else {
            throw DomainError.notFound
        }
        return (found, .manager)
    }

    package func orderView(of order: Order, as role: Order.Role) async throws(TransactionError) -> OrderView {
        if let snapshot = self as? Snapshot { return try await snapshot.orderViews(of: [order]) { _ in role }[0] }
        let requester = try await party(order.requester, as: .requester)
        return OrderView(
            order,
            as: role,
            showing: try await clientDisclosure(of: order, to: role),
            requester: requester,
            associate: try await party(order.associate, as: .associate)
        )
    }

    private func party(_ user: UserID, as role: Order.Role) async throws(TransactionError) -> OrderParty {
        OrderParty(try await disclose(.acting(user)), try await dispatchRating(of: user, as: role))
    }
}

extension Snapshot {
    /// Returns the views of several orders, with batched reads.
    func orderViews(of orders: [Order], as role: (Order) -> Order.Role) async throws(TransactionError) -> [OrderView] {
        let users = try await disclose(orders.flatMap { [NamedUser.acting($0.requester), .acting($0.associate)] })
        let keys = orders.flatMap {
            [
                DispatchRating.key(of: $0.requester, as: .requester),
                DispatchRating.key(of: $0.associate, as: .associate),
            ]
        }
        let ratings: [DispatchRating?] = try await optionalRecords(at: keys)
        let parties = zip(users, ratings).map { OrderParty($0, $1 ?? DispatchRating()) }
        let remembering = remembering()
        var views: [OrderView] = []
        for (index, order) in orders.enumerated() {
            let disclosure = try await remembering.clientDisclosure(of: order, to: role(order))
            let requester = parties[2 * index]
            let associate = parties[2 * index + 1]
            views.append(
                OrderView(order, as: role(order), showing: disclosure, requester: requester, associate: associate)
            )
        }
        return views
    }
}
