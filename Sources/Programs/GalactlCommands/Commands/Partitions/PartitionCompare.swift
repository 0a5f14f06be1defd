import ArgumentParser
import FoundationEssentials
import NIOHTTP1

extension PartitionCommands {
    struct Compare: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "compare",
            abstract: "Compare the checksums of every partition's replicas.",
            discussion: """
                The cluster does this by itself once a day. Each node reads all its data at about 12 MiB a second, \
                and a replica that differs from the majority is rebuilt. Exits with 1 if replicas differed. The \
                comparison continues if the command is interrupted.

                EXAMPLE
                  galactl partition compare
                """
        )

        private struct Comparison: Codable {
            let partition: String
            let state: String
            let detail: String
        }

        private struct List: Decodable {
            let items: [Comparison]
        }

        @OptionGroup var connection: ConnectionOptions

        private static let path = "/v1/cluster/comparison"

        func run() async throws {
            let results = try await connection.withCluster { cluster in
                _ = try await cluster.request(.POST, Self.path, isSafeToRetry: true)
                return try await waitForResults(cluster)
            }
            switch connection.output {
            case .json: try JSONOutput.write(results)
            case .table:
                let rows = results.map { [$0.partition, $0.state, $0.detail] }
                Console.write(Table(["PARTITION", "RESULT", "DETAIL"], rows).text)
            }
            let others = results.count { $0.state != "equal" }
            if others > 0 { throw Failure.failed("\(others) of \(results.count) partitions were not found equal") }
        }

        private func waitForResults(_ cluster: ClusterConnection) async throws -> [Comparison] {
            var shown = 0
            while true {
                let response = try await cluster.request(.GET, Self.path)
                guard let results = try? JSONDecoder().decode(List.self, from: Data(response.body)).items else {
                    throw Failure.failed(ClusterConnection.problem(response))
                }
                let running = results.count { $0.state == "running" }
                if running == 0 { return results }
                if running != shown, connection.output == .table {
                    printError("compared \(results.count - running) of \(results.count) partitions")
                }
                shown = running
                try await Task.sleep(for: .milliseconds(500))
            }
        }
    }
}
