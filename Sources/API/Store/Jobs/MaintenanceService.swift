import APIRequestHandling
package import APISharedServices
import Logging
import NIOConcurrencyHelpers
public import ServiceLifecycle

/// Runs the rounds of ``Maintenance`` until graceful shutdown, and logs their errors. Every node runs this service, but
/// only the node that holds the maintenance lease performs the tasks.
public final class MaintenanceService: Service {
    private static let work = PeriodicWork(
        "maintenance",
        "a round of all maintenance tasks",
        limit: .hours(1),
        remedy: "search this node's log for \"maintenance\""
    )

    private let services: Services
    private let maintenance: NIOLockedValueBox<Maintenance>
    /// When the last round ended in which no task failed. The first round counts in any case.
    private let lastSuccess = NIOLockedValueBox<Instant?>(nil)

    package init(_ services: Services, tasks: [any MaintenanceTask]) {
        self.services = services
        let transactions = GarbageCollectionTask<[UInt8]> {
            try await TransactionRecordCollector(database: services.database).step(from: $0)
        }
        let securityLog = GarbageCollectionTask<Never> { _ in
            try await SecurityLog(services).removeExpired()
            return (removed: 0, next: nil)
        }
        let tasks = tasks + [transactions, securityLog]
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

    func checks() -> [SetupCheck] {
        guard let last = lastSuccess.withLockedValue({ $0 }) else { return [] }
        return [Self.work.warning(lastSuccess: last, at: services.now)].compactMap { $0 }
    }

    /// Calls must not overlap.
    func round() async {
        var current = maintenance.withLockedValue { $0 }
        let earlierFailures = current.counts.failures
        let errors = await current.round()
        for error in errors {
            Logger(label: "gala").warning(
                "a maintenance task failed and will be retried",
                metadata: ["error": "\(error)"]
            )
        }
        maintenance.withLockedValue { $0 = current }
        // A backfill that fails has a check of its own. A round without the lease's record fails, but returns no error.
        let hasSucceeded = current.counts.failures - earlierFailures == errors.count { $0 is BackfillError }
        let now = services.now
        lastSuccess.withLockedValue { if hasSucceeded || $0 == nil { $0 = now } }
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
