import Crypto
import DomainCore
import DomainNotifications
import FoundationEssentials
import KVStore
import NIOConcurrencyHelpers

/// Shares the provider's latest refresh token among the nodes, through a ``MailGrant``.
///
/// The record's id and its key are derived from the configured token. So the store and its backups are of no use
/// without the nodes' secrets, and a newly configured token begins a record of its own.
struct SharedRefreshToken: Sendable {
    /// Leaves a call enough time for its own request and its mail.
    private static let maxLeaseWait = Duration.seconds(10)

    private let database: Database
    private let configured: String

    init(_ configured: String, in database: Database) {
        self.configured = configured
        self.database = database
    }

    private var key: SymmetricKey { derived("key") }

    private var id: UInt64 { derived("id").withUnsafeBytes { $0.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } } }

    /// Blocks the thread until this node may use the token, which it also returns.
    func lease(_ time: CallDeadline) throws(MailConnection.Lost) -> (grant: MailGrant, token: String) {
        let holder = UInt64.random(in: .min ... .max)
        let leased = Self.blocking { () -> MailGrant? in
            while ContinuousClock.now < time.start + Self.maxLeaseWait, time.shutdown.begun == nil {
                if let grant = try? await MailGrant.lease(id, for: holder, in: database) { return grant }
                try? await Task.sleep(for: .milliseconds(100))
            }
            return nil
        }
        guard let leased else {
            throw .init(reason: "no access token: another node is using the refresh token, or the store is unavailable")
        }
        let bytes = leased.sealedToken.flatMap { try? AES.GCM.open(AES.GCM.SealedBox(combined: $0), using: key) }
        return (leased, bytes.map { String(decoding: $0, as: UTF8.self) } ?? configured)
    }

    /// Blocks the thread for one attempt. Further ones follow in the background, since no other copy may be valid.
    func release(_ grant: MailGrant, storing successor: String?, _ time: CallDeadline) {
        let sealed = successor.flatMap { try? AES.GCM.seal(Array($0.utf8), using: key).combined }.map { [UInt8]($0) }
        let attempt: @Sendable () async -> Bool = {
            (try? await grant.release(id, storing: sealed, in: database)) != nil
        }
        if Self.blocking(attempt) { return }
        Task {
            while time.shutdown.begun == nil, !(await attempt()) { try? await Task.sleep(for: .seconds(1)) }
        }
    }

    private func derived(_ purpose: String) -> SymmetricKey {
        HKDF<SHA256>.deriveKey(
            inputKeyMaterial: SymmetricKey(data: Array(configured.utf8)),
            info: Array("gala mail grant \(purpose)".utf8),
            outputByteCount: 32
        )
    }

    /// Only for the mail threads, which are not among Swift's cooperative ones.
    private static func blocking<Value: Sendable>(_ body: @escaping @Sendable () async -> Value) -> Value {
        let isDone = ConditionLock(value: false)
        let result = NIOLockedValueBox<Value?>(nil)
        Task {
            let value = await body()
            result.withLockedValue { $0 = value }
            isDone.lock()
            isDone.unlock(withValue: true)
        }
        isDone.lock(whenValue: true)
        isDone.unlock()
        guard let value = result.withLockedValue({ $0 }) else { preconditionFailure("the task has left no result") }
        return value
    }
}
