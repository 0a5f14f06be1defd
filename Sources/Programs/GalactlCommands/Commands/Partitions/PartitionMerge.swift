import ArgumentParser

extension PartitionCommands {
    struct Merge: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "merge",
            abstract: "Merge a partition with the one that has the next keys.",
            discussion: """
                The named partition gets the keys of its right neighbour, which may have at most 64 MiB. Requests for \
                those keys wait until its data has been copied.

                Waits until the merge is done. The cluster continues if the command is interrupted, and repeating it \
                while the merge is under way waits again.

                EXAMPLE
                  galactl partition merge 4
                """
        )

        @Argument(help: "The partition ID.")
        var partition: UInt64
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let change = try await connection.withCluster { cluster in
                // A repetition after the merge has ended would merge the next neighbour too.
                let path = "/v1/cluster/partitions/\(partition)/merge"
                let change = try await PartitionChange.ordering(path, isSafeToRetry: false, cluster)
                try await change.wait(cluster, showsProgress: connection.output == .table) { view in
                    !view.partitions.contains { $0.id == change.right }
                }
                return change
            }
            guard connection.output == .table else { return try JSONOutput.write(change) }
            Console.write("partition \(change.right) is merged into partition \(change.left)\n")
        }
    }
}
