import API
import EtcdGateway
import FoundationEssentials
import GalaNode
import Raft

extension ConfigurationInspector: NodeDiagnostics {
    func diagnostics() async -> [SetupCheck] {
        var checks = await (node as? any NodeDiagnostics)?.diagnostics() ?? []
        if let check = certificateLogins.check(now: Date()) { checks.append(check) }
        return checks
    }
}

extension RestoreInspector: NodeDiagnostics {
    func diagnostics() async -> [SetupCheck] { await (node as? any NodeDiagnostics)?.diagnostics() ?? [] }
}

extension NodeControl: NodeDiagnostics {
    func diagnostics() async -> [SetupCheck] {
        CertificateChecks(configuration: configuration, now: Date()).all + [
            SystemTimeZones.check, tableCheck, node.metrics.stalls.check,
        ]
            + (await connectionChecks()) + (await diskChecks()) + recipientChecks + etcdChecks
    }

    private var etcdChecks: [SetupCheck] { configuration.etcdCheck.map { [$0] } ?? [] }

    /// With the site, the check of mail covers this.
    private var recipientChecks: [SetupCheck] {
        guard !configuration.hasSite else { return [] }
        let check = SetupCheck(
            "incidents",
            configuration.outgoing.incidentWebhook != nil,
            ok: "they are sent to incidents.webhook",
            warning: "nobody is told of a full disk or a lost node, unless Prometheus does it: set incidents.webhook"
        )
        return [check]
    }

    /// The check of the peers reports a store that does not respond.
    private func diskChecks() async -> [SetupCheck] {
        let reports = await node.look(within: .seconds(2)) { DiskReport.notable($0) }
        return (reports ?? []).map(\.check)
    }

    private var tableCheck: SetupCheck {
        let metrics = node.metrics
        guard metrics.damagedTables == 0 else {
            let finding = "node \(configuration.nodeID) has damaged tables"
            return SetupCheck("tables", .failed, "\(finding): see its log, and \"Repair a damaged disk\" in the manual")
        }
        let detail = metrics.scrubs > 0 ? "all tables are intact" : "no damage so far; the first check has not finished"
        return SetupCheck("tables", .ok, detail)
    }

    /// A node sends on its own connections and receives on its peers'. So a peer that nobody can reach is still heard,
    /// and counts as up.
    private func connectionChecks() async -> [SetupCheck] {
        guard let unreachable = await node.unreachablePeers(within: .seconds(2)) else {
            return [SetupCheck("peers", .failed, "the store has stopped or is too busy to respond")]
        }
        if unreachable.isEmpty { return [SetupCheck("peers", .ok, "no connection to another node is failing")] }
        return unreachable.map { peer in
            SetupCheck("peers", .failed, "node \(configuration.nodeID) cannot reach node \(peer.id): \(peer.reason)")
                .about(node: peer.id.rawValue)
        }
    }
}
