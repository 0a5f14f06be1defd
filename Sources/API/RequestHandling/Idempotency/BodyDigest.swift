import NIOCore

/// A 32-byte digest of a JSON body. Equivalent bodies have the same digest, regardless of member order, whitespace and
/// escaping.
package enum BodyDigest {
    /// Returns the SHA-256 of the canonical JSON, or of the empty string if there is no body.
    package static func of(_ body: JSONInput?) -> [UInt8] {
        var text = ByteBufferAllocator().buffer(capacity: 256)
        body?.writeCanonically(into: &text)
        return SHA256Digest.of(text)
    }
}
