import API
import FoundationEssentials
import GalaNode
import Raft

extension ConfigurationInspector: NodeDiagnostics {
    func diagnostics() async -> [SetupCheck] { await (node as? any NodeDiagnostics)?.diagnostics() ?? [] }
}

extension RestoreInspector: NodeDiagnostics {
    func diagnostics() async -> [SetupCheck] { await (node as? any NodeDiagnostics)?.diagnostics() ?? [] }
}

extension NodeControl: NodeDiagnostics {
    func diagnostics() async -> [SetupCheck] {
        CertificateChecks(configuration: configuration, now: Date()).all + [SystemTimeZones.check]
            + (await connectionChecks())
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
        }
    }
}
