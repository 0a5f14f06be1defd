import COpenSSL
package import DomainAccounts
package import DomainCore
import HTTPTypes

extension Sessions {
    /// Guards an action that needs a second factor while the ledger is live, such as approving a payout.
    ///
    /// It reads the store, because a token may be older than the rule. Operator accounts have no second factor, so
    /// they are refused.
    ///
    /// - Throws: 403 `second-factor-needed`, or a store error.
    package func requireSecondFactor(_ actor: Actor) async throws {
        guard let accounts = users?.accounts, accounts.policy.requiresAdminSecondFactor else { return }
        if let session = actor.session, try await accounts.hasPassedSecondFactor(session, of: actor.user) { return }
        throw Problem.secondFactorNeeded
    }
}

extension Problem {
    fileprivate static let secondFactorNeeded = Problem(
        status: .forbidden,
        code: "second-factor-needed",
        title: "This action needs a second factor.",
        detail: "Sign in as an admin with a second factor. Operator accounts have none."
    )

    /// Returns a 401 for a login's missing or wrong code.
    package static func challenge(_ error: DomainError) -> Problem {
        var problem = Problem(error)
        problem.headers = wrongCredentials.headers
        return problem
    }
}

extension ProblemKind {
    package static let secondFactorNeeded = ProblemKind(.secondFactorNeeded)
    package static let codeRequired = ProblemKind("code-required", 401, "The second factor's code is missing.")
    package static let wrongCode = ProblemKind("wrong-code", 401, "The code is wrong.")
}

extension TooManyAttempts: ProblemConvertible {
    package var problem: Problem { .rateLimited(retryAfterSeconds: Int(wait.components.seconds) + 1) }
}

extension TOTP {
    /// Uses libcrypto.
    package static let system = TOTP { message, key in
        var digest = [UInt8](repeating: 0, count: 20)
        var length: UInt32 = 0
        let done = COpenSSL.HMAC(EVP_sha1(), key, Int32(key.count), message, message.count, &digest, &length)
        precondition(done != nil && length == 20, "libcrypto failed to compute HMAC-SHA-1")
        return digest
    }
}
