package import DomainCore
import DomainNotifications
package import DomainPayments

extension Maintenance {
    /// Returns the maintenance tasks of all capabilities.
    package static func tasks(_ services: Services, topUps: TopUps) -> [any MaintenanceTask] {
        [
            TopUpSettlementTask(topUps, ids: services.ids),
            GarbageCollectionTask<RequestGarbageCollector.Place> { cursor in
                let step = try await RequestGarbageCollector(services.database).step(from: cursor)
                return (step.removed, step.next)
            },
            GarbageCollectionTask<DeliveryGarbageCollector.Place> { cursor in
                let step = try await DeliveryGarbageCollector(services.database).step(from: cursor)
                return (step.removed, step.next)
            },
            Backfills(services.database, capabilities: Capabilities.all),
        ]
    }
}
