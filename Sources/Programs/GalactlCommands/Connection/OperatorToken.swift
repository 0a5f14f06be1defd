import AsyncHTTPClient
import FoundationEssentials
import GalaClient
import NIOCore
import NIOHTTP1

/// The operator's access token. If it has expired, the saved username and password obtain a new one for the duration of
/// the command.
actor OperatorToken {
    private static let retryDelay = Duration.seconds(60)

    private(set) var text: String?
    private let credentials: Credentials?
    private var failure: (password: String, at: ContinuousClock.Instant)?
    /// The logins in progress, by URL. Concurrent requests to one node share a login.
    private var pending: [String: Task<Result<Bool, RenewalUnavailable>, Never>] = [:]

    /// - Parameter credentials: Nil if the token was given explicitly, in which case it is never renewed.
    init(_ text: String?, _ credentials: Credentials? = nil) {
        self.text = text
        self.credentials = credentials
    }

    /// Logs in after a node has rejected the token. A password that was refused is not tried again for a minute.
    ///
    /// - Returns: Whether a new token was obtained.
    func renew(
        _ request: HTTPClientRequest,
        _ client: HTTPClient,
        timeout: TimeAmount
    ) async throws(RenewalUnavailable) -> Bool {
        if let task = pending[request.url] { return try await task.value.get() }
        let task = Task { await logIn(request, client, timeout: timeout) }
        pending[request.url] = task
        defer { pending[request.url] = nil }
        return try await task.value.get()
    }

    private func logIn(
        _ request: HTTPClientRequest,
        _ client: HTTPClient,
        timeout: TimeAmount
    ) async -> Result<Bool, RenewalUnavailable> {
        guard let username = credentials?.username, let password = credentials?.currentPassword,
            let body = try? JSONEncoder().encode(["username": username, "password": password])
        else { return .success(false) }
        if let failure, failure.password == password, ContinuousClock.now < failure.at + Self.retryDelay {
            return .success(false)
        }
        struct Session: Decodable {
            let accessToken: String
        }
        var request = request
        request.method = .POST
        request.headers = ["Content-Type": "application/json", "User-Agent": "galactl"]
        request.body = .bytes([UInt8](body))
        let status: HTTPResponseStatus
        let content: [UInt8]
        do {
            let response = try await client.execute(request, timeout: timeout)
            status = response.status
            content = Array(try await response.body.collect(upTo: 64 << 10).readableBytesView)
        } catch {
            return .failure(RenewalUnavailable(ClusterConnection.text(error)))
        }
        guard status.code < 500 else {
            return .failure(RenewalUnavailable(ClientError(problem: content, status: Int(status.code)).description))
        }
        guard status == .created, let session = try? JSONDecoder().decode(Session.self, from: Data(content)) else {
            failure = (password, .now)
            return .success(false)
        }
        text = session.accessToken
        failure = nil
        return .success(true)
    }
}
