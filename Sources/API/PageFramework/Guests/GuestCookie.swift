import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import Hummingbird

/// The cookie that holds a browser's guest tokens, newest first, until the browser closes.
///
/// It is separate from an account's cookie, so that opening a link signs nobody out. Forms need no CSRF token for it:
/// it is `SameSite=Lax`, and ``PageSessions/isCrossSite(_:)`` refuses other origins.
extension PageSessions {
    private static let maxGuestTokens = 6
    /// Browsers drop cookies of more than 4,096 bytes.
    private static let guestCookieBytesLimit = 3_800

    private var guestCookieName: String { isSecure ? "__Host-gala-guest" : "gala-guest" }
    private var guestAttributes: String { "; Path=/; HttpOnly; SameSite=Lax" + (isSecure ? "; Secure" : "") }

    /// Returns the genuine passes of a request. They may have expired.
    package func guestPasses(in request: Request) -> [GuestPass] {
        let tokens = request.cookie(named: guestCookieName)?.split(separator: "~") ?? []
        return tokens.prefix(Self.maxGuestTokens).compactMap(sessions.tokens.guests.pass(in:))
    }

    /// Returns whether the browser has a pass for all gifts and tickets of an address, to which the header links.
    package func hasGuestPage(_ request: Request) -> Bool {
        guestPasses(in: request).contains { $0.scope == .address }
    }

    /// Returns whether a browser with a guest's pass asks for a personal page, for which it needs a sign-in link rather
    /// than a password.
    func needsSignInLink(_ request: Request) -> Bool {
        let path = request.uri.path
        return (path == "/me" || path.hasPrefix("/me/")) && request.cookie(named: guestCookieName) != nil
    }

    /// Returns a reply that also gives the browser a pass. It replaces the same guest user's pass with that scope.
    package func adding(_ pass: GuestPass, to reply: PageReply, _ request: Request) -> PageReply {
        let others = guestPasses(in: request).filter { $0.user != pass.user || $0.scope != pass.scope }
        var tokens = ([pass] + others).prefix(Self.maxGuestTokens).map(sessions.tokens.guests.token(for:))
        while tokens.count > 1, tokens.reduce(0, { $0 + $1.utf8.count }) > Self.guestCookieBytesLimit {
            tokens.removeLast()
        }
        var reply = reply
        reply.headers[.setCookie] = "\(guestCookieName)=\(tokens.joined(separator: "~"))\(guestAttributes)"
        return reply
    }

    /// Returns a redirect that removes all passes, and the pages that the browser has kept for its back button.
    package func removingGuestPasses(redirectingTo path: String) -> PageReply {
        var reply = PageReply.redirect(path)
        reply.headers[.setCookie] = "\(guestCookieName)=; Max-Age=0\(guestAttributes)"
        reply.headers[.clearSiteData] = "\"cache\""
        return reply
    }
}
