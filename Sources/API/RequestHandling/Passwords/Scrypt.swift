import COpenSSL

/// The cost parameters of scrypt (RFC 7914).
///
/// With N = 2^17 and r = 8, a derivation takes 128 MiB and about 0.3 s by design. Never run it on an event loop.
package struct ScryptCost: Hashable, Sendable {
    /// The base-2 logarithm of N.
    let logN: Int
    let r: Int
    let p: Int

    /// The OWASP recommendation for passwords.
    static let standard = ScryptCost(logN: 17, r: 8, p: 1)

    /// Whether a stored hash may have this cost. Higher costs could exhaust memory.
    var isAcceptable: Bool { (10...18).contains(logN) && (1...16).contains(r) && (1...4).contains(p) }
}

enum Scrypt {
    /// The memory limit of a derivation, above the most that ``ScryptCost/isAcceptable`` allows.
    private static let memoryLimitBytes: UInt64 = 640 << 20

    /// Derives a key of `count` bytes using libcrypto. Returns nil if there is not enough memory.
    static func derive(_ password: [UInt8], salt: [UInt8], cost: ScryptCost, bytes count: Int) -> [UInt8]? {
        var key = [UInt8](repeating: 0, count: count)
        // Given a null pointer, libcrypto would only validate the parameters, so an empty password needs a buffer too.
        let done = (password + [0]).withUnsafeBytes { terminated in
            EVP_PBE_scrypt(
                terminated.assumingMemoryBound(to: CChar.self).baseAddress,
                password.count,
                salt,
                salt.count,
                1 << UInt64(cost.logN),
                UInt64(cost.r),
                UInt64(cost.p),
                memoryLimitBytes,
                &key,
                count
            )
        }
        return done == 1 ? key : nil
    }

    /// Compares two keys in constant time.
    static func areEqual(_ a: [UInt8], _ b: [UInt8]) -> Bool {
        a.count == b.count && CRYPTO_memcmp(a, b, a.count) == 0
    }
}
