import NIOHTTP1

/// The progress of building an index for the data of earlier releases.
struct BackfillView: Codable, Equatable {
    let name: String
    let level: Int
    let state: String
    let percent: Int
    let rows: Int?
    let lastError: String?

    private struct List: Decodable { let items: [BackfillView] }

    /// Returns nil if they cannot be read. The status of an upgrade must also work without a quorum.
    static func fetch(_ cluster: ClusterConnection) async -> [BackfillView]? {
        for endpoint in cluster.endpoints {
            guard let response = try? await cluster.request(endpoint, .GET, "/v1/cluster/backfills") else { continue }
            return try? response.decoded(List.self).items
        }
        return nil
    }

    static func text(_ backfills: [BackfillView], at level: Int) -> String {
        let unfinished = backfills.filter { $0.state != "readable" }
        if unfinished.isEmpty { return "all \(backfills.count) backfills are complete\n" }
        let rows = unfinished.map { [$0.name, $0.state, $0.progress(at: level), $0.lastError ?? ""] }
        return Table(["BACKFILL", "STATE", "PROGRESS", "LAST ERROR"], rows).text
    }

    private func progress(at clusterLevel: Int) -> String {
        if level > clusterLevel { return "needs level \(level)" }
        return rows.map { "\(percent) %, \($0) records" } ?? "not started"
    }
}
