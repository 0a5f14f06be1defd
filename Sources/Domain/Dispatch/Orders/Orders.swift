package import DomainAccounts
package import DomainCore
import DomainPositions
import KVStore

/// Reads orders and takes their steps, for the two parties (the requester and the associate) and the organization's
/// managers. A timer archives an order some time after it has ended, but not while it is unpaid.
///
/// Fees and bills depend on where a phone was and when a button was tapped, and phones lose their signal. Gala
/// therefore limits what a phone can prove:
///
/// - ``Presence`` is the one rule for positions. A typed position is reported with the worst accuracy. A device can
///   still forge a measured position.
/// - The reported time of a stop can only lower the minutes, and moves no deadline. An arrival or a start cannot be
///   backdated, because a phone's clock would then raise a bill. An arrival that reaches Gala after `arriveBy`
///   therefore forfeits the fee, even if it was tapped in time.
/// - A missing tap proves nothing, so no timer ends an order. Its managers are alerted, and it keeps its associate
///   until a person ends it. The associate's position cannot tell a visit whose start was forgotten from an unanswered
///   door.
/// - Only a manager raises a bill (``BillCorrection``), and only before it is paid. A payment can name the total that
///   its payer has seen, and the pages always do.
///
/// Anybody can offer a service, so a manager must not be able to put another user into debt. A cancellation fee is
/// therefore bounded by the estimate, and only the associate confirms cash. Only the charity that owns the site is
/// trusted to put an associate into debt.
package struct Orders: Sendable {
    let context: DispatchContext
    let positions: Positions

    init(_ context: DispatchContext, positions: Positions) {
        self.context = context
        self.positions = positions
    }

    var database: Database { context.services.database }

    // MARK: Reading

    /// - Throws: `not-found`, or a store error.
    package func order(_ id: OrderID, for actor: Actor) async throws -> OrderView {
        let snapshot = try await database.snapshot()
        let (found, role) = try await snapshot.order(id, for: actor, context)
        var view = try await snapshot.orderView(of: found.record, as: role)
        view.isManager = try await isManager(actor, of: found.record, as: role, snapshot)
        if view.isManager, found.record.keepsContactForManagers {
            view.order.details.contactPhone = found.record.details.contactPhone
        }
        return view
    }

    /// Lists the orders that the actor is a party to, newest first.
    ///
    /// - Parameter list: Nil for all orders that are not archived.
    package func list(_ list: OrderList?, of actor: Actor, _ page: PageRequest) async throws -> Page<OrderView> {
        try await self.page(Self.indexes(of: list), of: .user(actor.user), for: actor, page, database.snapshot())
    }

    /// Lists an organization's orders, newest first.
    ///
    /// - Throws: `not-found` unless the actor is a manager, or a store error.
    package func list(
        _ list: OrderList?,
        in organization: OrganizationID,
        for actor: Actor,
        _ page: PageRequest
    ) async throws -> Page<OrderView> {
        let snapshot = try await database.snapshot()
        guard try await context.organizers.mayOrganize(actor.user, for: organization, in: snapshot) else {
            throw DomainError.notFound
        }
        return try await self.page(Self.indexes(of: list), of: .organization(organization), for: actor, page, snapshot)
    }

    /// Lists the orders that a user has yet to pay, newest first and without their place and notes. For admins.
    ///
    /// - Throws: `forbidden`, or a store error.
    package func unpaid(of user: UserID, for actor: Actor, _ page: PageRequest) async throws -> Page<OrderView> {
        try await pageForAdmin([.unpaid], of: user, for: actor, page)
    }

    /// Lists a user's orders that are not archived, newest first and without their place and notes. For admins.
    package func recent(of user: UserID, for actor: Actor, _ page: PageRequest) async throws -> Page<OrderView> {
        try await pageForAdmin(Self.indexes(of: nil), of: user, for: actor, page)
    }

    /// Lists the changes of an order, oldest first.
    ///
    /// - Throws: `not-found`, or a store error.
    package func history(of id: OrderID, for actor: Actor, _ page: PageRequest) async throws -> Page<OrderHistoryEntry>
    {
        let snapshot = try await database.snapshot()
        _ = try await snapshot.order(id, for: actor, context)
        let found: Page<Stored<OrderHistoryEntry>> = try await snapshot.records(under: OrderKeys.history(of: id), page)
        return Page(items: found.items.map(\.record), places: found.places, next: found.next)
    }

    func isManager(_ actor: Actor, of order: Order, as role: Order.Role, _ view: some RecordView) async throws -> Bool {
        if role == .manager { return true }
        return try await context.organizers.mayOrganize(actor.user, for: order.organization, in: view)
    }

    private static func indexes(of list: OrderList?) -> [OrderKeys.Index] {
        (list.map { [$0] } ?? [.ongoing, .completed, .cancelled]).map(OrderKeys.Index.list)
    }

    private func pageForAdmin(
        _ indexes: [OrderKeys.Index],
        of user: UserID,
        for actor: Actor,
        _ page: PageRequest
    ) async throws -> Page<OrderView> {
        try actor.require(.admin)
        return try await self.page(indexes, of: .user(user), for: actor, page, database.snapshot()).map { view in
            var view = view
            view.order.details.erase()
            return view
        }
    }

    private func page(
        _ indexes: [OrderKeys.Index],
        of owner: OrderKeys.Owner,
        for actor: Actor,
        _ page: PageRequest,
        _ snapshot: Snapshot
    ) async throws -> Page<OrderView> {
        let listed = try await snapshot.page(Order.lists, under: indexes.map { OrderKeys.index($0, of: owner) }, page)
        let views = try await snapshot.orderViews(of: listed.items.map(\.record)) { $0.party(actor.user) ?? .manager }
        return Page(items: views, places: listed.places, next: listed.next)
    }
}
