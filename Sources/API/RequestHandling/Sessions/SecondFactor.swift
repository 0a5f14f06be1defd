import COpenSSL
package import DomainAccounts
package import DomainCore
import HTTPTypes

extension Problem {
    /// Returns a 401 for a login's missing or wrong code.
    package static func challenge(_ error: DomainError) -> Problem {
        var problem = Problem(error)
        problem.headers = wrongCredentials.headers
        return problem
    }
}

extension ProblemKind {
    package static let secondFactorNeeded = ProblemKind(
        "second-factor-needed",
        403,
        "This action needs a second factor."
    )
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
