import APIRequestHandling
import KVService
import KVStore

/// One call of Lock, on the keys of the Go client's `Mutex`.
///
/// Each contender creates `NAME/LEASE` with its lease, and the oldest key holds the lock. Every other contender watches
/// the key that was created just before its own, so a release wakes only one.
struct LockAttempt: Sendable {
    private enum Position {
        case holder(revision: Timestamp)
        case behind(key: [UInt8], at: Timestamp)
    }

    /// How long a waiting call outlives its API key.
    private static let wait = Duration.seconds(2)

    let etcd: EtcdAPI
    let view: NamespaceView
    let caller: Caller?
    /// The name and a slash.
    let prefix: [UInt8]
    let lease: LeaseID

    var key: [UInt8] { prefix + String(lease.rawValue, radix: 16).utf8 }

    /// Waits for the lock, and returns a revision at which the key held it.
    func acquire() async throws -> Timestamp {
        // The unstructured tasks ignore a cancellation, which would leave the key to block others until its lease ends.
        let (isNew, written) = try await retryingDuringContention { try await Task { try await enqueue() }.value }
        // An existing key may hold the lock for an earlier call.
        var mayWithdraw = isNew
        do {
            while true {
                switch try await retryingDuringOutage({ try await position() }) {
                case .holder(let revision):
                    try Task.checkCancellation()
                    return revision
                case .behind(let predecessor, let timestamp):
                    mayWithdraw = true
                    try await waitForChange(of: predecessor, after: timestamp)
                }
            }
        } catch let error where mayWithdraw {
            _ = await Task { try await retryingDuringOutage { try await withdraw(written) } }.result
            throw error
        }
    }

    /// Puts the key even if it exists: it keeps its place, and an earlier attempt can no longer withdraw it. The
    /// transaction reads no other contender's key, so contenders do not conflict.
    ///
    /// - Returns: Whether the key is new, and the revision of the put.
    private func enqueue() async throws -> (value: Bool, timestamp: Timestamp) {
        try await view.transact(bytes: key.count) { try await $0.put([], at: key, lease: lease) == nil }
    }

    /// Deletes the key unless it was put again. The client may hold the lock through another node by now.
    private func withdraw(_ written: Timestamp) async throws {
        _ = try await view.transact(bytes: key.count) { transaction in
            let record = try await transaction.records(at: nil).get(key, .metadata)
            if let record, record.modified == written { try transaction.delete(record) }
        }
    }

    private func position() async throws -> Position {
        try await view.read(at: nil) { source, revision in
            guard let snapshot = source.snapshot else { preconditionFailure("a read must have a snapshot") }
            guard let own = try await source.get(key, .metadata) else { throw EtcdError.sessionExpired }
            guard let predecessor = try await lastKey(before: own.created, in: source) else {
                return .holder(revision: revision)
            }
            return .behind(key: predecessor, at: snapshot.timestamp)
        }
    }

    private func waitForChange(of key: [UInt8], after timestamp: Timestamp) async throws {
        do {
            var watch = try await retryingDuringOutage {
                try await view.watch(KeySelection(key: key), after: view.cursor(at: timestamp))
            }
            while true {
                let page = try await retryingDuringOutage { try await watch.nextEnvelopes(wait: Self.wait) }
                try Task.checkCancellation()
                if let caller, await etcd.authentication.isRevoked(caller) { throw EtcdError.invalidToken }
                if !page.commits.isEmpty { return }
            }
        } catch let error where EtcdError(error) == .compacted {
            // The caller reads the present, which needs no history.
        }
    }

    /// Returns the contender's key that was created last before a revision.
    private func lastKey(before revision: Timestamp, in source: RecordSource) async throws -> [UInt8]? {
        var last: KeyRecord?
        try await source.scanShort(KeySelection(prefix: prefix), .metadata) { page in
            for record in page where record.created < revision {
                if record.created >= last?.created ?? .zero { last = record }
            }
        }
        return last?.key
    }
}
