import ArgumentParser
import GalaText
import NIOHTTP1

struct Status: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show nodes and partitions as one node sees them.",
        discussion: "EXAMPLE\n  galactl status --endpoint http://127.0.0.1:7002 --output json"
    )

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let (view, waiting) = try await connection.withCluster { cluster in
            var view = try ClusterView(await cluster.request(.GET, "/v1/cluster"))
            let waiting = await cluster.pendingWork()
            view.effects = waiting.effects?.value.text
            return (view, waiting)
        }
        guard connection.output == .table else { return try JSONOutput.write(view) }
        Console.write("cluster \(view.cluster), as node \(view.answeredBy) sees it\n\n")
        Console.write(view.nodesTable.text + "\n" + view.partitionsTable.text)
        let leaderless = view.partitions.filter { $0.leader == nil }.map(\.id)
        if !leaderless.isEmpty {
            Console.write("\npartitions without a known leader: " + leaderless.joined(separator: ", ") + "\n")
        }
        if let lines = view.underWay, !lines.isEmpty { Console.write("\n" + lines.map { $0 + "\n" }.joined()) }
        for line in waiting.lines { Console.write("\n\(line)\n") }
        if let upgrade = view.upgradeLine { Console.write("\n\(upgrade)\n") }
    }
}

extension ClusterView {
    var nodesTable: Table {
        Table(
            ["NODE", "ADDRESS", "STATE", "LEADS", "PARTITIONS"],
            nodes.map { node in
                let leads = partitions.filter { $0.leader == node.id }.map(\.id)
                let ids = leads.isEmpty ? "-" : leads.joined(separator: ",")
                return [node.id, node.address, node.state, "\(leads.count)", ids]
            }
        )
    }

    var partitionsTable: Table {
        Table(
            ["PARTITION", "LEADER", "TERM", "COMMITTED", "APPLIED", "REPLICAS", "EPOCH", "KEYS"],
            partitions.map { partition in
                [
                    partition.id, partition.leader ?? "none", partition.term, partition.committedIndex,
                    partition.appliedIndex, partition.replicas.joined(separator: ","), partition.keys?.epoch ?? "-",
                    partition.keysText,
                ]
            }
        )
    }
}

extension ClusterView.Partition {
    /// The key range. The upper bound is exclusive.
    var keysText: String {
        keys.map { KeyText.of(hexadecimal: $0.lower) + " … " + KeyText.of(hexadecimal: $0.upper) } ?? "-"
    }
}

/// Formats stored keys for display. Operator keys are usually text; all others are binary.
enum KeyText {
    /// Formats `0167` as `01"g"`: the operator namespace byte, then the key. Other keys stay in hexadecimal.
    static func of(hexadecimal: String) -> String {
        guard let key = [UInt8](hexadecimal: hexadecimal), key.count > 1, key[0] == 1,
            key.dropFirst().allSatisfy({ 0x20...0x7E ~= $0 })
        else { return hexadecimal }
        return "01\"" + String(decoding: key.dropFirst(), as: UTF8.self) + "\""
    }
}
