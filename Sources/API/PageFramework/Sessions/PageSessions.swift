package import APIRequestHandling
import APISiteServices
package import HTTPTypes
package import Hummingbird

/// The identity and session state of a page request.
package struct Visitor: Sendable {
    /// Nil if the visitor is not signed in.
    package var caller: Caller?
    /// The display name.
    var name = ""
    /// The CSRF token that binds a form to this session; see ``PageSessions``. Empty without a session.
    var formToken = ""
    /// The error that prevented checking the session cookie, for example because the store is unavailable.
    package var sessionError: Problem?
    /// The change to make to the session cookie.
    var cookie = CookieChange.keep

    package static let nobody = Visitor()

    package enum CookieChange: Sendable {
        case keep
        case set(String)
        case remove
    }
}

/// Browser sessions. One cookie holds all the state, so any node can serve any request:
///
///     gala = access token ~ session key ~ name
///
/// - **The access token** is the same kind that the API issues. While it is valid, no store read is needed.
/// - **The session key** (``SessionKey``) obtains the next access token. It is reusable, because a browser sends
///   concurrent requests and may lose any response. It expires with the session: on sign-out, a password change, or
///   revocation by an admin.
/// - **The name** is shown only to its owner.
///
/// Operator accounts have no session in the store. Their key is random and their token is reissued with every page, so
/// it expires `security.tokenSeconds` after the last request. The token carries the time of their login, which limits
/// the renewals.
///
/// The cookie is `HttpOnly` and `SameSite=Lax`, and a signed-in visitor's form is accepted only with a CSRF token
/// derived from the key. Other visitors' forms have no token: only ``isCrossSite(_:)`` protects them.
package struct PageSessions: Sendable {
    package let sessions: Sessions
    /// Whether browsers connect over TLS, to this node or to a proxy in front of it.
    let isSecure: Bool

    package init(sessions: Sessions, isSecure: Bool) {
        self.sessions = sessions
        self.isSecure = isSecure
    }

    private static let cookieLifetimeSeconds = 30 * Int.secondsPerDay
    private static let maxNameLength = 40
    /// The lifetime of the device cookie, which is the longest that browsers allow.
    static let deviceLifetimeSeconds = 400 * Int.secondsPerDay
    private static let maxDeviceTokens = 5

    /// Browsers accept a `__Host-` cookie only from the same host and only over TLS.
    var cookieName: String { isSecure ? "__Host-gala" : "gala" }
    /// A second cookie outlives the session, so that strangers' failed sign-ins do not delay this browser's.
    private var deviceCookieName: String { cookieName + "-device" }

    private struct SessionCookie {
        let accessToken: String
        let key: [UInt8]
        let name: String

        init(accessToken: String, key: [UInt8], name: String) {
            self.accessToken = accessToken
            self.key = key
            self.name = name
        }

        init?(_ text: Substring) {
            let parts = text.split(separator: "~", omittingEmptySubsequences: false)
            guard parts.count == 3, let key = Base64.decodeForAddresses(parts[1]), key.count >= 16,
                let name = Base64.decodeForAddresses(parts[2])
            else { return nil }
            self.init(accessToken: String(parts[0]), key: key, name: String(decoding: name, as: UTF8.self))
        }

        var text: String {
            [accessToken, Base64.encodeForAddresses(key), Base64.encodeForAddresses(Array(name.utf8))]
                .joined(separator: "~")
        }
    }

    // MARK: Authentication

    /// Identifies the visitor from the request's cookie, and renews the access token if necessary.
    func visitor(of request: Request) async -> Visitor {
        guard let text = request.cookie(named: cookieName) else { return .nobody }
        guard let parts = SessionCookie(text) else { return Visitor(cookie: .remove) }
        do {
            return try await visitor(parts)
        } catch {
            return Visitor(sessionError: .of(error))
        }
    }

    private func visitor(_ parts: SessionCookie) async throws -> Visitor {
        var visitor = Visitor(name: parts.name, formToken: Self.formToken(parts.key))
        if let caller = try await sessions.authentication.caller(parts.accessToken) {
            visitor.caller = caller
            if caller.session == nil, let token = try await sessions.renewedToken(ofOperator: caller) {
                visitor.cookie = .set(SessionCookie(accessToken: token, key: parts.key, name: parts.name).text)
            }
            return visitor
        }
        guard let key = SessionKey(parts.key), let resumed = try await sessions.resume(key) else {
            return Visitor(cookie: .remove)
        }
        let name = String(resumed.name.prefix(Self.maxNameLength))
        visitor.caller = resumed.caller
        visitor.name = name
        visitor.cookie = .set(SessionCookie(accessToken: resumed.accessToken, key: parts.key, name: name).text)
        return visitor
    }

    private static func formToken(_ key: [UInt8]) -> String {
        Base64.encodeForAddresses(Array(SystemSecrets().digest(Array("gala form".utf8), key: key).prefix(18)))
    }

    // MARK: Signing in and out

    /// Returns a redirect that sets the cookies of a new session.
    ///
    /// - Parameter username: The name to show for an operator account.
    package func redirect(
        to path: String,
        starting session: Sessions.Session,
        as username: String,
        _ request: Request
    ) async throws -> PageReply {
        try await reply(starting: session, as: username, request) { _ in .redirect(path) }
    }

    /// Returns a page that sets the cookies of a new session, and offers to repeat an ``InterruptedRequest``.
    package func continuation(
        of call: PageCall,
        starting session: Sessions.Session,
        as username: String
    ) async throws -> PageReply {
        try await reply(starting: session, as: username, call.request) {
            InterruptedRequest.continuation(of: call.form, for: $0)
        }
    }

    private func reply(
        starting session: Sessions.Session,
        as username: String,
        _ request: Request,
        _ makeReply: (Visitor) -> PageReply
    ) async throws -> PageReply {
        let (cookie, visitor) = try await start(session, as: username)
        var reply = makeReply(visitor)
        reply.cookie = cookie
        reply.signedInName = visitor.name
        if let token = session.deviceToken {
            let tokens = ([token] + deviceTokens(in: request).filter { $0 != token }).prefix(Self.maxDeviceTokens)
            reply.headers[.setCookie] =
                "\(deviceCookieName)=\(tokens.joined(separator: "~")); Max-Age=\(Self.deviceLifetimeSeconds)\(attributes)"
        }
        return reply
    }

    /// Returns the cookie of a new session, and a visitor with its CSRF token.
    func start(
        _ session: Sessions.Session,
        as username: String
    ) async throws -> (cookie: Visitor.CookieChange, visitor: Visitor) {
        let (key, name) = try await sessions.cookieIdentity(session, typed: username)
        let short = String(name.prefix(Self.maxNameLength))
        let cookie = SessionCookie(accessToken: try await sessions.browserToken(of: session), key: key, name: short)
        return (.set(cookie.text), Visitor(name: short, formToken: Self.formToken(key)))
    }

    /// Returns the device tokens of the accounts that have last signed in with this browser.
    package func deviceTokens(in request: Request) -> [String] {
        let parts = request.cookie(named: deviceCookieName)?.split(separator: "~") ?? []
        return parts.prefix(Self.maxDeviceTokens).compactMap { Base64.decodeForAddresses($0) }
            .map { Base64.encodeForAddresses($0) }
    }

    /// Returns a cookie that makes the next request get a new access token, with the session's current roles.
    package func droppingAccessToken(_ request: Request) -> Visitor.CookieChange {
        guard let parts = request.cookie(named: cookieName).flatMap(SessionCookie.init) else { return .keep }
        return .set(SessionCookie(accessToken: "", key: parts.key, name: parts.name).text)
    }

    var attributes: String { "; Path=/; HttpOnly; SameSite=Lax" + (isSecure ? "; Secure" : "") }

    /// Returns the `Set-Cookie` value for a change, or nil if the cookie is unchanged.
    func header(_ change: Visitor.CookieChange) -> String? {
        switch change {
        case .keep: nil
        case .set(let text): "\(cookieName)=\(text); Max-Age=\(Self.cookieLifetimeSeconds)\(attributes)"
        case .remove: "\(cookieName)=; Max-Age=0\(attributes)"
        }
    }

    // MARK: Cross-site requests

    /// Returns whether a request came from another site, according to `Sec-Fetch-Site` or `Origin`. A client that sends
    /// neither is not a modern browser, so it carries no victim's cookie.
    static func isCrossSite(_ request: Request) -> Bool {
        if let site = request.headers[.fetchSite] { return site != "same-origin" && site != "none" }
        guard let origin = request.headers[.origin] else { return false }
        let host = origin.split(separator: "/", omittingEmptySubsequences: false).dropFirst(2).first
        return host.map { String($0).lowercased() } != request.head.authority?.lowercased()
    }
}

extension HTTPField.Name {
    package static let clearSiteData = HTTPField.Name("Clear-Site-Data") ?? .server
}
