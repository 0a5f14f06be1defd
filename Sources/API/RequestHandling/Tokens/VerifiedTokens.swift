import Glibc
import NIOConcurrencyHelpers

/// A token whose signature was verified. A class, to make passing it with every request cheap.
package final class VerifiedToken: Sendable {
    package let caller: Caller
    /// The expiry time in Unix seconds.
    package let expires: Int64
    /// The canonical `Authorization` value, including the trailing CRLF.
    package let field: [UInt8]

    private static let scheme = "Bearer "

    init(_ token: String, _ caller: Caller, until expires: Int64) {
        self.caller = caller
        self.expires = expires
        field = Array("\(Self.scheme)\(token)\r\n".utf8)
    }

    /// Returns whether the bytes equal the token or, if `withScheme` is true, the header value without CRLF.
    fileprivate func matches(_ bytes: UnsafeRawBufferPointer, withScheme: Bool) -> Bool {
        field.withUnsafeBytes { field in
            let start = withScheme ? 0 : Self.scheme.utf8.count
            guard bytes.count == field.count - 2 - start, let own = field.baseAddress, let other = bytes.baseAddress
            else { return false }
            return memcmp(own + start, other, bytes.count) == 0
        }
    }
}

/// Caches verified tokens until they expire. If it is full of unexpired tokens it is cleared, which costs each caller
/// one verification.
final class VerifiedTokens: Sendable {
    /// The number of cached tokens. Each phone that reports positions uses its token every few seconds. An entry takes
    /// about 600 bytes.
    private static let limit = 50_000

    /// Keyed by ``cacheKey(_:)``. On a collision the latest token wins.
    private let entries = NIOLockedValueBox<[UInt64: VerifiedToken]>([:])
    private let firstUse = NIOLock()

    /// Returns the cached verification of a token, if any. The token may have expired since.
    func known(_ token: UnsafeRawBufferPointer) -> VerifiedToken? { find(token, withScheme: false) }

    /// Returns the cached verification for an `Authorization` value in the canonical `Bearer TOKEN` form.
    func known(field: UnsafeRawBufferPointer) -> VerifiedToken? { find(field, withScheme: true) }

    /// Returns nil if the token is not cached or has expired.
    func known(_ token: String, now: Int64) -> VerifiedToken? {
        var token = token
        let found = token.withUTF8 { known(UnsafeRawBufferPointer($0)) }
        return found.flatMap { $0.expires > now ? $0 : nil }
    }

    func remember(_ token: String, _ caller: Caller, until expires: Int64, now: Int64) {
        var text = token
        guard let cacheKey = text.withUTF8({ Self.cacheKey(UnsafeRawBufferPointer($0)) }) else { return }
        let entry = VerifiedToken(token, caller, until: expires)
        entries.withLockedValue { entries in
            if entries.count >= Self.limit { entries = entries.filter { $0.value.expires > now } }
            if entries.count >= Self.limit { entries = [:] }
            entries[cacheKey] = entry
        }
    }

    /// Caches an API key, unless a concurrent request has done so. Returns the caller that the cache holds.
    func rememberFirst(_ secret: String, _ caller: Caller, now: Int64) -> Caller {
        firstUse.withLock {
            if let known = known(secret, now: .min) { return known.caller }
            remember(secret, caller, until: caller.key?.expires ?? now, now: now)
            return caller
        }
    }

    private func find(_ bytes: UnsafeRawBufferPointer, withScheme: Bool) -> VerifiedToken? {
        guard let cacheKey = Self.cacheKey(bytes), let found = entries.withLockedValue({ $0[cacheKey] }),
            found.matches(bytes, withScheme: withScheme)
        else { return nil }
        return found
    }

    /// Returns eight bytes of the token's signature, which are effectively random and much cheaper than hashing the
    /// whole token. Returns nil if the input is too short to be a token.
    private static func cacheKey(_ bytes: UnsafeRawBufferPointer) -> UInt64? {
        bytes.count < 12 ? nil : bytes.loadUnaligned(fromByteOffset: bytes.count - 12, as: UInt64.self)
    }
}
