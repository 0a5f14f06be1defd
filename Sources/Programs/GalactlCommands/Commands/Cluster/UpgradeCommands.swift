import ArgumentParser
import NIOHTTP1

struct UpgradeCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Finish an upgrade once every node runs the new version.",
        discussion: """
            Upgrade the binary one node at a time; you can roll back until you finalize. After that, new formats are \
            written and the old version can no longer open the data.

            Data below feature level 8 is migrated instead: stop all nodes, copy their data directories, start the new \
            version on each, and finalize. Until then, the nodes serve no users and change no data.

            EXAMPLES
              galactl upgrade status
              galactl upgrade finalize
            """,
        subcommands: [Status.self, Finalize.self]
    )

    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status",
            abstract: "Show the cluster's feature level, the level each node supports, blockers and progress.",
            discussion: "EXAMPLE\n  galactl upgrade status --output json"
        )

        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let state = try await connection.withCluster { cluster in
                let view = try ClusterView(await cluster.request(.GET, "/v1/cluster"))
                var state = UpgradeState(view)
                // The store of a node that waits for the confirmation cannot be read.
                if !view.awaitsMigration { state.backfills = await BackfillView.fetch(cluster) }
                return state
            }
            switch connection.output {
            case .table: Console.write(state.text)
            case .json: try JSONOutput.write(state)
            }
        }
    }
}

struct UpgradeState: Encodable, Equatable {
    struct Node: Encodable, Equatable {
        let id: String
        let address: String
        let state: String
        /// The highest level that the node's binary supports.
        let level: Int?
    }

    let level: Int
    let nodes: [Node]
    let upgrade: ClusterView.Upgrade?
    let migration: String?
    var backfills: [BackfillView]?

    init(_ view: ClusterView) {
        level = view.level
        upgrade = view.upgrade
        migration = view.migration
        nodes = view.nodes.filter { $0.state != "gone" }.map { node in
            Node(id: node.id, address: node.address, state: node.state, level: node.level)
        }
    }

    var text: String {
        let table = Table(
            ["NODE", "ADDRESS", "STATE", "KNOWS LEVEL"],
            nodes.map { [$0.id, $0.address, $0.state, $0.level.map { "\($0)" } ?? "unknown"] }
        )
        return "the cluster is at feature level \(level)\n\n\(table.text)\n\(next)"
            + (migration.map { "\nmigration: \($0)\n" } ?? "")
            + (backfills.map { "\n" + BackfillView.text($0, at: level) } ?? "")
    }

    private var next: String {
        guard let upgrade else { return "no queried node supports a newer level\n" }
        let obstacles = upgrade.obstacles.map { "  \($0)\n" }.joined()
        switch (upgrade.underWay, upgrade.obstacles.isEmpty) {
        case (false, true): return "level \(upgrade.level) is available: galactl upgrade finalize\n"
        case (false, false): return "level \(upgrade.level) is blocked by:\n" + obstacles
        case (true, true): return "nodes are writing level \(upgrade.level) into their logs\n"
        case (true, false): return "level \(upgrade.level) was requested and is waiting for:\n" + obstacles
        }
    }
}

extension ClusterView {
    /// Whether the node has data of an earlier release, whose migration nobody has confirmed.
    var awaitsMigration: Bool { migration != nil && upgrade != nil }

    /// The upgrade line of `galactl status`; nil if no newer level is available, and no migration is pending.
    var upgradeLine: String? {
        if let migration { return "migration: \(migration)" }
        guard let upgrade else { return nil }
        let state = upgrade.underWay ? "is in progress" : "is available"
        return "feature level \(level); level \(upgrade.level) \(state): galactl upgrade status"
    }
}
