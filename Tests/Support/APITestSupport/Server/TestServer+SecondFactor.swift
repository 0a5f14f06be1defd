import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import DomainCore

extension TestServer {
    /// Returns the code that an authenticator app shows.
    func code(_ base32: String) async throws -> String {
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")
        let bits = base32.compactMap(alphabet.firstIndex).flatMap { value in
            (0..<5).map { UInt8(value >> (4 - $0) & 1) }
        }
        let secret = stride(from: 0, to: bits.count, by: 8).map { bits[$0..<$0 + 8].reduce(0) { $0 << 1 | $1 } }
        let now = try await platform.services.database.snapshot().timestamp.instant
        return TOTP.system.code(secret, step: TOTP.step(at: now))
    }

    /// Gives a user a second factor, and returns their recovery codes.
    func enroll(_ user: TestUser, through client: Client) async throws -> [String] {
        let path = "/v1/users/me/second-factor"
        let secret = try await client.post(path, strings: ["password": user.password], as: user).json["secret"].string
        let active = try await client.post(path + "/activate", strings: ["code": code(secret ?? "")], as: user)
        return try require(active.json["recoveryCodes"].array).compactMap(\.string)
    }
}
