import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import Hummingbird

/// The cookie that names the session in which a browser has turned on Web Push.
///
/// The subscription outlasts that session's expiry. With this cookie, a later session in the same browser finds it, and
/// ends it by signing out. The cookie is no credential: it is only used with the signed-in user's own sessions.
extension PageSessions {
    private var pushCookieName: String { cookieName + "-push" }

    package func pushSession(in request: Request) -> SessionID? {
        request.cookie(named: pushCookieName).flatMap { SessionID(String($0)) }
    }

    package func redirect(to path: String, rememberingPushIn session: SessionID) -> PageReply {
        var reply = PageReply.redirect(path)
        reply.headers[.setCookie] = "\(pushCookieName)=\(session); Max-Age=\(Self.deviceLifetimeSeconds)\(attributes)"
        return reply
    }

    /// Ends the push messages that a browser has turned on in an earlier session. Call it before signing out.
    package func endPush(of user: UserID, _ request: Request) async throws {
        if let session = pushSession(in: request) { try await sessions.close(session, of: user) }
    }
}
