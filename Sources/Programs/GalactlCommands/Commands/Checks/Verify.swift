import ArgumentParser
import FoundationEssentials
import GalaText
import NIOHTTP1

struct Verify: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Check that all accounts, transfers and histories are consistent.",
        discussion: """
            Reads a consistent snapshot while the cluster keeps running. Lists any violations and exits with 1. Exits \
            with 3 if there is no verdict because no node was reachable or finished in time. Warnings name \
            records that an earlier release has left for staff to correct, and do not change the exit code.

            Progress goes to the standard error every five seconds. There is no time limit while the node reports \
            progress, unless --timeout sets one.

            EXAMPLES
              galactl verify
              galactl verify --at 2026-11-21T12:00:00Z --output json
              galactl verify --last-passing
            """
    )

    struct Report: Codable {
        struct Breach: Codable {
            let rule: String
            let detail: String
        }

        struct CurrencySums: Codable {
            let currency: String
            let debits: String
            let credits: String
            let pendingDebits: String
            let pendingCredits: String
        }

        let holds: Bool
        let at: String
        let time: String
        let counts: [String: Int]
        let currencies: [CurrencySums]
        let breachCount: Int
        let breaches: [Breach]
        var warningCount: Int
        var warnings: [Breach]
    }

    struct Progress: Decodable {
        let pass: Int
        let keys: Int
        let percent: Int
        let breachCount: Int

        var text: String {
            let purpose = pass > 1 ? "locating a mismatch: " : ""
            let found = breachCount > 0 ? "; violations so far: \(breachCount)" : ""
            return "\(purpose)checked \(keys) keys, about \(percent) %\(found)"
        }
    }

    @Option(help: "The snapshot time, such as 2026-11-21T12:00:00Z or a numeric timestamp. Default: now.")
    var at: String?
    @Flag(
        name: .customLong("last-passing"),
        help: "If rules are broken, report the last moment at which none was. It still exits with 1."
    )
    var findsLastPassing = false
    @OptionGroup var connection: ConnectionOptions

    /// In seconds. Behind a proxy that buffers the progress, a node is silent until it has finished.
    static let defaultTimeout = 600
    private static let progressInterval = Duration.seconds(5)

    func run() async throws {
        let (report, endpoint) = try await report()
        let passed = findsLastPassing && !report.holds ? try await lastPassing(before: report, at: endpoint) : nil
        switch connection.output {
        case .json: try JSONOutput.write(passed ?? report)
        case .table:
            Console.write(
                passed.map { Self.text($0) + Self.advice(returningTo: $0, from: report) } ?? Self.text(report)
            )
        }
        try Self.judge(report)
    }

    /// Fetches the report. A failed request must not look like a violation, so it maps to a different exit code.
    private func report() async throws -> (report: Report, endpoint: String) {
        do {
            let response = try await connection.withCluster(defaultTimeout: Self.defaultTimeout) {
                try await Self.request($0, at: at, timeLimit: connection.timeout.map { .seconds($0) })
            }
            return (try response.decoded(Report.self), response.endpoint)
        } catch let error as Failure {
            throw Failure.unreachable("no verdict: \(error)")
        } catch {
            throw Failure.unreachable("no verdict: \(ClusterConnection.text(error))")
        }
    }

    static func request(
        _ cluster: ClusterConnection,
        at time: String?,
        timeLimit: Duration?
    ) async throws -> ClusterConnection.Response {
        let path = "/v1/verify" + (time.map { "?at=" + PercentEncoding.encode($0.utf8) } ?? "")
        return try await cluster.request(.POST, path, isSafeToRetry: true, progress: progress(timeLimit: timeLimit))
    }

    static func progress(timeLimit: Duration?) -> ProgressStream {
        var due = ContinuousClock.now + progressInterval
        return ProgressStream(timeLimit: timeLimit) { json in
            guard ContinuousClock.now >= due, let progress = try? JSONDecoder().decode(Progress.self, from: Data(json))
            else { return }
            due = ContinuousClock.now + progressInterval
            printError(progress.text)
        }
    }

    /// Throws if the report has violations.
    static func judge(_ report: Report) throws(Failure) {
        if !report.holds { throw .failed("\(report.breachCount) rules are broken as of \(report.time)") }
    }

    static func text(_ report: Report) -> String {
        let counts = report.counts.sorted { $0.key < $1.key }.map { [$0.key, "\($0.value)"] }
        var text = "As of \(report.time):\n\n" + Table(["RECORDS", "COUNT"], counts).text
        if !report.currencies.isEmpty {
            let rows = report.currencies.map {
                [$0.currency, $0.debits, $0.credits, $0.pendingDebits, $0.pendingCredits]
            }
            text += "\n" + Table(["CURRENCY", "DEBITS", "CREDITS", "PENDING DEBITS", "PENDING CREDITS"], rows).text
        }
        if !report.warnings.isEmpty { text += list(report.warnings, of: report.warningCount, under: "WARNING") }
        guard !report.holds else { return text + "\nAll checks passed.\n" }
        return text + list(report.breaches, of: report.breachCount, under: "BROKEN RULE")
    }

    private static func list(_ findings: [Report.Breach], of count: Int, under heading: String) -> String {
        let text = "\n" + Table([heading, "WHERE"], findings.map { [$0.rule, $0.detail] }).text
        let omitted = count - findings.count
        return omitted > 0 ? text + "… and \(omitted) more\n" : text
    }
}
