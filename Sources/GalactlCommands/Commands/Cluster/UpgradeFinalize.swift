import ArgumentParser
import NIOHTTP1

extension UpgradeCommands {
    /// Raises the feature level and waits until it is active. Safe to repeat after an interruption.
    struct Finalize: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Raise the cluster to the newest feature level. This is irreversible.",
            discussion: """
                Every node must be up and support the level; otherwise nothing changes and the command exits with 1. \
                Each node then writes the level to its log. After that, older versions refuse to open the data, so a \
                rollback is impossible.

                From level 3 on, a ledger is either in test mode or live. Data that already holds money takes the mode \
                of the configured gateway, for good. The command then lists top-ups that the built-in gateway made in \
                a live ledger.

                The command is safe to interrupt and repeat; an upgrade that has started continues on its own.

                EXAMPLES
                  galactl upgrade status && galactl upgrade finalize
                  galactl upgrade finalize --lost 3    # node 3 will never return
                """
        )

        struct Outcome: Encodable, Equatable {
            let done: String
            let level: Int
            /// Nil below ``modeLevel``, and if it cannot be read.
            var ledger: LedgerMode?
        }

        /// The feature level that stores the ledger's mode.
        private static let modeLevel = 3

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
                var reason = ""
                for attempt in 0..<Self.attempts {
                    let view = try await cluster.viewWithLevels()
                    guard let level = view.level else {
                        throw Failure.failed("no reachable node supports a newer feature level")
                    }
                    guard let upgrade = view.upgrade else {
                        let gone = view.nodes.filter { $0.state == "gone" }.map(\.id)
                        if let node = lost.first(where: { !gone.contains("\($0)") }) {
                            throw Failure.failed("there is no upgrade to finalize; use `galactl node replace \(node)`")
                        }
                        return await outcome(at: level, cluster)
                    }
                    if attempt == 0 {
                        if level < Self.modeLevel, upgrade.level >= Self.modeLevel { try await checkModes(cluster) }
                        let losses = lost.map { " Node \($0) can never start again." }.joined()
                        try confirmation.ask("Finalize the upgrade? A rollback is then impossible.\(losses)")
                        printProgress("raising the cluster from feature level \(level) to \(upgrade.level)")
                    }
                    guard let found = try await finalize(cluster) else {
                        return await outcome(at: upgrade.level, cluster)
                    }
                    reason = found
                    try await Task.sleep(for: Self.pause)
                }
                throw Failure.failed("not active yet: \(reason); see `galactl upgrade status` and retry")
            }
            switch connection.output {
            case .table:
                Console.write(result.done + "\n")
                if let ledger = result.ledger, ledger.hasMoney { Console.write(ledger.text) }
            case .json: try JSONOutput.write(result)
            }
        }

        /// Refuses if it would depend on chance which node's gateway fixes the mode.
        private func checkModes(_ cluster: ClusterConnection) async throws {
            var found: [(endpoint: String, mode: String)] = []
            for endpoint in cluster.endpoints {
                // A node that is down or too old blocks the upgrade with a message of its own.
                guard let mode = try? await cluster.request(endpoint, .GET, LedgerMode.path).decoded(LedgerMode.self),
                    mode.hasMoney
                else { continue }
                found.append((endpoint, mode.gatewayMode))
            }
            guard Set(found.map(\.mode)).count > 1 else { return }
            let modes = found.map { "\($0.endpoint): \($0.mode)" }.joined(separator: ", ")
            throw Failure.failed(
                "the nodes' gateways have different modes (\(modes)); give all nodes the same gateway settings first"
            )
        }

        private func outcome(at level: Int, _ cluster: ClusterConnection) async -> Outcome {
            var outcome = Outcome(done: "the cluster is at feature level \(level)", level: level)
            guard level >= Self.modeLevel else { return outcome }
            // A node without the site does not report a ledger.
            for endpoint in cluster.endpoints {
                guard let response = try? await cluster.request(endpoint, .GET, LedgerMode.path) else { continue }
                if response.status == 404 { return outcome }
                break
            }
            for _ in 0..<Self.attempts {
                outcome.ledger = try? await LedgerMode.fetch(cluster)
                // The node that responds may learn of the new level a moment later.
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
                // An older binary lacks this route; try the next node.
                case 404, 500...: reason = "\(endpoint): \(ClusterConnection.problem(response))"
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
