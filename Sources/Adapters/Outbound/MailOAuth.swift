import DomainCore
import DomainNotifications
import FoundationEssentials
import KVStore
import NIOConcurrencyHelpers

/// The OAuth 2.0 client whose access tokens log in at the mail server with `AUTH XOAUTH2`.
package struct MailOAuth: Hashable, Sendable {
    let username: String
    let tokenURL: String
    let clientID: String
    let clientSecret: String
    let scope: String?
    let refreshToken: String?

    /// - Parameter refreshToken: Selects the grant of RFC 6749, section 6. Without it, that of section 4.4 is used.
    package init(
        username: String,
        tokenURL: String,
        clientID: String,
        clientSecret: String,
        scope: String? = nil,
        refreshToken: String? = nil
    ) {
        self.username = username
        self.tokenURL = tokenURL
        self.clientID = clientID
        self.clientSecret = clientSecret
        self.scope = scope
        self.refreshToken = refreshToken
    }
}

/// Fetches access tokens, and keeps each until shortly before it expires.
final class MailAccessTokens: Sendable {
    struct Token: Equatable {
        let value: String
        let fetchedAt: ContinuousClock.Instant
        let usableUntil: ContinuousClock.Instant
    }

    private struct State {
        var token: Token?
        /// The server may replace it with each access token.
        var refreshToken: String?
        /// The cluster's token at the last lease. While that stays the same, ``refreshToken`` is at least as new.
        var sharedToken: String?
    }

    private struct Response: Decodable {
        let accessToken: String?
        let expiresIn: Int?
        let refreshToken: String?
        let error: String?
        let errorDescription: String?
    }

    /// Longer than a call, so that no token expires in the middle of a mail.
    private static let margin = Duration.seconds(2 * OutboundLimits.callSeconds)

    private let client: MailOAuth
    private let options: OutboundOptions
    private let shared: SharedRefreshToken?
    private let state: NIOLockedValueBox<State>

    init(_ client: MailOAuth, _ options: OutboundOptions, _ database: Database?) {
        self.client = client
        self.options = options
        shared = client.refreshToken.flatMap { token in database.map { SharedRefreshToken(token, in: $0) } }
        state = NIOLockedValueBox(State(refreshToken: client.refreshToken, sharedToken: client.refreshToken))
    }

    /// Blocks the thread. Other mail threads wait for the same request, since they cannot connect without it.
    ///
    /// - Parameter refused: A token that the mail server has refused.
    func token(replacing refused: Token? = nil, _ time: CallDeadline) throws(MailConnection.Lost) -> Token {
        try state.withLockedValue { state -> Result<Token, MailConnection.Lost> in
            if let token = state.token, token != refused, .now < token.usableUntil { return .success(token) }
            let result = renew(&state, time)
            state.token = try? result.get()
            return result
        }.get()
    }

    private func renew(_ state: inout State, _ time: CallDeadline) -> Result<Token, MailConnection.Lost> {
        guard let shared else { return fetch(&state.refreshToken, time) }
        do throws(MailConnection.Lost) {
            let (grant, stored) = try shared.lease(time)
            if stored != state.sharedToken {
                state.refreshToken = stored
                state.sharedToken = stored
            }
            defer { shared.release(grant, storing: state.refreshToken == stored ? nil : state.refreshToken, time) }
            return fetch(&state.refreshToken, time)
        } catch {
            return .failure(error)
        }
    }

    private func fetch(_ refreshToken: inout String?, _ time: CallDeadline) -> Result<Token, MailConnection.Lost> {
        let start = ContinuousClock.now
        let call = PostCall(request(refreshToken), options, time)
        let result = call.run()
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let response = try? decoder.decode(Response.self, from: Data(call.response))
        if result == .done, let value = response?.accessToken, !value.isEmpty {
            if refreshToken != nil, let next = response?.refreshToken, !next.isEmpty { refreshToken = next }
            let lifetime = min(Duration.seconds(max(0, response?.expiresIn ?? 600)), .days(1))
            return .success(Token(value: value, fetchedAt: start, usableUntil: start + lifetime - Self.margin))
        }
        guard (200..<500).contains(call.status), call.status != 429 else {
            return .failure(.init(reason: "no access token from the OAuth server: \(result.reason ?? "")"))
        }
        let detail = ["HTTP \(call.status)", response?.error, response?.errorDescription].compactMap { $0 }
            .joined(separator: ", ").hiding(client.clientSecret).hiding(refreshToken)
        return .failure(.init(reason: MailDeferral.tokenPrefix + detail.prefix { !$0.isNewline }.prefix(250)))
    }

    private func request(_ refreshToken: String?) -> OutgoingPost {
        var fields = [
            ("grant_type", refreshToken == nil ? "client_credentials" : "refresh_token"),
            ("client_id", client.clientID), ("client_secret", client.clientSecret),
        ]
        if let refreshToken { fields.append(("refresh_token", refreshToken)) }
        if let scope = client.scope { fields.append(("scope", scope)) }
        return OutgoingPost(
            url: client.tokenURL,
            headers: [.init("Content-Type", "application/x-www-form-urlencoded"), .init("Accept", "application/json")],
            body: FormBody.encode(fields),
            author: .operator
        )
    }
}
