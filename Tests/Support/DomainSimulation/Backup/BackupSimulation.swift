import Domain
import IDGen
import KVStore
package import Simulation

/// Backs up one simulated cluster and restores the backup into another, both under faults.
package enum BackupSimulation {
    static let retention = Duration.seconds(10)

    /// Returns the run of the old cluster if it failed, and otherwise that of the new one.
    package static func run(seed: UInt64, faultSeconds: Int, timelineLength: Int? = nil) -> SimulationRun {
        let (first, backup) = backUp(seed: seed, faultSeconds: faultSeconds, timelineLength: timelineLength)
        guard first.violation == nil, let backup else { return first }
        // Another seed, so that the new cluster has another size and other partitions.
        return SimulationRun(seed: seed &+ 1 << 32, faultSeconds: faultSeconds, timelineLength: timelineLength) { _ in
            RestoreWorkload(backup)
        }
    }

    /// Runs only the old cluster.
    package static func runBackup(seed: UInt64, faultSeconds: Int, timelineLength: Int?) -> SimulationRun {
        backUp(seed: seed, faultSeconds: faultSeconds, timelineLength: timelineLength).run
    }

    private static func backUp(
        seed: UInt64,
        faultSeconds: Int,
        timelineLength: Int?
    ) -> (run: SimulationRun, backup: SimulatedBackup?) {
        let workload = BackupWorkload()
        let run = SimulationRun(seed: seed, faultSeconds: faultSeconds, timelineLength: timelineLength) { _ in workload
        }
        return (run, workload.backup)
    }
}

struct SimulatedBackup: Sendable {
    let timestamp: Timestamp
    let entries: [EntryPage.Entry]
    /// The greatest id that the old cluster gave out before it was lost, long after the backup.
    let lastID: SnowflakeID
}

/// The services of a process.
struct BackupNode: Sendable {
    /// A table that no capability uses.
    static let table = Table(0xFF)

    let database: Database
    let ids: SnowflakeSource

    init(_ node: SimulatedNode) {
        database = Database(node)
        let dependencies = SnowflakeSource.Dependencies(now: { node.now }, sleep: { try await node.sleep($0) })
        ids = SnowflakeSource(database, dependencies)
    }

    var restore: ClusterRestore { ClusterRestore(Services(database: database, ids: ids), cluster: "new") }

    /// Reads all keys without pinning them.
    func everything(at timestamp: Timestamp?) async throws -> [EntryPage.Entry] {
        let snapshot = try await database.snapshot(at: timestamp)
        var entries: [EntryPage.Entry] = []
        var next: [UInt8]? = KeySpace.everything.lower
        while let from = next {
            let page = try await snapshot.scan(KeyRange(from, KeySpace.everything.upper), limit: 1_000)
            entries += page.entries
            next = page.next
        }
        return entries
    }
}

extension SimulatedCluster<BackupNode> {
    /// Makes one request to any node. Returns nil if there is no response.
    func attempt<Value: Sendable>(
        _ request: @escaping @Sendable (BackupNode) async throws -> Value
    ) async -> Result<Value, any Error>? {
        let node = nodes[draw(nodes.count)]
        return try? await call(node, timeout: .seconds(3)) { node in
            do { return .success(try await request(node)) } catch { return .failure(error) }
        }
    }

    /// Repeats a request until it succeeds, or fails with an error that `isFinal` accepts.
    func retry<Value: Sendable>(
        unless isFinal: (any Error) -> Bool = { _ in false },
        _ request: @escaping @Sendable (BackupNode) async throws -> Value
    ) async throws -> Value {
        while true {
            switch await attempt(request) {
            case .success(let value)?: return value
            case .failure(let error)? where isFinal(error): throw error
            default: try await sleep(.milliseconds(100))
            }
        }
    }
}
