package import APIRequestHandling
import GalaText
import KVStore

/// Extracts the key from a path: everything after `/v1/kv/`, percent-decoded, including slashes.
///
/// Uses the raw path because the router drops empty segments: `/v1/kv/a//b` is the key `a//b`.
package enum KeyInPath {
    package static let root = "/v1/kv"

    /// Returns the key, or nil for the collection path.
    package static func key(_ path: String) throws(Problem) -> [UInt8]? {
        let prefix = root + "/"
        guard path.hasPrefix(prefix) else {
            if path == root { return nil }
            throw .notFound()
        }
        let text = path.utf8.dropFirst(prefix.utf8.count)
        if text.isEmpty { return nil }
        // Invalid UTF-8 in the request line has already been replaced by U+FFFD, so the original bytes are lost.
        guard !path.unicodeScalars.contains("\u{FFFD}") else {
            throw .invalid(parameter: "key", "must have non-ASCII bytes percent-encoded")
        }
        return try key(encoded: text)
    }

    /// Returns the key or lock name after `/v1/namespaces/{namespace}/{collection}/`, percent-decoded, or nil if that
    /// part has only slashes.
    static func name(inNamespace path: String) throws(Problem) -> [UInt8]? {
        let slash = UInt8(ascii: "/")
        var rest = path.utf8[...]
        for _ in 0..<4 { rest = rest.drop { $0 == slash }.drop { $0 != slash } }
        guard rest.contains(where: { $0 != slash }) else { return nil }
        return try key(root + String(Substring(rest)))
    }

    /// Percent-decodes the part of a path that is a key.
    package static func key(encoded text: some Collection<UInt8>) throws(Problem) -> [UInt8] {
        guard let key = PercentEncoding.decode(text) else {
            throw .malformed("A percent sign in the path is not followed by two hexadecimal digits.")
        }
        guard key.count <= KeyValueLimits.keyBytes else {
            throw .invalid(parameter: "key", "must be at most \(KeyValueLimits.keyBytes) bytes")
        }
        return key
    }
}
