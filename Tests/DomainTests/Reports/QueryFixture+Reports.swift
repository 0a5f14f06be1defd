import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import Testing

@testable import DomainCore
@testable import DomainReports

/// Shortcuts for reports and schedules.
extension QueryFixture {
    static let gifts = "select amount, currency, donor, message from gifts"

    var reports: Reports { node.registry[Reports.self] }
    var schedules: ReportSchedules { node.registry[ReportSchedules.self] }
    var definitions: ReportDefinitions { node.registry[ReportDefinitions.self] }
    var settings: ClusterSettings { node.registry[ClusterSettings.self] }

    /// Creates events with one gift each. A stepwise report takes one slice for each.
    @discardableResult
    func giveToEvents(_ count: Int) async throws -> [EventID] {
        settings.set(.reportsStepwise, to: true)
        var events: [EventID] = []
        for number in 1...count {
            let event = try await event("Event \(number)")
            try await give([(event, Int64(100 * number))], message: String(repeating: "Grüße ", count: 40) + "!")
            events.append(event)
        }
        return events
    }

    /// Advances the clock by `duration` a number of times, and runs only the due jobs of reports after each.
    func runReportJobs(
        after duration: Duration = .seconds(1),
        times: Int = 1,
        on other: PaymentNode? = nil
    ) async throws {
        let registry = (other ?? node).registry
        let handlers = JobHandlers(registry.jobHandlers.filter { $0.kind.name.hasPrefix("report") })
        for _ in 0..<times {
            try await runJobs(after: duration, with: JobWorkers(registry.services, handlers, .init(sleep: { _ in })))
        }
    }

    /// Returns another node, which stalls before its first commit to a table while `meanwhile` runs.
    func stallingNode(before table: Table, _ meanwhile: @escaping @Sendable () async throws -> Void) -> PaymentNode {
        let writesTable: @Sendable ([[UInt8]]) -> Bool = { $0.contains { $0[3] == table.rawValue } }
        let backend = InterruptedBackend(model, before: writesTable) {
            do { try await meanwhile() } catch { Issue.record(error) }
        }
        let gateway = SandboxClient(sandbox, now: { [model] in Int64(model.estimatedNow.milliseconds) })
        let other = PaymentNode(backend, node.registry.services.ids, gateway: gateway, outside: .init(seed: 3)) { _ in }
        other.registry[ClusterSettings.self].set(.reportsStepwise, to: true)
        return other
    }

    func request(_ query: String = gifts, _ format: ReportFormat = .csv) async throws -> ReportID {
        var draft = Reports.Draft(.query(query), format)
        draft.timeZone = scope.timeZone
        return ReportID(
            try await send(as: owner) { key, respond in
                try await reports.request(draft, by: owner, once: key) { respond($0.id.rawValue) }
            }
        )
    }

    func report(_ id: ReportID) async throws -> Report { try await reports.report(id, for: owner).report.record }

    func file(_ id: ReportID) async throws -> [UInt8] {
        let file = try await reports.file(of: id, for: owner)
        var bytes: [UInt8] = []
        for number in 0..<file.report.progress.parts { bytes += try await file.part(number) }
        return bytes
    }

    func csv(_ query: String = gifts) async throws -> [UInt8] {
        try await queries.run(query, scope, by: owner).encoded(as: .csv)
    }

    func count(_ table: Table) -> Int { model.contents.count { $0.key[3] == table.rawValue } }

    /// Returns the reports that a user was notified of, oldest first.
    func notified(_ user: UserID, _ notice: Notice = Notices.reportReady) async throws -> [ReportID] {
        let all = try await node.database.snapshot().allRecords(
            Notification.self,
            under: Table.notifications.rows(of: user)
        )
        return all.filter { $0.record.notice == notice.rawValue }.map { ReportID($0.record.subject.id) }.sorted()
    }

    /// Verifies the store, and returns the rule of each breach.
    func breaches() async throws -> [String] { try await Verification(node.database).run().breaches.map(\.rule) }
}
