import GalaNode
import IDGen
import KVStore
import Logging
import Raft

@main
struct Example {
    static func main() async throws {
        var settings = NodeConfiguration(
            node: NodeID(1),
            cluster: ClusterID(7),
            directory: "data",
            listen: NodeAddress(host: "127.0.0.1", port: 0),
            peers: [:],
            // Without peers, nothing is sent. With peers, nodes need certificates: `.mutualTLS`.
            security: .plaintextForTests
        )
        settings.loop.placement = PlacementOptions()
        let node = try await Node.start(settings, logger: Logger(label: "example"))

        // The first start makes a new cluster. A node that has lost its data must not do that:
        // see docs/operating/nodes.md.
        if try await node.withLoop({ $0.store.partitions.isEmpty }) {
            let refusal: CreationRefusal? = try await node.asking { loop, reply in
                loop.create(StoreLoop.metaPartition, initial: Configuration(voters: [NodeID(1)]), reply: reply)
            }
            if let refusal { fatalError("\(refusal)") }
        }

        let database = Database(node)
        let clock = SystemClock()
        let ids = SnowflakeSource(database, .init(now: { clock.now }, sleep: { try await Task.sleep(for: $0) }))
        let id = try await ids.mint(1)[0]
        let count = try await database.transact { transaction in
            transaction.put(Array("hello".utf8), at: Array("greeting/\(id)".utf8))
            try transaction.add(1, to: Array("greetings".utf8))
            return try await transaction.counter(Array("greetings".utf8))
        }
        print("greeting \(id) is stored; there are \(count.value)")
        await node.stop()
    }
}
