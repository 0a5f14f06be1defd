import FoundationEssentials
import GalaCertificates
package import GalaNode
import KVStore
package import Logging
import Raft

/// The settings of a node, as far as its store needs them; see `docs/operating/configuration.md`.
package struct NodeFile {
    private struct Settings: Decodable {
        struct Cluster: Decodable {
            let id: String
            let peers: [String: String]
        }

        struct Node: Decodable {
            let id: UInt64
            let listen: String
            let certificate: String
            let key: String
            let authority: String
        }

        struct Data: Decodable { let directory: String }

        let cluster: Cluster
        let node: Node
        let data: Data
    }

    struct InvalidFile: Error, CustomStringConvertible { let description: String }

    private let configuration: NodeConfiguration

    package init(path: String) throws {
        let settings = try JSONDecoder().decode(Settings.self, from: Data(Self.text(of: path).utf8))
        let node = settings.node
        var peers: [NodeID: NodeAddress] = [:]
        for (id, text) in settings.cluster.peers {
            guard let id = UInt64(id), let address = NodeAddress(text) else {
                throw InvalidFile(description: "a peer is wrong")
            }
            if id != node.id { peers[NodeID(id)] = address }
        }
        guard let listen = NodeAddress(node.listen) else { throw InvalidFile(description: "node.listen is no address") }
        var configuration = NodeConfiguration(
            node: NodeID(node.id),
            cluster: ClusterID(settings.cluster.id.utf8.reduce(0) { $0 << 8 | UInt128($1) }),
            directory: settings.data.directory,
            listen: listen,
            peers: peers,
            security: .mutualTLS(
                NodeCertificateFiles(certificate: node.certificate, key: node.key, authority: node.authority)
            )
        )
        configuration.loop.placement = PlacementOptions()
        self.configuration = configuration
    }

    package func start(_ logger: Logger) async throws -> Node { try await Node.start(configuration, logger: logger) }

    package static func text(of path: String) throws -> String {
        guard let data = try? Data(contentsOf: URL(filePath: path)) else {
            throw InvalidFile(description: "\(path) cannot be read")
        }
        return String(decoding: data, as: UTF8.self)
    }
}
