import ArgumentParser
import FoundationEssentials
import GalaClient
import NIOHTTP1

struct Doctor: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Check every node's health and certificates, and its set-up for real payments and mail.",
        discussion: """
            Exits with 1 if a check fails (!!), or while nodes or replicas are changing. A warning marks what is \
            acceptable for a trial, but not for real money, such as a certificate that expires within 30 days or a \
            backup that is older than two days. A namespace near its quota, or waiting after a restore, is a warning \
            too. Name every node with --endpoint: each checks only its own files.

            EXAMPLES
              galactl doctor
              galactl doctor --strict    # before going live
            """
    )

    struct Finding: Encodable {
        var subject: String
        let isGood: Bool
        let text: String
        var isWarning = false

        var mark: String { isWarning ? "warn" : isGood ? "ok" : "!!" }
    }

    struct SetupChecks: Decodable {
        struct Check: Decodable {
            let name: String
            let status: String
            let detail: String
        }

        let checks: [Check]
    }

    @Flag(help: "Also exit with 1 if there is a warning.")
    var strict = false

    @OptionGroup var connection: ConnectionOptions

    func findings() async throws -> [Finding] {
        try await connection.withCluster { cluster in
            var findings: [Finding] = []
            var views: [ClusterView] = []
            var setup: [Finding] = []
            var isAnyReached = false
            for endpoint in cluster.endpoints {
                do {
                    // First, because these findings may explain why the store does not respond.
                    findings += try await checks(at: "/v1/cluster/diagnostics", endpoint, cluster)
                    isAnyReached = true
                    findings += try await examine(endpoint, cluster, &views)
                    setup += try await checks(at: "/v1/cluster/checks", endpoint, cluster)
                } catch {
                    // A node that rejects the token is still reachable.
                    if error is Failure || error is RenewalUnavailable { isAnyReached = true }
                    let reason = (error as? Failure).map(\.description) ?? ClusterConnection.text(error)
                    findings.append(Finding(subject: endpoint, isGood: false, text: reason))
                }
            }
            guard isAnyReached else { throw Failure.unreachable("no node can be reached: \(findings.map(\.text))") }
            if views.isEmpty { return findings }
            findings += compareTimeZones(in: findings)
            let waiting = await cluster.pendingWork().lines
            let machine = await machineFindings(canCheckKeys: findings.allSatisfy(\.isGood))
            return findings + compare(views) + waiting.map { Finding(subject: "jobs", isGood: false, text: $0) }
                + merged(setup, nodeCount: views.count) + machine
        }
    }

    func run() async throws {
        let findings = try await findings()
        switch connection.output {
        case .json: try JSONOutput.write(findings)
        case .table:
            Console.write(
                Table(["", "WHERE", "WHAT"], Self.summarized(findings).map { [$0.mark, $0.subject, $0.text] }).text
            )
        }
        let bad = findings.filter { !$0.isGood || strict && $0.isWarning }
        if !bad.isEmpty { throw Failure.failed("\(bad.count) of \(findings.count) checks failed") }
    }

    private func examine(
        _ endpoint: String,
        _ cluster: ClusterConnection,
        _ views: inout [ClusterView]
    ) async throws -> [Finding] {
        var findings: [Finding] = []
        let ready = try await cluster.request(endpoint, .GET, "/readyz?verbose")
        for line in String(decoding: ready.body, as: UTF8.self).split(separator: "\n") where line.hasPrefix("[") {
            findings.append(
                Finding(subject: endpoint, isGood: line.hasPrefix("[+]"), text: String(line.dropFirst(4)))
            )
        }
        views.append(try ClusterView(await cluster.request(endpoint, .GET, "/v1/cluster")))
        let read = try await cluster.request(endpoint, .GET, "/v1/kv?limit=1")
        // An API key with the scope `cluster` reads no data.
        if read.status == 403 { return findings }
        findings.append(
            Finding(
                subject: endpoint,
                isGood: read.status == 200,
                text: read.status == 200
                    ? "can read with this token" : "cannot read: " + ClusterConnection.problem(read)
            )
        )
        return findings
    }

    private func checks(at path: String, _ endpoint: String, _ cluster: ClusterConnection) async throws -> [Finding] {
        let response = try await cluster.request(endpoint, .GET, path)
        // A node without transactions has no set-up to check.
        if response.status == 404 { return [] }
        guard response.status == 200,
            let report = try? JSONDecoder().decode(SetupChecks.self, from: Data(response.body))
        else {
            let advice = cluster.advice(for: response.status).replacing("\n", with: " ")
            throw Failure.failed("cannot check the set-up: " + ClusterConnection.problem(response) + advice)
        }
        return report.checks.map { check in
            Finding(
                subject: endpoint,
                isGood: check.status != "failed",
                text: "\(check.name): \(check.detail)",
                isWarning: check.status == "warning"
            )
        }
    }

    private func compareTimeZones(in findings: [Finding]) -> [Finding] {
        let versions = Set(findings.filter { $0.text.hasPrefix("time-zones: ") }.map { $0.text.prefix { $0 != "," } })
        let text = "the nodes use different time zone rules: install the same tzdata on all, and restart them"
        return versions.count > 1 ? [Finding(subject: "cluster", isGood: true, text: text, isWarning: true)] : []
    }

    /// Lists a finding that all nodes share only once.
    private func merged(_ findings: [Finding], nodeCount: Int) -> [Finding] {
        let counts = Dictionary(grouping: findings, by: \.text).mapValues(\.count)
        var seen: Set<String> = []
        return findings.compactMap { finding in
            guard counts[finding.text] == nodeCount else { return finding }
            guard seen.insert(finding.text).inserted else { return nil }
            var shared = finding
            shared.subject = "set-up"
            return shared
        }
    }

    /// Checks that the nodes agree on the cluster ID, liveness and leaders.
    private func compare(_ views: [ClusterView]) -> [Finding] {
        let clusters = Set(views.map(\.cluster)).sorted()
        var findings = [
            Finding(
                subject: "cluster",
                isGood: clusters.count == 1,
                text: clusters.count == 1
                    ? "all nodes belong to cluster \(clusters[0])"
                    : "nodes belong to different clusters: " + clusters.joined(separator: ", ")
            )
        ]
        let down = Set(views.flatMap(\.nodes).filter { $0.state == "down" }.map(\.id)).sorted()
        for node in down {
            findings.append(Finding(subject: "node \(node)", isGood: false, text: "reported down by another node"))
        }
        let absent = views.flatMap(\.nodes).filter { $0.state == "gone" }.map(\.id) + down
        for node in Set(views.flatMap(\.nodes).map(\.id)).subtracting(views.map(\.answeredBy) + absent).sorted() {
            let text = "its certificates and connections were not checked: add its URL to --endpoint"
            findings.append(Finding(subject: "node \(node)", isGood: true, text: text, isWarning: true))
        }
        for line in Set(views.flatMap { $0.underWay ?? [] }).sorted() {
            findings.append(Finding(subject: "cluster", isGood: false, text: line))
        }
        for id in Set(views.flatMap(\.partitions).map(\.id)).sorted() {
            let reported = views.flatMap(\.partitions).filter { $0.id == id }
            let newest = reported.compactMap { UInt64($0.term) }.max() ?? 0
            let leaders = Set(reported.filter { UInt64($0.term) == newest }.compactMap(\.leader)).sorted()
            let text =
                switch leaders.count {
                case 0: "no leader"
                case 1: "node \(leaders[0]) leads it in term \(newest)"
                default: "nodes \(leaders.joined(separator: " and ")) lead it in the same term: stop all writes"
                }
            findings.append(Finding(subject: "partition \(id)", isGood: leaders.count == 1, text: text))
        }
        return findings
    }
}
