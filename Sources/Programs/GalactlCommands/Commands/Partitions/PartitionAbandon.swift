import ArgumentParser
import NIOHTTP1

extension PartitionCommands {
    struct Abandon: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "abandon",
            abstract: "Abandon a split or merge that is under way.",
            discussion: """
                The partitions keep the keys that they had before the order. It is too late once a split's new \
                partition has its keys, or a merge has copied all rows.

                Waits until the change is undone. The cluster continues if the command is interrupted.

                EXAMPLE
                  galactl partition abandon 4
                """
        )

        @Argument(help: "The ID of either partition.")
        var partition: UInt64
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let change = try await connection.withCluster { cluster in
                let before = try ClusterView(await cluster.request(.GET, "/v1/cluster"))
                // A repetition could abandon the next change.
                let path = "/v1/cluster/partitions/\(partition)/abandon"
                let change = try await PartitionChange.ordering(path, isSafeToRetry: false, cluster)
                var hasRight = false
                try await change.wait(cluster, showsProgress: connection.output == .table) { view in
                    hasRight = view.partitions.contains { $0.id == change.right }
                    return true
                }
                guard hasRight || !before.partitions.contains(where: { $0.id == change.right }) else {
                    throw Failure.failed("too late: partition \(change.right) is merged into partition \(change.left)")
                }
                return change
            }
            guard connection.output == .table else { return try JSONOutput.write(change) }
            Console.write("the change is abandoned: partition \(change.left) has the same keys as before\n")
        }
    }
}
