import NIOConcurrencyHelpers

/// The passwords behind the tokens of a test's users.
///
/// A test that moves the clock by months keeps its users' tokens. If a sensitive action then gets
/// `recent-login-needed`, the client does what the API asks of it: it logs in again, and repeats the request.
final class TestLogins: Sendable {
    private struct Login {
        let username: String
        let password: String
        var authorization: String
    }

    /// The key is the `Authorization` header of the first login.
    private let logins = NIOLockedValueBox<[String: Login]>([:])

    func note(_ username: String, _ password: String, accessToken: String) {
        let authorization = "Bearer \(accessToken)"
        let login = Login(username: username, password: password, authorization: authorization)
        logins.withLockedValue { $0[authorization] = login }
    }

    /// Returns the header of the newest login that has replaced `original`.
    func current(for original: String) -> String { logins.withLockedValue { $0[original]?.authorization } ?? original }

    /// Logs in again, and returns the new header. Returns nil if the user is unknown or the password is not enough.
    func renew(_ original: String, with client: TestServer.Client) async throws -> String? {
        guard let login = logins.withLockedValue({ $0[original] }),
            let token = try await client.login(login.username, login.password).json["accessToken"].string
        else { return nil }
        logins.withLockedValue { $0[original]?.authorization = "Bearer \(token)" }
        return "Bearer \(token)"
    }
}
