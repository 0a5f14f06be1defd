import APIRequestHandling
package import APISharedServices
import Logging
import NIOConcurrencyHelpers
public import ServiceLifecycle

/// Runs the rounds of ``Maintenance`` until graceful shutdown, and logs their errors. Every node runs this service, but
/// only the node that holds the maintenance lease performs the tasks.
public final class MaintenanceService: Service {
    private let maintenance: NIOLockedValueBox<Maintenance>

    package init(_ services: Services, tasks: [any MaintenanceTask]) {
        let transactions = GarbageCollectionTask<[UInt8]> {
            try await TransactionRecordCollector(database: services.database).step(from: $0)
        }
        let tasks = tasks + [transactions]
        maintenance = NIOLockedValueBox(Maintenance(services, holder: .random(in: 1 ... .max), tasks: tasks))
    }

    public func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                // Jitter keeps nodes that started together from competing for the lease at the same time.
                try await Task.sleep(for: Maintenance.interval + .milliseconds(Int64.random(in: 0...1_000)))
                await self.round()
            }
        }
    }

    /// As of the last complete round.
    var counts: MaintenanceCounts { maintenance.withLockedValue { $0.counts } }

    /// Calls must not overlap.
    func round() async {
        var current = maintenance.withLockedValue { $0 }
        for error in await current.round() {
            Logger(label: "gala").warning(
                "a maintenance task failed and will be retried",
                metadata: ["error": "\(error)"]
            )
        }
        maintenance.withLockedValue { $0 = current }
    }
}

extension MaintenanceCounts {
    var families: [MetricFamily] {
        [
            MetricFamily(
                "gala_top_ups_processing",
                .gauge,
                help: "Top-ups awaiting the gateway's decision. Reported by the node that runs maintenance.",
                value: Double(topUpsProcessing)
            ),
            MetricFamily(
                "gala_top_ups_reconciled_total",
                .counter,
                help: "Top-ups settled by background reconciliation.",
                value: Double(topUpsSettled)
            ),
            MetricFamily(
                "gala_request_records_removed_total",
                .counter,
                help: "Expired request records removed.",
                value: Double(recordsRemoved)
            ),
            MetricFamily(
                "gala_chore_rounds_total",
                .counter,
                help: "Maintenance rounds completed by this node.",
                value: Double(rounds)
            ),
            MetricFamily(
                "gala_chore_failures_total",
                .counter,
                help: "Maintenance tasks that failed and will be retried.",
                value: Double(failures)
            ),
        ]
    }
}
