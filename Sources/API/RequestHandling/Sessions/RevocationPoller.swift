package import DomainAccounts
import DomainCore
import KVStore
import Logging
import NIOConcurrencyHelpers
public import ServiceLifecycle

/// Follows the revocation log, so that this node rejects a token about a second after its revocation on any node.
///
/// If the log could not be read for ``maxStaleness``, the node stops trusting its view and checks each token against
/// the store. If that fails too, it rejects the request, which the same store could not have served anyway.
public final class RevocationPoller: Service {
    /// A token's revocation status.
    enum Verdict {
        /// The token is valid.
        case holds
        case revoked
        /// Neither the log nor the user's record could be read recently.
        case unknown
        /// The status is unknown because a majority of the disks is full.
        case diskFull
    }

    private struct State {
        var view = RevocationView()
        /// The time until which the view can be trusted. Nil before the first read.
        var trustedUntil: ContinuousClock.Instant?
    }

    /// The maximum age of a trusted view.
    package static let maxStaleness = Duration.milliseconds(1_500)
    private static let interval = Duration.milliseconds(500)
    private static let collectionInterval = Duration.minutes(10)

    private let log: RevocationLog
    private let accounts: Accounts
    private let longestToken: Duration
    private let now: @Sendable () -> ContinuousClock.Instant
    private let state = NIOLockedValueBox(State())

    init(
        _ log: RevocationLog,
        _ accounts: Accounts,
        longestToken: Duration,
        now: @escaping @Sendable () -> ContinuousClock.Instant
    ) {
        self.log = log
        self.accounts = accounts
        self.longestToken = longestToken
        self.now = now
    }

    /// Polls the log until graceful shutdown.
    public func run() async throws {
        try? await cancelWhenGracefulShutdown {
            async let _ = self.collectPeriodically()
            while true {
                // A failed read is retried in the next poll. Only the age of the view matters.
                try? await self.read()
                try await Task.sleep(for: Self.interval)
            }
        }
    }

    /// Reads the entries added since the last read.
    package func read() async throws {
        let began = now()
        let from = state.withLockedValue { $0.view.nextRead }
        let read = try await log.entries(since: from)
        state.withLockedValue { state in
            state.view.take(read.revocations, upTo: read.upTo)
            state.view.forget(before: expiryCutoff(read.upTo))
            state.trustedUntil = began + Self.maxStaleness
        }
    }

    /// Returns the time before which revocations are obsolete, because their tokens have expired.
    private func expiryCutoff(_ instant: Instant) -> Instant {
        instant.advanced(by: .zero - longestToken - RevocationLog.overlap)
    }

    /// Periodically removes obsolete log entries, independently of polling.
    private func collectPeriodically() async throws {
        while true {
            try await Task.sleep(for: Self.collectionInterval)
            try? await sweep()
        }
    }

    /// Removes the log entries whose tokens have all expired.
    package func sweep() async throws {
        guard let instant = state.withLockedValue({ $0.view.readUpTo }) else { return }
        while try await log.sweep(before: expiryCutoff(instant)) {}
    }

    /// Applies a revocation made by this node, without waiting for the log.
    package func note(_ revocation: Revocation) {
        // Before the first read the view is not trusted, and that read will include this revocation.
        state.withLockedValue { state in
            if let instant = state.view.readUpTo { state.view.note(revocation, at: instant) }
        }
    }

    /// Returns a token's revocation status, querying the store if the view is stale.
    func verdict(on caller: Caller) async -> Verdict {
        if let known = knownVerdict(on: caller) { return known }
        guard let session = caller.session, let user = caller.user else { return .unknown }
        do {
            return try await accounts.holds(session, of: user, epoch: caller.epoch) ? .holds : .revoked
        } catch {
            return error as? TransactionError == .diskFull ? .diskFull : .unknown
        }
    }

    /// Returns a token's revocation status from the view, or nil if the store must be queried. Do not pass an
    /// operator: a caller without a session counts as revoked.
    func knownVerdict(on caller: Caller) -> Verdict? {
        guard let session = caller.session, let user = caller.user else { return .revoked }
        return knownVerdict(on: session, of: user, epoch: caller.epoch)
    }

    func knownVerdict(on session: SessionID, of user: UserID, epoch: UInt64) -> Verdict? {
        let now = now()
        let (isRevoked, isRecent) = state.withLockedValue { state in
            let isRecent = state.trustedUntil.map { now <= $0 } ?? false
            return (state.view.isRevoked(user: user, session: session, epoch: epoch), isRecent)
        }
        if isRevoked { return .revoked }
        return isRecent ? .holds : nil
    }
}
