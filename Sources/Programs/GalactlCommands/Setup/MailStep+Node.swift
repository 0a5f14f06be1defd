import ArgumentParser
import FoundationEssentials
import NIOHTTP1

/// The parts of the step that need the running node.
extension MailStep {
    /// Saves the settings, and has this node send the test message. Restores the earlier ones if that fails.
    ///
    /// A provider may replace a refresh token with each use, and only the nodes know and store the latest one.
    static func testOnNode(to recipient: String, _ installation: Installation, save: () throws -> Void) async throws {
        let settings = try installation.settings()
        let files = try [secretsFile, authorityFile].map { (path: $0, text: try installation.text($0)) }
        do {
            try save()
            try installation.restart("gala")
            let report = try await installation.withCluster {
                try await sendTest(to: recipient, from: settings["node", "id"]?.argument, $0)
            }
            guard let reason = report.reason else { return }
            throw refusal(by: "The mail server", reason, report.dialogue, advice: nil)
        } catch {
            for case (let path, let text?) in files {
                try installation.write(text, to: path, mode: path == secretsFile ? 0o600 : 0o644)
            }
            try installation.changeSettings { $0 = settings }
            try installation.restart("gala")
            throw error
        }
    }

    /// The other nodes still have the earlier settings.
    private static func sendTest(
        to recipient: String,
        from node: String?,
        _ cluster: ClusterConnection
    ) async throws -> MailTest.Report {
        for endpoint in cluster.endpoints {
            let view = try? ClusterView(await cluster.request(endpoint, .GET, "/v1/cluster"))
            guard let view, view.answeredBy == node else { continue }
            let response = try await cluster.request(
                endpoint,
                .POST,
                "/v1/mail/test",
                headers: [("Content-Type", "application/json")],
                body: [UInt8](try JSONEncoder().encode(["address": recipient]))
            )
            guard response.status < 400 else { throw Failure.failed(ClusterConnection.problem(response)) }
            return try response.decoded(MailTest.Report.self)
        }
        throw Failure.failed("this node does not respond at \(cluster.endpoints.joined(separator: ", "))")
    }

    /// Sets each node's share of the provider's limits, or removes the former provider's. Any others are the
    /// operator's own. Returns the number of nodes.
    static func setLimits(
        of provider: MailboxProvider?,
        replacing former: MailboxProvider?,
        _ installation: Installation
    ) async throws -> Int {
        try await installation.withCluster { cluster in
            let nodes = try ClusterView(await cluster.request(.GET, "/v1/cluster")).nodes.count { $0.state != "gone" }
            let limits = provider?.limits(nodes: nodes)
            guard limits != nil || former?.limits(nodes: nodes) != nil else { return nodes }
            let change = ["mail.perMinute", "\(limits?.perMinute ?? 0)", "--comment", "Set up for the mail server."]
            _ = try await ConfigCommands.Change.parse(change).set(cluster)
            try installation.changeSettings { $0["mail", "connections"] = limits.map { .number($0.connections) } }
            return nodes
        }
    }
}
