import ArgumentParser
import NIOHTTP1

extension NodeCommands {
    struct Decommission: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "decommission",
            abstract: "Move a node's replicas to the others, and remove it for good.",
            discussion: """
                Waits until the node is gone; its process then ends. The cluster continues if the command is \
                interrupted, and repeating it waits again. It also gives up a number that never started.

                EXAMPLES
                  galactl node decommission 3
                  galactl node decommission 3 --cancel
                """
        )

        @Argument(help: "The node ID.")
        var node: UInt64
        @Flag(help: "Keep a node that is still leaving.")
        var cancel = false
        @OptionGroup var confirmation: Confirmation
        @OptionGroup var connection: ConnectionOptions

        private static let pause = Duration.milliseconds(250)
        /// The number of consecutive polls without a response after which the command gives up.
        private static let maxSilentPolls = 40

        func run() async throws {
            if !cancel { try confirmation.require("Remove node \(node)? Once it is gone, it can never start again.") }
            try await connection.withCluster { cluster in
                let path = "/v1/cluster/nodes/\(node)/\(cancel ? "recommission" : "decommission")"
                _ = try await cluster.request(.POST, path, isSafeToRetry: true)
                if !cancel { try await waitUntilGone(cluster) }
            }
            try Done(done: cancel ? "node \(node) stays" : "node \(node) is gone").write(connection.output)
        }

        private func waitUntilGone(_ cluster: ClusterConnection) async throws {
            var shown: [String] = []
            var wasLeaving = false
            var silentPolls = 0
            while silentPolls < Self.maxSilentPolls {
                if let view = try? ClusterView(await cluster.request(.GET, "/v1/cluster")) {
                    silentPolls = 0
                    let state = view.nodes.first { $0.id == "\(node)" }?.state
                    if state == "gone" { return }
                    // Another node may be a moment behind, so look again before concluding anything.
                    if wasLeaving, state != "leaving", try await wasCancelled(cluster) {
                        throw Failure.failed("the decommissioning of node \(node) was cancelled")
                    }
                    wasLeaving = wasLeaving || state == "leaving"
                    let lines = view.underWay ?? []
                    if connection.output == .table {
                        for line in lines where !shown.contains(line) { printError(line) }
                    }
                    shown = lines
                } else {
                    silentPolls += 1
                }
                try await Task.sleep(for: Self.pause)
            }
            throw Failure.unreachable(
                "no node responds any more. If only node \(node) was asked, it has ended: ask another with --endpoint"
            )
        }

        private func wasCancelled(_ cluster: ClusterConnection) async throws -> Bool {
            try await Task.sleep(for: .seconds(2))
            guard let view = try? ClusterView(await cluster.request(.GET, "/v1/cluster")) else { return false }
            return !["leaving", "gone"].contains(view.nodes.first { $0.id == "\(node)" }?.state ?? "gone")
        }
    }
}
