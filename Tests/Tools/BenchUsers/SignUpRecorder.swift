import APIRequestHandling
import Domain
import KVStore
import Synchronization

/// Finds the rows that a sign-up writes, by running the domain's sign-up against a store that only records.
final class SignUpRecorder: Sendable {
    let level = FeatureLevel.newest
    private let user: SyntheticUser
    private let changes = Mutex<[TransactionDraft.Change]>([])

    private init(_ user: SyntheticUser) { self.user = user }

    /// Returns the rows of a user's sign-up, except for its job.
    static func rows(of user: SyntheticUser) async throws -> [Row] {
        let recorder = SignUpRecorder(user)
        let accounts = Accounts(Services(database: Database(recorder), ids: recorder), secrets: SystemSecrets())
        guard let username = Username(user.username) else { preconditionFailure("user names must be valid") }
        _ = try await accounts.signUp(.init(username: username, passwordHash: user.passwordHash, profile: user.profile))
        return recorder.changes.withLock { $0 }.filter { !isJob($0.key) }.map { change in
            switch change.kind {
            case .put(let value), .insert(let value): Row(key: change.key, value: value)
            case .delete, .add: preconditionFailure("a sign-up only creates records")
            }
        }
    }

    private static func isJob(_ key: [UInt8]) -> Bool { key[3] == Table.jobs.rawValue }
}

extension SignUpRecorder: IdentifierSource {
    func mint(_ count: Int) -> [UInt64] {
        precondition(count == 1, "a sign-up mints only the user's id")
        return [user.id.rawValue]
    }

    func mint(at homes: [Home]) -> [UInt64] { preconditionFailure("a sign-up mints only the user's id") }

    func mintNow(at homes: [Home]) -> [UInt64]? { nil }
}

extension SignUpRecorder: TransactionBackend {
    var now: MonotonicTime { .zero }
    var estimatedNow: Timestamp { Timestamp(milliseconds: user.createdAt.milliseconds) }

    func timestamp(patience: Duration) -> Timestamp { estimatedNow }

    func attempt(age: TransactionAge?) -> TransactionAttempt {
        TransactionAttempt(id: TransactionID(0), age: TransactionAge(milliseconds: 0, tieBreak: 0))
    }

    func commit(_ draft: TransactionDraft, _ attempt: TransactionAttempt, patience: Duration) -> Timestamp {
        changes.withLock { $0 += draft.changes }
        return estimatedNow
    }

    func abandon(_ attempt: TransactionAttempt) {}

    func leads(_ key: [UInt8]) -> Bool { true }

    func partitionRange(of key: [UInt8]) -> KeyRange? { nil }

    func read(_ keys: [[UInt8]], at timestamp: Timestamp, patience: Duration) -> [StoredEntry?] { Self.unreadable() }

    func scan(_ range: KeyRange, at timestamp: Timestamp, limit: ScanLimit, patience: Duration) -> EntryPage {
        Self.unreadable()
    }

    func readLocking(_ key: [UInt8], _ attempt: inout TransactionAttempt, patience: Duration) -> StoredEntry? {
        Self.unreadable()
    }

    func changes(in ranges: [KeyRange], after cursor: Timestamp, limit: Int, wait: Duration) -> Changes {
        Self.unreadable()
    }

    private static func unreadable() -> Never { preconditionFailure("a sign-up reads nothing") }
}
