import DomainAPIKeys
import DomainAccounts
import DomainCore
import NIOConcurrencyHelpers
import Synchronization

/// Checks the secrets of API keys, and caches the results on this node.
///
/// A key of a namespace or the cluster is trusted while the revocation log is fresh and does not name it, so it costs
/// no digest, and only one read every five minutes. An organization's key depends on its creator's rights, which are
/// read for each request. Such a key works again once a block of its creator is lifted, but not if they leave and
/// rejoin. Unknown secrets cost a read each, so they are limited for each client address.
final class APIKeyVerifier: Sendable {
    /// The interval at which a key's record is read again. It is much shorter than the time for which the revocation
    /// log keeps an entry.
    private static let recheckSeconds: Int64 = 300
    private static let rejectionSeconds: Int64 = 60
    private static let maxRejections = 10_000
    private static let maxCertified = 10_000

    let verified = VerifiedTokens()
    let usage: APIKeyUsage
    /// The keys of client certificates. They are not in ``verified``, where a bearer token could find them.
    private let certified = NIOLockedValueBox<[APIKeyID: Caller]>([:])
    private let keys: APIKeys
    private let revocations: RevocationPoller
    private let failures: RateLimiter
    /// Until when each secret is known to be invalid. A program that retries with a revoked key would otherwise use up
    /// the failures of its address, and lock out its successor.
    private let rejections = NIOLockedValueBox<[String: Int64]>([:])

    init(_ keys: APIKeys, _ revocations: RevocationPoller, now: @escaping @Sendable () -> UInt64) {
        self.keys = keys
        usage = APIKeyUsage(keys)
        self.revocations = revocations
        failures = RateLimiter(.init(name: "invalid-api-key", quota: 120, windowSeconds: 60), now: now)
    }

    /// Returns whether a key is known to be valid, without waiting.
    func holds(_ key: APIKeyGrant, now: Int64) -> Bool {
        key.isIndependent && now < key.expires && now < key.checkedUntil.load(ordering: .relaxed)
            && verdict(on: key) == .holds
    }

    /// Returns the caller of a certificate's key if that is known to be valid, without waiting.
    func known(certified id: APIKeyID, now: Int64) -> Caller? {
        guard let caller = certified.withLockedValue({ $0[id] }), let key = caller.key else { return nil }
        return holds(key, now: now) ? caller : nil
    }

    /// - Throws: 401, 403 if the creator has lost their rights, 429, or a store error.
    func caller(_ text: String, from address: String, now: Int64) async throws -> Caller {
        // An expired key stays in the cache, so that it is refused without a read.
        var caller = verified.known(text, now: .min)?.caller
        if caller == nil { caller = try await lookUp(text, address, now) }
        return try await check(caller, text, now)
    }

    /// - Throws: 401, 403 if the creator has lost their rights, or a store error.
    func caller(certified id: APIKeyID, now: Int64) async throws -> Caller {
        // No secret has this form, so the two kinds of rejections do not affect each other.
        let text = "\(id)"
        var caller = certified.withLockedValue { $0[id] }
        if caller == nil, !isRejected(text, now) {
            caller = try await keys.key(certified: id).map(remember)
            if caller == nil { reject(text, now) }
        }
        return try await check(caller, text, now)
    }

    private func remember(certified key: APIKey) -> Caller {
        certified.withLockedValue { callers in
            if callers.count >= Self.maxCertified { callers = [:] }
            let caller = callers[key.id] ?? Caller(key)
            callers[key.id] = caller
            return caller
        }
    }

    /// Returns the caller if their key is still valid. `text` identifies the credential among the rejections.
    private func check(_ caller: Caller?, _ text: String, _ now: Int64) async throws -> Caller {
        guard let caller, let key = caller.key else { throw Problem.invalidKey }
        if holds(key, now: now) { return caller }
        guard now < key.expires, verdict(on: key) != .revoked, !isRejected(text, now) else { throw Problem.invalidKey }
        if continuesDuringOutage(key, now) { return caller }
        switch try await keys.standing(of: key.id) {
        case .valid:
            key.checkedUntil.store(now + Self.recheckSeconds, ordering: .relaxed)
            usage.note(key.id)
        case .suspended: throw Problem.suspendedKey
        case .revoked:
            reject(text, now)
            throw Problem.invalidKey
        }
        return caller
    }

    /// Metrics matter most while the store is unavailable. A key that can read nothing else therefore stays valid then,
    /// as long as it is in constant use. It is checked again as soon as the revocation log can be read.
    private func continuesDuringOutage(_ key: APIKeyGrant, _ now: Int64) -> Bool {
        guard key.scopes == [.metrics], verdict(on: key) == nil,
            now < key.checkedUntil.load(ordering: .relaxed) + Self.recheckSeconds
        else { return false }
        key.checkedUntil.store(now, ordering: .relaxed)
        return true
    }

    /// Returns whether a key has ended since it was accepted. It is false while the store is unavailable.
    func hasEnded(_ key: APIKeyGrant, now: Int64) async -> Bool {
        let verdict = verdict(on: key)
        if now >= key.expires || verdict == .revoked { return true }
        if key.isIndependent, verdict == .holds { return false }
        return (try? await keys.standing(of: key.id)) ?? .valid != .valid
    }

    private func verdict(on key: APIKeyGrant) -> RevocationPoller.Verdict? {
        revocations.knownVerdict(on: key.id.session.id, of: key.id.session.user, epoch: 0)
    }

    private func lookUp(_ text: String, _ address: String, _ now: Int64) async throws -> Caller? {
        guard let secret = APIKeySecret(text), !isRejected(text, now) else { return nil }
        // Only failures count, because a program may open thousands of connections with a new key at once.
        let network = ClientNetwork.name(of: address)
        let allowance = failures.peek(network)
        guard allowance.isGranted else { throw Problem.rateLimited(allowance) }
        guard let key = try await keys.key(of: secret) else {
            if reject(text, now) { _ = failures.take(network) }
            return nil
        }
        // All requests share one grant, so that its next check serves every connection.
        return verified.rememberFirst(text, Caller(key), now: now)
    }

    private func isRejected(_ text: String, _ now: Int64) -> Bool {
        rejections.withLockedValue { $0[text] ?? now > now }
    }

    /// Returns whether the secret was not already known to be invalid.
    @discardableResult
    private func reject(_ text: String, _ now: Int64) -> Bool {
        rejections.withLockedValue { rejections in
            if rejections.count >= Self.maxRejections { rejections = [:] }
            return rejections.updateValue(now + Self.rejectionSeconds, forKey: text) ?? now <= now
        }
    }
}

extension Problem {
    static var invalidKey: Problem { invalidToken.detailed("The API key is unknown, revoked or expired.") }

    fileprivate static var suspendedKey: Problem {
        forbidden.detailed("The key has ended with its creator's rights or password. Ask a manager for a new key.")
    }

    func detailed(_ detail: String) -> Problem {
        var problem = self
        problem.detail = detail
        return problem
    }
}
