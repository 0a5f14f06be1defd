import APIPageFramework
import APIRequestHandling
import APISiteServices
import APIStore
import HTTPTypes
import Hummingbird
import KVStore
import ServiceLifecycle

/// The console's cluster pages: the web equivalent of `galactl status`, `verify`, `jobs` and `node drain`.
struct ConsolePages: PageGroup {
    private static let pollInterval = Duration.seconds(2)
    private static let maxStreamDuration = Duration.minutes(15)

    private let inspector: any ClusterInspector
    private let operations: any ClusterOperator
    private let platform: Platform?
    private let sessions: Sessions

    init?(_ services: PageServices) {
        inspector = services.inspector
        operations = services.operations
        platform = services.platform
        sessions = services.api.sessions
    }

    var routes: [PageRoute] {
        [
            PageRoute("/console/cluster", for: .admins, show: show),
            PageRoute("/console/live", for: .admins, show: live),
            PageRoute(
                "/console/nodes/{node}/drain",
                for: .admins,
                performing: [.post("/v1/cluster/nodes/{id}/drain"), .post("/v1/cluster/nodes/{id}/undrain")],
                show: showDrain,
                send: drain
            ),
        ] + verificationRoutes + jobRoutes
    }

    private var verificationRoutes: [PageRoute] {
        guard platform != nil else { return [] }
        return [PageRoute(sendingTo: "/console/verification", performing: [.post("/v1/verify")], verify)]
    }

    // MARK: Status

    private struct View: Sendable {
        let now: ClusterView
        let load: LoadSample.View
        let time: String
        /// Whether this node has a ledger to verify, even an empty one.
        let hasMoney: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let view = View(
            now: ClusterView(await inspector.report()),
            load: LoadSample([]).view(since: nil),
            time: time(in: PageScope.current.timeZone),
            hasMoney: platform != nil
        )
        return .page("console", view, title: "Cluster", feed: "/console/live")
    }

    /// The cluster's time, such as `15:41:07 Berlin time`. `page.js` only has the browser's clock.
    private func time(in zone: String?) -> String {
        guard let now = platform?.services.now, let local = LocalTime.text(now, in: zone) else { return "" }
        return "\(local.suffix(5)):\(now.description.dropFirst(17).prefix(2)) \(TimeText.zone(zone))"
    }

    @Sendable private func live(_ call: PageCall) async throws -> PageReply {
        let zone = PageScope.current.timeZone
        return .feed(
            Feed { client in
                let clock = ContinuousClock()
                let end = clock.now + Self.maxStreamDuration
                var last: LoadSample?
                var count = 0
                while !Task.isCancelled, clock.now < end {
                    let reading = LoadSample(await inspector.metrics())
                    count += 1
                    let parts = [
                        ("nodes", PageTemplates.render("console-nodes", ClusterView(await inspector.report()))),
                        ("load", PageTemplates.render("console-load", reading.view(since: last))),
                        ("time", time(in: zone)),
                    ]
                    for (name, text) in parts { try client.send(text, as: .text, id: "\(count)", event: name) }
                    last = reading
                    try await Task.sleep(for: Self.pollInterval)
                }
            }
        )
    }

    // MARK: Nodes

    private struct Drain: Sendable {
        let node: UInt64
        let leads: String
        let isDraining: Bool
    }

    private static func node(_ call: PageCall) -> UInt64 { UInt64(call.part("node")) ?? 0 }

    @Sendable private func showDrain(_ call: PageCall) async throws -> PageReply {
        let report = await inspector.report()
        let node = Self.node(call)
        guard let found = report.nodes.first(where: { $0.id == node }) else { throw Problem.notFound() }
        let leads = report.partitions.count { $0.leader == node }
        let view = Drain(
            node: node,
            leads: CountText.of(Int64(leads), "partition"),
            isDraining: found.state == .draining
        )
        return .page("console-drain", view, title: "Node \(node)")
    }

    @Sendable private func drain(_ call: PageCall) async throws -> PageReply {
        do throws(ClusterOperationError) {
            // The step `lead` ends the draining. Any other submission starts it.
            try await operations.setDraining(call.form.text("step") != "lead", node: Self.node(call))
        } catch {
            switch error {
            case .notFound: throw Problem.notFound()
            case .refused(let why): throw FormRejection(form: call.form.withNotice(CountText.capital(why)), status: 409)
            case .noLeader: throw Problem(KeyValueError.noLeader, location: "/console/cluster")
            // The console shows the node's actual state.
            case .outcomeUnknown: break
            }
        }
        return .redirect("/console/cluster")
    }

    // MARK: Verification

    private struct Sum: Sendable {
        let currency: String
        let debits: String
        let credits: String
    }

    private struct Count: Sendable {
        let name: String
        let count: String
    }

    private struct Checked: Sendable {
        let holds: Bool
        let headline: String
        let lead: String
        let sums: [Sum]
        let counts: [Count]
        let breaches: [VerificationReport.Breach]
        let warnings: [VerificationReport.Breach]
    }

    /// Verifies the site's records. The duration grows with their size. Unlike `POST /v1/verify`, this leaves out the
    /// namespaces, and only this node's metrics keep the result.
    @Sendable private func verify(_ call: PageCall) async throws -> PageReply {
        guard let platform else { throw Problem.notFound() }
        let verification = Verification(platform.services.database, capabilities: platform.registry.capabilities)
        let report = try await cancelWhenGracefulShutdown { try await verification.run() }
        platform.verified.note(report)
        let counts = report.counts
        let lines = [
            ("Accounts", counts.accounts), ("Transfers", counts.transfers), ("Gifts", counts.donations),
            ("Card payments", counts.payments), ("Ticket sales", counts.reservations), ("Tickets", counts.tickets),
        ]
        let view = Checked(
            holds: report.holds,
            headline: report.holds ? "The ledger balances" : "The ledger does not balance",
            lead: "Checked as of \(report.at.instant.consoleText).",
            sums: report.sums.map { sum in
                let text = { (amount: Int128) in MoneyText.exact(Money(Int64(clamping: amount), sum.currency)) }
                return Sum(currency: sum.currency.code, debits: text(sum.debits), credits: text(sum.credits))
            },
            counts: lines.map { Count(name: $0, count: MoneyText.grouped(UInt64($1))) },
            breaches: report.breaches,
            warnings: report.warnings
        )
        return .page("console-verification", view, title: view.headline)
    }

    // MARK: Jobs

    private struct JobRow: Sendable {
        let id: String
        let kind: String
        let tries: Int
        let error: String?
    }

    private struct DeadJobs: Sendable {
        let jobs: [JobRow]
        let more: String?
    }

    private var jobRoutes: [PageRoute] {
        guard let jobs = platform?.jobs else { return [] }
        return [
            PageRoute("/console/jobs", for: .admins) { call in
                let page = try await jobs.list(.dead, call.page(limit: 50))
                let rows = page.items.map { job in
                    JobRow(id: job.id.description, kind: job.kind, tries: job.tries, error: job.lastError)
                }
                let view = DeadJobs(jobs: rows, more: call.next(page))
                return .page("console-jobs", view, title: "Failed jobs")
            },
            PageRoute(
                sendingTo: "/console/jobs/{job}",
                performing: [.delete("/v1/jobs/{job}"), .post("/v1/jobs/{job}/replay")]
            ) { call in
                guard let id = JobID(call.part("job")) else { throw Problem.notFound() }
                do {
                    let isDropped = call.form.text("step") == "drop"
                    if isDropped { try sessions.requireMayDrop(id, call.context) }
                    if isDropped { try await jobs.drop(id) } else { try await jobs.replay(id) }
                } catch let error as DomainError where error == .notFound {
                    // Another operator has already dropped or replayed the job.
                }
                return .redirect("/console/jobs")
            },
        ]
    }
}
