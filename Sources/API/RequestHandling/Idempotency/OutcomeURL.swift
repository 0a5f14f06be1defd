package import DomainCore
import NIOCore

/// The URL at which a caller can look up a request's outcome. It encodes the route and the idempotency key in
/// base64url. The access token identifies the caller.
package enum OutcomeURL {
    private static let format: UInt8 = 1
    /// Far longer than any route that accepts a key. A much longer route would exceed the store's key size limit.
    private static let routeBytesLimit = 512

    package static func path(_ key: RequestKey) -> String {
        "/v1/outcomes/" + Base64.encodeForAddresses([format] + Array(key.route.utf8) + [0] + Array(key.key.utf8))
    }

    /// Returns the path at which to check the outcome of a request without a key: the resource it modifies, or the
    /// parent resource if the caller cannot read that one.
    package static func resource(of path: String) -> String {
        let parts = path.split(separator: "/")
        switch parts.last {
        case _ where parts.starts(with: ["v1", "sessions"]) || parts == ["v1", "users"]: return "/v1/users/me"
        case "password", "roles", "close", "cancel": break
        case _ where parts.dropLast().last == "members": break
        default: return path
        }
        return "/" + parts.dropLast().joined(separator: "/")
    }

    /// Decodes the route and the key. Returns nil if the text is malformed.
    package static func parts(_ text: String) -> (route: String, key: String)? {
        guard let bytes = Base64.decodeForAddresses(text), bytes.first == format,
            let end = bytes.firstIndex(of: 0), end <= routeBytesLimit,
            let route = String(validating: bytes[1..<end], as: UTF8.self),
            let key = String(validating: bytes[(end + 1)...], as: UTF8.self),
            (1...RequestKey.keyBytesLimit).contains(key.utf8.count)
        else { return nil }
        return (route, key)
    }
}
