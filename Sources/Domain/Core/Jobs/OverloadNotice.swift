package import KVStore

/// A key that a node rewrites while its requests queue. Only the time of its last commit matters.
///
/// Requests may all arrive at one node, while the background work runs on the leaders of the partitions that they need.
/// The notice is a hint, so errors are ignored.
package struct OverloadNotice: Sendable {
    private static let key = DomainKey(.settings, in: Bucket(0)).appending("overload").bytes

    private let database: Database

    package init(_ database: Database) { self.database = database }

    func post() async {
        _ = try? await database.transact(patience: .seconds(2)) { $0.put([1], at: Self.key) }
    }

    /// Returns whether any node has reported an overload within the period.
    package func isPosted(within period: Duration) async -> Bool {
        guard let snapshot = try? await database.snapshot(patience: .seconds(1)),
            let posted = try? await snapshot.get(Self.key)
        else { return false }
        return snapshot.timestamp.instant < posted.version.instant.advanced(by: period)
    }
}
