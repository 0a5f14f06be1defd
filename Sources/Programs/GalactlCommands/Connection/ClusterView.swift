import FoundationEssentials

/// The response of `GET /v1/cluster`.
struct ClusterView: Codable, Equatable {
    struct Node: Codable, Equatable {
        let id: String
        let address: String
        let state: String
        /// The highest feature level that the node's binary supports; nil if unknown.
        var level: Int?
        var zone: String?
        var freeBytes: Int?
    }

    /// An available feature level upgrade.
    struct Upgrade: Codable, Equatable {
        let level: Int
        let underWay: Bool
        let obstacles: [String]
    }

    /// A partition's key range, in hexadecimal.
    struct Keys: Codable, Equatable {
        let lower: String
        let upper: String
        let epoch: String
    }

    struct Partition: Codable, Equatable {
        let id: String
        var keys: Keys?
        let replicas: [String]
        let leader: String?
        let term: String
        let committedIndex: String
        let appliedIndex: String
        /// The nodes whose replicas do not vote.
        var learners: [String]?
        /// The estimated size of one replica.
        var bytes: Int?
        var requestsPerSecond: Int?
    }

    let cluster: String
    let answeredBy: String
    let nodes: [Node]
    let partitions: [Partition]
    /// The cluster's feature level.
    var level = 0
    /// Nil if no node supports a newer level.
    var upgrade: Upgrade?
    /// The progress of migrating an earlier release's data, or what it waits for. Nil if no migration is pending.
    var migration: String?
    /// `run`, or `hold` if outbound effects are held. Fetched by a separate request.
    var effects: String?
    /// The changes of nodes and replicas, and their problems.
    var underWay: [String]?

    init(cluster: String, answeredBy: String, nodes: [Node], partitions: [Partition]) {
        self.cluster = cluster
        self.answeredBy = answeredBy
        self.nodes = nodes
        self.partitions = partitions
    }

    init(_ response: ClusterConnection.Response) throws {
        guard response.status < 400 else {
            throw Failure.failed("\(response.endpoint): \(ClusterConnection.problem(response))")
        }
        do {
            self = try JSONDecoder().decode(ClusterView.self, from: Data(response.body))
        } catch {
            throw Failure.failed("\(response.endpoint): cannot parse the response; is it a Gala node?")
        }
    }
}
