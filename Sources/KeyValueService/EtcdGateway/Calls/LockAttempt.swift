import KVService
import KVStore

/// One call of Lock or Campaign, which adds a key to a ``Contest`` and waits until that key is the oldest.
///
/// Each contender watches the key that was created just before its own, so a release wakes only one.
struct LockAttempt: Sendable {
    struct Revisions {
        /// Of the key, which an earlier call may have created.
        let created: Timestamp
        /// Of this call's put.
        let written: Timestamp
        /// One at which the key held the lock.
        let held: Timestamp
    }

    private enum Position {
        case holder(created: Timestamp, revision: Timestamp)
        case behind(key: [UInt8], at: Timestamp)
    }

    let contest: Contest
    let lease: LeaseID
    var value: [UInt8] = []

    private var view: NamespaceView { contest.view }
    var key: [UInt8] { contest.prefix + String(lease.rawValue, radix: 16).utf8 }

    /// Waits for the lock.
    func acquire() async throws -> Revisions {
        // The unstructured tasks ignore a cancellation, which would leave the key to block others until its lease ends.
        let (isNew, written) = try await retryingDuringContention { try await Task { try await enqueue() }.value }
        // An existing key may hold the lock for an earlier call.
        var mayWithdraw = isNew
        do {
            while true {
                switch try await retryingDuringOutage({ try await position() }) {
                case .holder(let created, let revision):
                    try Task.checkCancellation()
                    return Revisions(created: created, written: written, held: revision)
                case .behind(let predecessor, let timestamp):
                    mayWithdraw = true
                    try await contest.watch(KeySelection(key: predecessor), after: timestamp) { $0.entry == nil }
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
        try await view.transact(bytes: key.count + value.count) {
            try await $0.put(value, at: key, lease: lease) == nil
        }
    }

    /// Deletes the key unless it was put again. The client may hold the lock through another node by now.
    private func withdraw(_ written: Timestamp) async throws {
        _ = try await view.deleteContender(key) { $0.modified == written }
    }

    private func position() async throws -> Position {
        try await view.read(at: nil) { source, revision in
            guard let snapshot = source.snapshot else { preconditionFailure("a read must have a snapshot") }
            guard let own = try await source.get(key, .metadata) else { throw EtcdError.sessionExpired }
            guard let predecessor = try await lastKey(before: own.created, in: source) else {
                return .holder(created: own.created, revision: revision)
            }
            return .behind(key: predecessor, at: snapshot.timestamp)
        }
    }

    /// Returns the contender's key that was created last before a revision.
    private func lastKey(before revision: Timestamp, in source: RecordSource) async throws -> [UInt8]? {
        var last: KeyRecord?
        try await source.scanShort(KeySelection(prefix: contest.prefix), .metadata) { page in
            for record in page where record.created < revision {
                if record.created >= last?.created ?? .zero { last = record }
            }
        }
        return last?.key
    }
}
