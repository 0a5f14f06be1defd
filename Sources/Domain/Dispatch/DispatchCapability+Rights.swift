package import DomainAccounts
package import DomainCore
internal import KVStore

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
            let lists = try await owners(affectedBy: holder, run.snapshot).map {
                OrderKeys.index(.list(.ongoing), of: $0)
            }
            let request = PageRequest(limit: ordersPerSweep, after: cursor)
            let page = try await run.snapshot.page(Order.lists, under: lists, request)
            let changes: JobChanges = { txn in
                try await withdrawBarred(page.items.map(\.record.id), context, in: txn)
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

    private static func withdrawBarred(_ ids: [OrderID], _ context: DispatchContext, in txn: Transaction) async throws {
        for id in ids {
            guard let order = try await txn.order(id)?.record,
                try await txn.isBarred(order.terms, for: order.requester, servedBy: order.associate)
            else { continue }
            try await OrderEditor.withdraw(order, by: nil, context, in: txn)
        }
    }
}
