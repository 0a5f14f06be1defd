package import APIRequestHandling
package import APISharedServices
public import ServiceLifecycle

/// Runs this node's jobs until graceful shutdown. Outbound calls in flight are allowed to finish.
public struct JobService: Service {
    let workers: JobWorkers

    /// - Parameter holdsEffects: Whether to set the cluster's switch for outbound calls to `hold` at startup.
    package init(_ services: Services, _ handlers: JobHandlers, _ effects: Effects, holdsEffects: Bool) {
        workers = JobWorkers(
            services,
            handlers,
            .init(sleep: { try await Task.sleep(for: $0) }),
            effects: effects,
            holdsEffects: holdsEffects
        )
    }

    package var metrics: [MetricFamily] {
        get async { await workers.counts.families + workers.health.families + [pauses] }
    }

    private var pauses: MetricFamily {
        get async {
            MetricFamily(
                "gala_background_paused_seconds_total",
                .counter,
                help: "Time that mail, reports, imports and backfills have waited because requests queued.",
                value: (await workers.services.pacer?.pausedTime ?? .zero) / .seconds(1)
            )
        }
    }

    public func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await workers.services.pacer?.run() }
                await workers.run()
            }
        }
    }
}

extension JobCounts {
    var families: [MetricFamily] {
        [
            MetricFamily("gala_jobs_done_total", .counter, help: "Jobs completed by this node.", value: Double(done)),
            MetricFamily(
                "gala_job_failures_total",
                .counter,
                help: "Job attempts that failed and will be retried.",
                value: Double(failed)
            ),
            MetricFamily(
                "gala_jobs_dead_total",
                .counter,
                help: "Jobs that this node marked dead. See galactl jobs list --status dead.",
                value: Double(dead)
            ),
            MetricFamily(
                "gala_job_commits_total",
                .counter,
                help: "Commits that completed jobs. Jobs that are due together share one.",
                value: Double(commits)
            ),
        ]
    }
}

extension JobHealth {
    var families: [MetricFamily] {
        [
            MetricFamily(
                "gala_jobs_dead",
                .gauge,
                help: "Dead jobs awaiting an operator, in the partitions that this node leads.",
                value: Double(dead)
            ),
            MetricFamily(
                "gala_jobs_overdue_seconds",
                .gauge,
                help: "How long this node's oldest job has been due, excluding outbound calls, imports and reports.",
                value: Double(overdue.components.seconds)
            ),
            MetricFamily(
                "gala_effects_held",
                .gauge,
                help: "1 if outbound calls are due but held by an operator. See galactl config get effects.",
                value: isHeld ? 1 : 0
            ),
        ]
    }
}
