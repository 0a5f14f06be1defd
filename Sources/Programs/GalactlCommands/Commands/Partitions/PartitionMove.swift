import ArgumentParser
import NIOHTTP1

extension PartitionCommands {
    struct Move: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "move",
            abstract: "Move a partition's replica to another node.",
            discussion: """
                Waits until the replica has moved. The cluster continues if the command is interrupted, and repeating \
                it waits again. The new replica stays where it is when the cluster evens out its nodes.

                EXAMPLE
                  galactl partition move 6 --from 1 --to 4
                """
        )

        @Argument(help: "The partition ID.")
        var partition: UInt64
        @Option(help: ArgumentHelp("The node that has the replica.", valueName: "node"))
        var from: UInt64
        @Option(help: ArgumentHelp("The node that gets it.", valueName: "node"))
        var to: UInt64
        @OptionGroup var connection: ConnectionOptions

        private static let pause = Duration.milliseconds(250)
        /// The number of consecutive polls that show no such move after which the command gives up. A node may be a
        /// moment behind the one that took the order.
        private static let maxIdlePolls = 40

        /// The number of such polls after which a move has ended even though its source holds a replica.
        private static let settledPolls = 4

        func run() async throws {
            try await connection.withCluster { cluster in
                let body = Array(#"{"from": "\#(from)", "to": "\#(to)"}"#.utf8)
                let path = "/v1/cluster/partitions/\(partition)/move"
                let headers = [("Content-Type", "application/json")]
                _ = try await cluster.request(.POST, path, headers: headers, body: body, isSafeToRetry: true)
                try await waitUntilMoved(cluster)
            }
            try Done(done: "partition \(partition) has moved from node \(from) to node \(to)").write(connection.output)
        }

        private func waitUntilMoved(_ cluster: ClusterConnection) async throws {
            var shown: String?
            var idlePolls = 0
            while idlePolls < Self.maxIdlePolls {
                let view = try? ClusterView(await cluster.request(.GET, "/v1/cluster"))
                let found = view?.partitions.first { $0.id == "\(partition)" }
                let voters = found?.replicas ?? []
                let learners = found?.learners ?? []
                if voters.contains("\(to)"), !(voters + learners).contains("\(from)") { return }
                // Rebalancing may give the source a new replica between two polls.
                let isListed = view?.underWay?.contains {
                    $0.hasPrefix("partition \(partition) moving from node \(from) ")
                }
                if voters.contains("\(to)"), isListed == false, idlePolls >= Self.settledPolls { return }
                idlePolls = learners.contains { $0 == "\(to)" || $0 == "\(from)" } ? 0 : idlePolls + 1
                if let line = view?.underWay?.first(where: { $0.hasPrefix("partition \(partition) ") }), line != shown {
                    if connection.output == .table { printError(line) }
                    shown = line
                }
                try await Task.sleep(for: Self.pause)
            }
            throw Failure.failed("partition \(partition) is not moving to node \(to); see galactl status")
        }
    }
}
