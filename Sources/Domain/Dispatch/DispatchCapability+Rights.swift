package import DomainAccounts
package import DomainCore
import KVStore

/// Ends the orders, bookings and assignments of a blocked user, a hidden service or a suspended organization. Work that
/// has started is stopped and billed. Unblocking or unhiding restores nothing.
extension DispatchCapability: RightsProvider {
    package static let grants = [
        Grant("dispatch-services", endsWith: [.block, .hiding]),
        Grant("dispatch-requests", endsWith: [.block, .hiding], jobs: [DispatchRequest.timer.kind]),
        Grant("dispatch-offers", endsWith: [.block, .removal, .hiding], jobs: [MatchingPass.kind]),
        Grant("dispatch-orders", endsWith: [.block, .removal, .hiding]),
        Grant(
            "dispatch-alerts",
            endsWith: [.block, .removal],
            jobs: [DispatchEvent.kind, ReleasedJobs.ForManagers.kind]
        ),
        Grant("engagement-invitations", endsWith: [.block, .hiding], jobs: [ReleasedJobs.ForEngaged.kind]),
    ]

    package static let unconditionalJobs = [ReleasedJobs.ForParty.kind, OrderFact.kind, Order.deadlineTimer.kind]

    /// Ending an order writes dozens of keys.
    private static let ordersPerSweep = 5

    package static func rightsSweeps(_ registry: ServiceRegistry) -> [RightsSweep] {
        let context = DispatchContext(registry)
        let orders = RightsSweep("dispatch-orders") { holder, cursor, run in
            let owners = try await Self.owners(affectedBy: holder, run.snapshot)
            let orderLists = owners.map { OrderKeys.index(.list(.ongoing), of: $0) }
            let requestLists = owners.map { owner in
                switch owner {
                case .user(let id): MatchingKeys.openRequests(by: id)
                case .organization(let id): MatchingKeys.openRequests(to: id)
                }
            }
            // One cursor serves both kinds of list.
            let request = PageRequest(limit: ordersPerSweep, after: cursor)
            let page = try await run.snapshot.entries(under: orderLists + requestLists, request)
            let changes: JobChanges = { txn in
                for item in page.items {
                    if orderLists.contains(where: { item.key.starts(with: $0.bytes) }) {
                        let id = try Stored<OrderEntry>(item.entry, at: item.key).record.id
                        try await withdrawIfBarred(id, context, in: txn)
                    } else {
                        let id = try Stored<MatchingEntry>(item.entry, at: item.key).record.id
                        try await cancelBookingIfBarred(DispatchRequestID(id), in: txn)
                    }
                }
                if case .user(let user) = holder, try await txn.isBlocked(user) {
                    try await txn.dropAssignments(of: user, in: nil, by: nil)
                }
            }
            return (changes, page.next)
        }
        return [orders]
    }

    private static func owners(affectedBy holder: RightsHolder, _ snapshot: Snapshot) async throws -> [OrderKeys.Owner]
    {
        switch holder {
        case .endedRole: return []
        case .organization(let id): return [.organization(id)]
        case .user(let id):
            let managed = try await snapshot.responsibilities(of: id, atLeast: .manager)
            return [.user(id), .organization(.personal(id))] + managed.map { .organization($0) }
        }
    }

    private static func withdrawIfBarred(_ id: OrderID, _ context: DispatchContext, in txn: Transaction) async throws {
        guard let order = try await txn.order(id)?.record,
            try await txn.isBarred(order.terms, for: order.requester, servedBy: order.associate)
        else { return }
        try await OrderEditor.withdraw(order, by: nil, context, in: txn)
    }

    /// Cancels a request that is scheduled or assigned, so that nobody plans for it. A running search makes this check
    /// itself, before each offer.
    private static func cancelBookingIfBarred(_ id: DispatchRequestID, in txn: Transaction) async throws {
        var editor = try await DispatchRequestEditor(id, in: txn)
        let request = editor.request
        guard request.status == .scheduled || request.assignment != nil else { return }
        // A personal organization has its owner's id.
        let hasErasedSeller = try await txn.isErased(UserID(request.terms.organization.rawValue))
        let isBarred = try await txn.isBarred(request.terms, for: request.requester)
        guard hasErasedSeller || isBarred else { return }
        try await editor.cancel()
        try await editor.save()
    }
}
