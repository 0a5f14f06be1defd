import ArgumentParser

extension PartitionCommands {
    struct Recover: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "recover",
            abstract: "Go on with the surviving nodes after a majority is lost for good. This can lose writes.",
            discussion: """
                Without --confirm, it only reports each affected partition's best survivor and what may be missing. \
                With the report's code, the survivors go on alone, and the lost nodes are gone. That is irreversible: \
                if a lost node's disk can be started again, do that instead.

                The lost nodes must be off for good, and all others must run. Sign in as an operator, because users \
                cannot be checked without a majority. The command is safe to interrupt and repeat.

                EXAMPLES
                  galactl partition recover --lost 2,3
                  galactl partition recover --lost 2,3 --confirm 5f0c21d7
                """
        )

        @Option(help: ArgumentHelp("The nodes that are lost for good.", valueName: "n,…"))
        var lost: String
        @Option(help: ArgumentHelp("The code of a report. Carries out the recovery.", valueName: "code"))
        var confirm: String?
        @OptionGroup var connection: ConnectionOptions

        private struct Order: Encodable {
            let lost: [Int32]
            let confirm: String?
        }

        private struct Report: Codable {
            struct Partition: Codable {
                let partition: String
                let node: String
                let lastIndex: String
                let undecidedEntries: Int
                let lastWrite: String?
            }

            let state: String
            let code: String
            let lost: [String]
            let survivors: [String]
            let partitions: [Partition]
            let waitingFor: String?
        }

        /// The number of requests, of about five seconds each, after which the command gives up.
        private static let maxRequests = 24

        private var lostNodes: [Int32] {
            lost.split(separator: ",", omittingEmptySubsequences: false).map { Int32($0) ?? 0 }
        }

        func validate() throws {
            guard lostNodes.allSatisfy({ $0 > 0 }) else { throw ValidationError("--lost must be node IDs, as in 2,3") }
        }

        func run() async throws {
            let report = try await connection.withCluster(defaultTimeout: 30) { try await order($0) }
            guard connection.output == .table else { return try JSONOutput.write(report) }
            Console.write(report.state == "done" ? Self.nextSteps(report) : Self.plan(report))
        }

        private func order(_ cluster: ClusterConnection) async throws -> Report {
            var shown = ""
            for _ in 0..<Self.maxRequests {
                let response = try await cluster.post("/v1/cluster/recovery", Order(lost: lostNodes, confirm: confirm))
                let report = try response.decoded(Report.self)
                guard let waitingFor = report.waitingFor else { return report }
                if waitingFor != shown, connection.output == .table { printError(waitingFor) }
                shown = waitingFor
            }
            throw Failure.failed(
                "the recovery has begun, but is not complete. \(shown) Check `galactl status` and the nodes' logs, "
                    + "and then repeat this command"
            )
        }

        private static func plan(_ report: Report) -> String {
            let rows = report.partitions.map {
                [$0.partition, "node \($0.node)", $0.lastIndex, "\($0.undecidedEntries)", $0.lastWrite ?? "unknown"]
            }
            let table = Table(["PARTITION", "BEST SURVIVOR", "LAST ENTRY", "UNDECIDED", "LAST WRITE"], rows).text
            let findings = """
                \(table)
                A partition's writes after its last one may be missing, even acknowledged ones, and transactions around
                that time may be half committed. Undecided entries take effect. If no survivor has heard of a split or
                merge, its keys stay unavailable. A restore of a continuous backup has neither risk.
                """
            return """
                lost: \(report.lost.joined(separator: ", ")); surviving: \(report.survivors.joined(separator: ", "))

                \(rows.isEmpty ? "A recovery has begun, and is not complete." : findings)

                This command has changed nothing. Make sure that the lost nodes never start again, and then run
                  galactl partition recover --lost \(report.lost.joined(separator: ",")) --confirm \(report.code)

                """
        }

        private static func nextSteps(_ report: Report) -> String {
            """
            recovered; gone: \(report.lost.joined(separator: ", ")). Payouts, mail and other effects are held. Next:
              1. Restart the survivors, so that they forget what they had cached of lost writes.
              2. galactl node join                until there are enough nodes again
              3. galactl verify --last-passing    finds half committed transactions, and the last moment without any
              4. galactl ledger reconcile         finds card payments that were lost
              5. galactl config set effects run
            Before step 5, repeat the latest erasures: search an admin's mail for "were erased".
            If step 3 cannot read all keys, restore a backup. It does not know applications' rules: have their owners
            check their data. Namespaces grant no lease or lock until their longest one has passed, so Patroni has no
            primary meanwhile. See galactl namespace list, and galactl namespace resume.
            See "Recover from the loss of a majority" in the operations manual.

            """
        }
    }
}
