import ArgumentParser
import NIOHTTP1

extension UpgradeCommands {
    /// Raises the feature level and waits until it is active. Safe to repeat after an interruption.
    struct Finalize: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "finalize",
            abstract: "Raise the cluster to the newest feature level. This is irreversible.",
            discussion: """
                Every node must be up and support the level; otherwise nothing changes and the command exits with 1. \
                Each node then writes the level to its log. After that, older versions refuse to open the data, so a \
                rollback is impossible.

                On data below level 8, this is the confirmation that the nodes wait for. Copy their data directories \
                first. The command shows the progress of the migration, and returns when it is complete. A ledger from \
                before level 3 takes the mode of the configured gateway, test or live, for good. The command then lists \
                top-ups that the built-in gateway made in a live ledger.

                The command is safe to interrupt and repeat; an upgrade that has started continues on its own.

                EXAMPLES
                  galactl upgrade status && galactl upgrade finalize
                  galactl upgrade finalize --lost 3    # node 3 will never return
                """
        )

        struct Outcome: Encodable, Equatable {
            let done: String
            let level: Int
            /// Nil on a node without the site, and if it cannot be read.
            var ledger: LedgerMode?
        }

        /// The timeout of one request, after which it is retried.
        private static let timeoutSeconds = 20
        private static let attempts = 6
        private static let pause = Duration.milliseconds(500)

        @Option(
            help: ArgumentHelp(
                "A node that is down for good. It becomes gone, and can never start again. May be repeated.",
                valueName: "node"
            )
        )
        var lost: [UInt64] = []
        @OptionGroup var confirmation: Confirmation
        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let result = try await connection.withCluster(defaultTimeout: Self.timeoutSeconds) { cluster in
                let level = try await raise(cluster)
                try await ReadinessWait(cluster: cluster, say: printProgress).run()
                return await outcome(at: level, cluster)
            }
            switch connection.output {
            case .table:
                Console.write(result.done + "\n")
                if let ledger = result.ledger, ledger.hasMoney { Console.write(ledger.text) }
            case .json: try JSONOutput.write(result)
            }
        }

        /// Returns the cluster's level once the newest one is in force.
        private func raise(_ cluster: ClusterConnection) async throws -> Int {
            var reason = ""
            for attempt in 0..<Self.attempts {
                let view = try ClusterView(await cluster.request(.GET, "/v1/cluster"))
                guard let upgrade = view.upgrade else {
                    let gone = view.nodes.filter { $0.state == "gone" }.map(\.id)
                    if let node = lost.first(where: { !gone.contains("\($0)") }) {
                        throw Failure.failed("there is no upgrade to finalize; use `galactl node replace \(node)`")
                    }
                    return view.level
                }
                if attempt == 0 {
                    try confirm(view)
                    printProgress("raising the cluster from feature level \(view.level) to \(upgrade.level)")
                }
                guard let found = try await finalize(cluster) else { return upgrade.level }
                reason = found
                try await Task.sleep(for: Self.pause)
            }
            throw Failure.failed("not active yet: \(reason); see `galactl upgrade status` and retry")
        }

        private func confirm(_ view: ClusterView) throws {
            let losses = lost.map { " Node \($0) can never start again." }.joined()
            guard view.awaitsMigration else {
                return try confirmation.require("Finalize the upgrade? A rollback is then impossible.\(losses)")
            }
            try confirmation.require("Migrate the data? Only a copy of the data directories can undo that.\(losses)")
        }

        private func outcome(at level: Int, _ cluster: ClusterConnection) async -> Outcome {
            var outcome = Outcome(done: "the cluster is at feature level \(level)", level: level)
            // A node without the site does not report a ledger.
            for endpoint in cluster.endpoints {
                guard let response = try? await cluster.request(endpoint, .GET, LedgerMode.path) else { continue }
                if response.status == 404 { return outcome }
                break
            }
            for _ in 0..<Self.attempts {
                outcome.ledger = try? await LedgerMode.fetch(cluster)
                // The node that responds may not have opened yet.
                if let ledger = outcome.ledger, ledger.fixed || !ledger.hasMoney { return outcome }
                try? await Task.sleep(for: Self.pause)
            }
            printError("the ledger's mode is not known yet; see galactl ledger test-money")
            outcome.ledger = nil
            return outcome
        }

        /// Tries each node until one finalizes or refuses.
        ///
        /// - Returns: Nil on success, otherwise the reason why the outcome is unknown.
        private func finalize(_ cluster: ClusterConnection) async throws -> String? {
            var reason = "no node can be reached"
            let query = lost.isEmpty ? "" : "?lost=" + lost.map { "\($0)" }.joined(separator: ",")
            for endpoint in cluster.endpoints {
                let response: ClusterConnection.Response
                do {
                    response = try await cluster.request(endpoint, .POST, "/v1/cluster/upgrade/finalize" + query)
                } catch {
                    reason = "\(endpoint): \(ClusterConnection.text(error))"
                    continue
                }
                switch response.status {
                case ..<400: return nil
                case 500...: reason = "\(endpoint): \(ClusterConnection.problem(response))"
                default: throw Failure.failed("\(endpoint): \(ClusterConnection.problem(response))")
                }
            }
            return reason
        }

        private func printProgress(_ progress: String) {
            if connection.output == .table { printError(progress) }
        }
    }
}
