import ArgumentParser
import NIOHTTP1

struct UpgradeCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Finish an upgrade once every node runs the new version.",
        discussion: """
            Upgrade the binary one node at a time; you can roll back until you finalize. After that, new formats are \
            written and the old version can no longer open the data.

            EXAMPLES
              galactl upgrade status
              galactl upgrade finalize
            """,
        subcommands: [Status.self, Finalize.self]
    )

    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the cluster's feature level, the level each node supports, blockers and backfills.",
            discussion: "EXAMPLE\n  galactl upgrade status --output json"
        )

        @OptionGroup var connection: ConnectionOptions

        func run() async throws {
            let state = try await connection.withCluster { cluster in
                var state = UpgradeState(try await cluster.viewWithLevels())
                state.backfills = await BackfillView.fetch(cluster)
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
    var backfills: [BackfillView]?

    init(_ view: ClusterView) {
        // A first-release node reports no level and supports only level 1.
        level = view.level ?? 1
        upgrade = view.upgrade
        nodes = view.nodes.filter { $0.state != "gone" }.map { node in
            let isOld = view.level == nil && node.id == view.answeredBy
            return Node(id: node.id, address: node.address, state: node.state, level: isOld ? 1 : node.level)
        }
    }

    var text: String {
        let table = Table(
            ["NODE", "ADDRESS", "STATE", "KNOWS LEVEL"],
            nodes.map { [$0.id, $0.address, $0.state, $0.level.map { "\($0)" } ?? "unknown"] }
        )
        return "the cluster is at feature level \(level)\n\n\(table.text)\n\(next)"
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
    /// The upgrade line of `galactl status`; nil if no newer level is available.
    var upgradeLine: String? {
        guard let level, let upgrade else { return nil }
        let state = upgrade.underWay ? "is in progress" : "is available"
        return "feature level \(level); level \(upgrade.level) \(state): galactl upgrade status"
    }
}

extension ClusterConnection {
    /// Returns the view of the first node that reports feature levels, or else of any node that responds.
    func viewWithLevels() async throws -> ClusterView {
        var other: ClusterView?
        for endpoint in endpoints {
            guard let response = try? await request(endpoint, .GET, "/v1/cluster"),
                let view = try? ClusterView(response)
            else {
                continue
            }
            if view.level != nil { return view }
            other = other ?? view
        }
        // If no node responded, the last request throws the reason.
        if let other { return other }
        return try ClusterView(await request(.GET, "/v1/cluster"))
    }
}
