import API
import GalaNode
import GalaText
import KVStore
import Raft

/// Orders that change the cluster's nodes.
extension NodeControl {
    /// How long an order waits for the meta partition's leader.
    private static let membershipTicks = 500

    func addNode(_ origin: NewNode.Origin, ticket: UInt64) async throws(ClusterOperationError) -> NewNode {
        let order: MembershipOrder
        switch origin {
        case .joining(let address, let http, let zone):
            let nodes = (try? await node.withLoop { $0.topology?.nodes }) ?? []
            if let obstacle = obstacle(toJoiningAt: address, nodes) { throw .refused(obstacle) }
            order = .join(NodeLocation(address: address, http: http, zone: zone ?? ""), ticket: ticket)
        case .replacing(let old): order = .replace(NodeID(old), ticket: ticket)
        }
        let (id, topology) = try await give(order)
        guard let topology, let location = topology.node(id)?.location else { throw .outcomeUnknown }
        let reachable = topology.nodes.filter { $0.state != .gone && !$0.location.address.isEmpty }
        return NewNode(
            id: id.rawValue,
            cluster: configuration.clusterID,
            peers: reachable.reduce(into: [:]) { $0[$1.id.rawValue] = $1.location.address },
            http: location.http.isEmpty ? nil : location.http,
            zone: location.zone.isEmpty ? nil : location.zone,
            usesCertificates: configuration.identity != nil
        )
    }

    func setLeaving(_ isLeaving: Bool, node other: UInt64) async throws(ClusterOperationError) {
        _ = try await give(isLeaving ? .decommission(NodeID(other)) : .cancelDecommission(NodeID(other)))
    }

    func moveReplica(of partition: UInt64, from source: UInt64, to target: UInt64) async throws(ClusterOperationError) {
        _ = try await give(.move(PartitionID(partition), from: NodeID(source), to: NodeID(target)))
    }

    /// Returns why a node at `address` and the present ones could not connect to each other.
    private func obstacle(toJoiningAt address: String, _ nodes: [NodeRecord]) -> String? {
        guard let new = HostAndPort(address), !new.isWildcard else {
            return "Other nodes cannot connect to \(address). Name the new node's host."
        }
        if !new.isLoopback, configuration.identity == nil {
            return "Nodes on different machines need certificates. Give the present nodes theirs first."
        }
        for record in nodes where record.state != .gone {
            guard let known = HostAndPort(record.location.address) else {
                return "Node \(record.id) has no known address. Add it to its cluster.peers, and restart it."
            }
            if known.isLoopback, !new.isLoopback {
                return "Node \(record.id) is at \(known), which \(new) cannot reach. Change its node.listen first."
            }
        }
        return nil
    }

    private func give(_ order: MembershipOrder) async throws(ClusterOperationError) -> (NodeID, Topology?) {
        let result: Result<(NodeID, Topology?), OrderFailure>
        do throws(NodeStopped) {
            result = try await node.asking { loop, reply in
                loop.order(order, timeoutTicks: Self.membershipTicks) { [unowned loop] result in
                    reply(result.map { ($0, loop.topology) })
                }
            }
        } catch {
            throw .outcomeUnknown
        }
        switch result {
        case .success(let value): return value
        case .failure(let failure): throw ClusterOperationError(failure.outcome) ?? .outcomeUnknown
        }
    }
}
