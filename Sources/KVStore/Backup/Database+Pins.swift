/// Garbage-collection pins keep a timestamp readable for longer than the retention.
///
/// A pin never makes a read wrong: if it is late or has ended, the read fails with `snapshotTooOld`.
extension Database {
    /// Keeps a timestamp readable for the next ten minutes, or renews its pin. Call it as often as is convenient: it
    /// writes at most twice a minute. All readers of a timestamp share one pin.
    package func pin(_ timestamp: Timestamp) async throws(TransactionError) {
        // Only a store loop collects garbage.
        guard let node = backend as? any LoopTransactionBackend else { return }
        try await node.transacting(orElse: .stopping) { loop, reply in loop.pin(timestamp, reply: reply) }
    }

    /// Ends the pin of a timestamp, if it has one.
    package func unpin(_ timestamp: Timestamp) async throws(TransactionError) {
        guard let node = backend as? any LoopTransactionBackend else { return }
        try await node.transacting(orElse: .stopping) { loop, reply in loop.unpin(timestamp, reply: reply) }
    }
}

/// Pins a snapshot for a reader that may be slow. A reader that finishes within two seconds writes nothing.
package struct SnapshotPin: Sendable {
    private static let interval = Duration.seconds(2)

    private let database: Database
    private let timestamp: Timestamp
    private var due: MonotonicTime
    private var mayBePinned = false

    package init(_ snapshot: Snapshot) {
        database = Database(snapshot.backend)
        timestamp = snapshot.timestamp
        due = database.backend.now + Self.interval
    }

    /// Call it between reads. Failures are ignored, because the reader may still finish within the retention.
    package mutating func keep() async {
        guard database.backend.now >= due else { return }
        mayBePinned = true
        try? await database.pin(timestamp)
        due = database.backend.now + Self.interval
    }

    /// Ends the pin. Otherwise it expires.
    package func release() async {
        if mayBePinned { try? await database.unpin(timestamp) }
    }
}
