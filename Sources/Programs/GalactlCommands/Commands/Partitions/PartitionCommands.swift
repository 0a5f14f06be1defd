import ArgumentParser
import NIOHTTP1

struct PartitionCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "partition",
        abstract: "List, inspect, move, split, merge and recover partitions.",
        subcommands: [
            List.self, Show.self, Compare.self, Move.self, Split.self, Merge.self, Abandon.self, Recover.self,
        ]
    )

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the partitions with their leaders and key ranges.",
            discussion: """
                A key's first byte is its namespace: 01 for operator keys, 10 for application data. Text is quoted; \
                other bytes are hexadecimal. The upper bound is exclusive.

                EXAMPLE
                  galactl partition list
                """
        )

        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let view = try await connection.withCluster { try await ClusterView($0.request(.GET, "/v1/cluster")) }
            guard connection.output == .table else { return try JSONOutput.write(view.partitions) }
            Console.write(view.partitionsTable.text)
        }
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show a partition as seen by each reachable node.",
            discussion: "EXAMPLE\n  galactl partition show 6"
        )

        /// A partition as seen by one node.
        struct NodeView: Encodable {
            let node: String
            let partition: ClusterView.Partition
        }

        @Argument(help: "The partition ID.")
        var partition: UInt64
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let views = try await connection.withCluster { try await fetchViews($0) }
            guard let first = views.first else { throw Failure.failed("there is no partition \(partition)") }
            guard connection.output == .table else { return try JSONOutput.write(views) }
            Console.write("partition \(partition), keys \(first.partition.keysText)\n\n" + Self.table(views).text)
        }

        private func fetchViews(_ cluster: ClusterConnection) async throws -> [NodeView] {
            var views: [NodeView] = []
            var last: (any Error)?
            var responses = 0
            for endpoint in cluster.endpoints {
                do {
                    let view = try ClusterView(await cluster.request(endpoint, .GET, "/v1/cluster"))
                    responses += 1
                    for found in view.partitions where found.id == String(partition) {
                        views.append(NodeView(node: view.answeredBy, partition: found))
                    }
                } catch {
                    last = error
                }
            }
            if let last = last as? Failure, responses == 0 { throw last }
            if responses == 0, let last { throw Failure.unreachable(ClusterConnection.text(last)) }
            return views
        }

        static func table(_ views: [NodeView]) -> Table {
            Table(
                ["SEEN BY", "LEADER", "TERM", "COMMITTED", "APPLIED", "REPLICAS", "EPOCH"],
                views.map { nodeView in
                    let partition = nodeView.partition
                    return [
                        nodeView.node, partition.leader ?? "none", partition.term, partition.committedIndex,
                        partition.appliedIndex, partition.replicas.joined(separator: ","),
                        partition.keys?.epoch ?? "-",
                    ]
                }
            )
        }
    }
}
