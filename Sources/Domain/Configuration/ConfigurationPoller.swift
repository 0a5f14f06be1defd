import DomainCore
package import KVStore
import Synchronization  // impure: briefly held state, so that requests can read it without suspending

/// Applies the cluster's configuration on this node, and reports the applied version to the other nodes.
///
/// It polls, because a notification can be lost. A node that cannot read the store keeps the values that it has.
package final class ConfigurationPoller: Sendable {
    /// Leaves most of the two seconds in which a change must apply for a slow or failed read.
    package static let interval = Duration.milliseconds(500)
    /// The node does not serve until its first read, so that one is retried sooner.
    package static let startupInterval = Duration.milliseconds(50)

    package let settings: ClusterSettings
    private let database: Database
    private let loaded = Atomic(false)
    private let reported = Mutex<[UInt64: Int]>([:])

    package init(_ database: Database, settings: ClusterSettings) {
        self.database = database
        self.settings = settings
    }

    /// Whether this node has read the configuration since it started.
    package var isLoaded: Bool { loaded.load(ordering: .acquiring) }

    /// Returns the version that a node last reported to have applied, as of this node's last read.
    package func reportedVersion(of node: UInt64) -> Int { reported.withLock { $0[node] ?? 0 } }

    /// Returns the version that a node has applied, as far as this node, `own`, knows.
    package func version(of node: UInt64, askedAt own: UInt64) -> Int {
        node == own ? settings.version : reportedVersion(of: node)
    }

    /// Polls until the task is cancelled.
    ///
    /// - Parameter node: This node's ID.
    package func run(as node: UInt64, sleep: @Sendable (Duration) async throws -> Void) async {
        while !Task.isCancelled {
            // The next poll retries whatever failed.
            if (try? await refresh()) != nil { try? await report(as: node) }
            do { try await sleep(isLoaded ? Self.interval : Self.startupInterval) } catch { return }
        }
    }

    /// Reads and applies the current configuration.
    package func refresh() async throws(TransactionError) {
        let snapshot = try await database.snapshot()
        var versions: [UInt64: Int] = [:]
        for item in try await snapshot.allEntries(under: ConfigurationKeys.polled).collect() {
            if item.key == ConfigurationKeys.state.bytes {
                settings.apply(try Stored<ConfigurationState>(item.entry, at: item.key).record)
            } else {
                let node = ConfigurationKeys.polled.place(of: item.key).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
                versions[node] = try Stored<AppliedConfiguration>(item.entry, at: item.key).record.version
            }
        }
        reported.withLock { $0 = versions }
        loaded.store(true, ordering: .releasing)
    }

    /// Stores this node's version if the last read showed another. A write that lands late is corrected the same way.
    package func report(as node: UInt64) async throws {
        let version = settings.version
        guard version != reportedVersion(of: node) else { return }
        _ = try await database.transact { txn in
            txn.put(AppliedConfiguration(version: version), at: ConfigurationKeys.applied(by: node))
        }
    }
}
