import ArgumentParser
import Glibc
import NIOHTTP1

struct Top: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "top",
        abstract: "Show the size and load of nodes and partitions, and the moves under way.",
        discussion: """
            On a terminal, it refreshes until Ctrl-C. Otherwise it prints once. Sizes are estimates of flushed, \
            compressed data. Requests are those that reach a partition's leader; one API request makes several.

            EXAMPLES
              galactl top
              galactl top --once --sort size --limit 50
            """
    )

    enum Order: String, CaseIterable, ExpressibleByArgument {
        case load, size
    }

    @Option(help: "The order of the partitions.")
    var sort = Order.load
    @Option(help: ArgumentHelp("The number of partitions to show.", valueName: "number"))
    var limit: UInt16 = 15
    @Flag(help: "Print once, even on a terminal.")
    var once = false
    @OptionGroup var connection: ConnectionOptions

    private static let interval = Duration.seconds(2)
    private static let clearScreen = "\u{1B}[H\u{1B}[2J"

    func run() async throws {
        try await connection.withCluster { cluster in
            let first = try ClusterView(await cluster.request(.GET, "/v1/cluster"))
            guard connection.output == .table else { return try JSONOutput.write(first) }
            var text = Self.text(first, by: sort, limit: Int(limit))
            guard !once, isatty(STDOUT_FILENO) == 1 else { return Console.write(text) }
            while true {
                Console.write(Self.clearScreen + text)
                try await Task.sleep(for: Self.interval)
                do {
                    text = Self.text(
                        try ClusterView(await cluster.request(.GET, "/v1/cluster")),
                        by: sort,
                        limit: Int(limit)
                    )
                } catch {
                    text = "\(error)\nTrying again.\n"
                }
            }
        }
    }

    static func text(_ view: ClusterView, by order: Order, limit: Int) -> String {
        let total = view.partitions.reduce(0) { $0 + ($1.bytes ?? 0) }
        let nodes = Table(
            ["NODE", "ZONE", "STATE", "REPLICAS", "LEADS", "DATA", "SHARE", "FREE", "REQUESTS/S"],
            view.nodes.filter { $0.state != "gone" }.map { node in
                let held = view.partitions.filter { $0.replicas.contains(node.id) }
                let led = view.partitions.filter { $0.leader == node.id }
                let bytes = held.reduce(0) { $0 + ($1.bytes ?? 0) }
                let requests = led.reduce(0) { $0 + ($1.requestsPerSecond ?? 0) }
                return [
                    node.id, node.zone ?? "-", node.state, "\(held.count)", "\(led.count)", size(bytes),
                    total > 0 ? "\(bytes * 100 / total)%" : "-", size(node.freeBytes), "\(requests)",
                ]
            }
        )
        func rank(_ partition: ClusterView.Partition) -> (Int, Int) {
            let load = partition.requestsPerSecond ?? 0
            let bytes = partition.bytes ?? 0
            return order == .load ? (load, bytes) : (bytes, load)
        }
        let partitions = Table(
            ["PARTITION", "LEADER", "REPLICAS", "SIZE", "REQUESTS/S", "KEYS"],
            view.partitions.sorted { rank($0) > rank($1) }.prefix(limit).map { partition in
                [
                    partition.id, partition.leader ?? "none", partition.replicas.joined(separator: ","),
                    size(partition.bytes), partition.requestsPerSecond.map { "\($0)" } ?? "-", partition.keysText,
                ]
            }
        )
        let heading = "cluster \(view.cluster): \(view.partitions.count) partitions, \(size(total)) in one copy\n"
        let underWay = (view.underWay ?? []).map { $0 + "\n" }.joined()
        return [heading, nodes.text, partitions.text, underWay].filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private static func size(_ bytes: Int?) -> String {
        guard let bytes else { return "-" }
        let (shift, unit) = bytes < 10 << 20 ? (10, "KiB") : bytes < 10 << 30 ? (20, "MiB") : (30, "GiB")
        return "\(bytes >> shift) \(unit)"
    }
}
