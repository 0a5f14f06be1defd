import ArgumentParser
import EmbeddedNode
import FoundationEssentials
import GalaCertificates
import GalaNode
import KVStore
import Raft

/// The settings of a node that takes part in membership, as `gala` does. Unlike one from a `NodeFile`, it splits its
/// partitions as they grow.
struct MemberSettings: Decodable {
    private struct Cluster: Decodable {
        let id: String
        let peers: [String: String]
    }

    private struct Identity: Decodable {
        let id: UInt64
        let listen: String
        let certificate: String
        let key: String
        let authority: String
    }

    private struct HTTP: Decodable { let listen: String }

    private struct Storage: Decodable { let directory: String }

    private struct Placement: Decodable { let splitBytes: Int? }

    private let cluster: Cluster
    private let node: Identity
    private let http: HTTP
    private let data: Storage
    private let placement: Placement?

    init(path: String) throws { self = try JSONDecoder().decode(Self.self, from: Data(NodeFile.text(of: path).utf8)) }

    func configuration() throws -> NodeConfiguration {
        var peers: [NodeID: NodeAddress] = [:]
        for (name, text) in cluster.peers {
            guard let id = UInt64(name), let address = NodeAddress(text) else {
                throw ValidationError("cluster.peers has an invalid entry for \(name)")
            }
            if id != node.id { peers[NodeID(id)] = address }
        }
        guard let listen = NodeAddress(node.listen) else { throw ValidationError("node.listen is not an address") }
        let clusterID = ClusterID(cluster.id.utf8.reduce(0) { $0 << 8 | UInt128($1) })
        var membership = MembershipOptions(cluster: clusterID)
        membership.location = NodeLocation(address: node.listen, http: http.listen, zone: "")
        membership.addresses = peers.mapValues(\.description)
        var configuration = NodeConfiguration(
            node: NodeID(node.id),
            cluster: clusterID,
            directory: data.directory,
            listen: listen,
            peers: peers,
            security: .mutualTLS(
                NodeCertificateFiles(certificate: node.certificate, key: node.key, authority: node.authority)
            )
        )
        configuration.loop.placement = PlacementOptions()
        if let bytes = placement?.splitBytes { configuration.loop.placement?.splitBytes = bytes }
        configuration.loop.membership = membership
        return configuration
    }
}
