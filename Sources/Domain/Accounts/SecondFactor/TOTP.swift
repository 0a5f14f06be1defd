package import DomainCore

/// Time-based one-time passwords (RFC 6238) with the parameters that all authenticator apps support: HMAC-SHA-1, six
/// digits and steps of 30 seconds.
///
/// The HMAC comes from a library. The rest of the algorithm is too small to justify a dependency.
package struct TOTP: Sendable {
    package typealias HMAC = @Sendable (_ message: [UInt8], _ key: [UInt8]) -> [UInt8]

    /// The length that RFC 4226 recommends.
    static let secretBytes = 20
    private static let stepMilliseconds: UInt64 = 30_000

    private let hmac: HMAC

    package init(hmacSHA1: @escaping HMAC) { hmac = hmacSHA1 }

    package static func step(at time: Instant) -> UInt64 { time.milliseconds / stepMilliseconds }

    /// Returns the code of a time step (RFC 4226, section 5.3).
    package func code(_ secret: [UInt8], step: UInt64) -> String {
        let digest = hmac(withUnsafeBytes(of: step.bigEndian) { Array($0) }, secret)
        let offset = Int(digest[digest.count - 1] & 0x0F)
        let number = digest[offset..<offset + 4].reduce(0) { $0 << 8 | Int($1) } & 0x7FFF_FFFF
        return Digits.text(number % 1_000_000, 6)
    }

    /// Returns the step that a code belongs to. One step of clock drift is allowed in each direction.
    ///
    /// - Parameter used: The step of the last accepted code. Neither it nor an earlier one is accepted again.
    func step(of code: String, _ secret: [UInt8], at now: Instant, after used: UInt64?) -> UInt64? {
        let current = Self.step(at: now)
        return ((max(current, 1) - 1)...(current + 1)).last { step in
            used.map { step > $0 } != false && self.code(secret, step: step) == code
        }
    }

    /// Encodes bytes in Base32 (RFC 4648) without padding, as authenticator apps expect.
    package static func base32(_ bytes: [UInt8]) -> String {
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")
        return String(
            stride(from: 0, to: bytes.count * 8, by: 5).map { bit in
                let next = bit / 8 + 1 < bytes.count ? bytes[bit / 8 + 1] : 0
                return alphabet[(Int(bytes[bit / 8]) << 8 | Int(next)) >> (11 - bit % 8) & 0x1F]
            }
        )
    }
}

/// A code that a user has typed: from their authenticator app, or a recovery code.
package struct OneTimeCode: Sendable {
    /// In upper case, without spaces and hyphens.
    let text: String
    let totp: TOTP

    package init(_ typed: String, _ totp: TOTP) {
        text = typed.filter { !$0.isWhitespace && $0 != "-" }.uppercased()
        self.totp = totp
    }
}
