import AsyncHTTPClient
import FoundationEssentials
import NIOCore
import NIOHTTP1

/// The operator's access token. If it has expired, the saved username and password obtain a new one for the duration of
/// the command.
actor OperatorToken {
    private static let retryDelay = Duration.seconds(60)

    private(set) var text: String?
    private let credentials: Credentials?
    private var failure: (password: String, at: ContinuousClock.Instant)?
    /// The login in progress, which concurrent requests share.
    private var pending: Task<Bool, Never>?

    /// - Parameter credentials: Nil if the token was given explicitly, in which case it is never renewed.
    init(_ text: String?, _ credentials: Credentials? = nil) {
        self.text = text
        self.credentials = credentials
    }

    /// Logs in after a node has rejected the token. A password that has failed is not tried again for a minute.
    ///
    /// - Returns: Whether a new token was obtained.
    func renew(_ request: HTTPClientRequest, _ client: HTTPClient, timeout: TimeAmount) async -> Bool {
        if let pending { return await pending.value }
        let task = Task { await logIn(request, client, timeout: timeout) }
        pending = task
        defer { pending = nil }
        return await task.value
    }

    private func logIn(_ request: HTTPClientRequest, _ client: HTTPClient, timeout: TimeAmount) async -> Bool {
        guard let username = credentials?.username, let password = credentials?.currentPassword,
            let body = try? JSONEncoder().encode(["username": username, "password": password])
        else { return false }
        if let failure, failure.password == password, ContinuousClock.now < failure.at + Self.retryDelay {
            return false
        }
        failure = (password, .now)
        struct Session: Decodable {
            let accessToken: String
        }
        var request = request
        request.method = .POST
        request.headers = ["Content-Type": "application/json", "User-Agent": "galactl"]
        request.body = .bytes([UInt8](body))
        guard let response = try? await client.execute(request, timeout: timeout), response.status == .created,
            let answer = try? await response.body.collect(upTo: 64 << 10),
            let session = try? JSONDecoder().decode(Session.self, from: Data(answer.readableBytesView))
        else { return false }
        text = session.accessToken
        failure = nil
        return true
    }
}
