import APIRequestHandling
import APIStore
import Domain
import KVStore
import Logging
import ServiceLifecycle

/// Runs the checks of `galactl doctor` on each node, and turns lasting problems into incidents.
///
///     problem ─ grace period ─▶ stored incident ─▶ the mail queue, and the first node's request to the webhook
///                                      └─ the store cannot write ─▶ this node sends both itself
///
/// The monitor reports nothing on a copy of the data, or before it has read that the data is not a copy. Restored or
/// recovered data, and a start with `--hold-effects`, also count as a copy while their hold lasts. Any other hold of
/// effects delays only the emails, because a stolen session must not silence incidents.
actor FindingMonitor: Service {
    private static let roundsPerGracePeriod = 5
    /// The failures to store an incident that are tolerated before this node sends it itself. An election can cause
    /// one.
    private static let toleratedFailures = 1

    private struct Problem {
        let rule: CheckCatalog.Rule
        let incident: Incident

        var kind: Incident.Kind { rule.kind(incident.severity) }
    }

    private struct Progress {
        var problem: Problem
        /// The rounds since the problem was first seen. Rounds are counted instead of time, because cluster time stops
        /// without a majority.
        var rounds = 0
        var storedAt: Instant?
        var failures = 0
    }

    private let platform: Platform
    private let gracePeriod: Duration
    private let logger: Logger
    private let find: @Sendable () async -> Findings
    private let sender: IncidentSender
    /// The current problems, by the key of their incident.
    private var problems: [[UInt8]: Progress] = [:]
    private var hasReadIncidents = false
    private var hold: BackupMonitor.Hold? = .copy

    init(
        _ platform: Platform,
        gracePeriod: Duration,
        webhook: String?,
        logger: Logger,
        find: @escaping @Sendable () async -> Findings
    ) {
        self.platform = platform
        self.gracePeriod = gracePeriod
        self.logger = logger
        self.find = find
        sender = IncidentSender(platform, webhook: webhook, logger: logger)
    }

    func run() async throws {
        let interval = gracePeriod / Self.roundsPerGracePeriod
        await cancelWhenGracefulShutdown {
            while (try? await Task.sleep(for: interval)) != nil { await self.round() }
        }
    }

    /// Runs the checks once, and raises or resolves incidents. Calls must not overlap.
    func round() async {
        let findings = await find()
        let stored = findings.isComplete ? try? await readStore(on: findings.node) : nil
        let found = problems(in: findings)
        for (key, progress) in problems where found[key] == nil {
            if progress.storedAt != nil {
                guard stored != nil, await resolve(progress.problem) else { continue }
            }
            problems[key] = nil
        }
        for (key, problem) in found {
            var progress = problems[key] ?? Progress(problem: problem)
            progress.problem = problem
            let graceRounds = Self.roundsPerGracePeriod * problem.rule.gracePeriods
            if progress.rounds >= graceRounds, hold != .copy { await report(&progress, findings) }
            progress.rounds += 1
            problems[key] = progress
        }
        if let stored, findings.isFirstNode, hold != .copy { await sender.post(stored: stored) }
    }

    private func problems(in findings: Findings) -> [[UInt8]: Problem] {
        let own = "node \(findings.node)"
        let now = platform.services.now
        var found: [[UInt8]: Problem] = [:]
        for check in findings.checks {
            guard let rule = CheckCatalog.rule(for: check) else { continue }
            let subject = check.subject ?? (rule.scope == .node ? own : "cluster")
            guard rule.scope == .cluster || subject == own else { continue }
            let incident = Incident(
                rule.kind(check.status == .failed ? .failure : .warning),
                subject: "\(subject): \(check.status.rawValue)",
                "The check \(check.name) on \(own) reports: \(check.detail)",
                at: now
            )
            if found[incident.key.bytes] == nil { found[incident.key.bytes] = Problem(rule: rule, incident: incident) }
        }
        return found
    }

    /// Reads in advance what a report will need if the store fails, and returns the stored incidents.
    private func readStore(on node: UInt64) async throws -> [Incident] {
        hold = try await platform.backupMonitor.hold()
        try await sender.readRecipients()
        let snapshot = try await platform.services.database.snapshot()
        let incidents = try await snapshot.allRecords(Incident.self, under: Incident.keys).map(\.record)
        if !hasReadIncidents { adopt(incidents.filter { $0.isOpen(at: platform.services.now) }, on: node) }
        hasReadIncidents = true
        return incidents
    }

    /// Takes over the incidents from before this node's start, so that it can resolve them. A restart is often the
    /// repair.
    private func adopt(_ incidents: [Incident], on node: UInt64) {
        for incident in incidents {
            guard let rule = CheckCatalog.rules.first(where: { $0.name == incident.name }),
                rule.scope == .cluster || incident.subject.hasPrefix("node \(node):")
            else { continue }
            let problem = Problem(rule: rule, incident: incident)
            problems[incident.key.bytes] = Progress(problem: problem, storedAt: incident.since)
        }
    }

    private func report(_ progress: inout Progress, _ findings: Findings) async {
        let incident = progress.problem.incident
        if let time = progress.storedAt, incident.since < time.advanced(by: CheckCatalog.incidentLifetime / 4) {
            return
        }
        if progress.storedAt == nil, progress.failures == 0 { logger.log(incident) }
        // While a partition is unavailable, the email about a stored incident could be delayed until the partition is
        // back.
        if findings.isComplete,
            (try? await platform.services.database.transact({ try await $0.raise(incident) })) != nil
        {
            progress.storedAt = incident.since
            return
        }
        progress.failures += 1
        guard progress.storedAt == nil, progress.failures > Self.toleratedFailures,
            progress.problem.rule.scope == .node || findings.isFirstNode
        else { return }
        if hold == nil { await sender.mail(unstored: incident) }
        await sender.post(unstored: incident)
    }

    private func resolve(_ problem: Problem) async -> Bool {
        let kind = problem.kind
        let subject = problem.incident.subject
        return (try? await platform.services.database.transact { try await $0.resolve(kind, subject: subject) }) != nil
    }
}

extension Logger {
    func log(_ incident: Incident) {
        log(
            level: incident.severity == .failure ? .error : .warning,
            "\(incident.title); see galactl doctor",
            metadata: ["incident": "\(incident.name)", "reason": "\(incident.detail)"]
        )
    }
}
