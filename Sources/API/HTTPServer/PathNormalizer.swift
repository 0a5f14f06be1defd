import GalaText
import HTTPTypes
import Hummingbird

/// Decodes unnecessary percent-escapes before routing: `/v1/%65vents` equals `/v1/events` (RFC 3986, section 6.2.2.2),
/// but the router compares paths literally. Key-value paths are left unchanged.
struct PathNormalizer: HTTPResponder {
    typealias Context = APIContext

    let next: RouteResponder

    @concurrent func respond(to request: Request, context: APIContext) async throws -> Response {
        guard let path = request.head.path, path.utf8.contains(UInt8(ascii: "%")), !path.hasPrefix(KeyInPath.root),
            let plain = Self.plain(path)
        else { return try await next.respond(to: request, context: context) }
        var head = request.head
        head.path = plain
        return try await next.respond(to: Request(head: head, body: request.body), context: context)
    }

    /// Returns the path with letters, digits, `-`, `.`, `_` and `~` unescaped, or nil if nothing changes. The query is
    /// left unchanged.
    static func plain(_ path: String) -> String? {
        let parts = path.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        var pieces = parts[0].split(separator: "%", omittingEmptySubsequences: false).map { String($0) }
        let unreserved = PercentEncoding.AllowedSet.unreserved
        var isChanged = false
        for (number, piece) in pieces.enumerated().dropFirst() {
            guard piece.utf8.count >= 2, let code = UInt8(piece.prefix(2), radix: 16), unreserved.contains(code) else {
                pieces[number] = "%" + piece
                continue
            }
            pieces[number] = String(Unicode.Scalar(code)) + piece.dropFirst(2)
            isChanged = true
        }
        guard isChanged else { return nil }
        return ([pieces.joined()] + parts.dropFirst().map(String.init)).joined(separator: "?")
    }
}
