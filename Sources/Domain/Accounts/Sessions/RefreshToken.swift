public import DomainCore

/// A single-use token that a client exchanges for a new access token.
///
///     1: 1 byte │ user: 8 │ session: 8 │ family secret: 16 │ secret: 32
///
/// All tokens of a session share the family secret, so presenting it proves possession of one of them. The secret
/// changes with each use. The store keeps only hashes of the two secrets.
///
/// A use that is repeated within seconds gets the same new token, because its response may have been lost. Any later
/// reuse ends the session.
public struct RefreshToken: Hashable, Sendable {
    public let user: UserID
    public let session: SessionID
    let familySecret: [UInt8]
    package let secret: [UInt8]

    static let familySecretBytes = 16
    static let secretBytes = 32
    private static let format: UInt8 = 1

    init(user: UserID, session: SessionID, familySecret: [UInt8], secret: [UInt8]) {
        precondition(familySecret.count == Self.familySecretBytes, "a family secret has 16 bytes")
        precondition(secret.count == Self.secretBytes, "a secret has 32 bytes")
        self.user = user
        self.session = session
        self.familySecret = familySecret
        self.secret = secret
    }

    /// Decodes a token. Returns nil if the bytes are malformed.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == 65, bytes[0] == Self.format,
            let user = UserID(checking: bytes[1..<9].reduce(0) { $0 << 8 | UInt64($1) }),
            let session = SessionID(checking: bytes[9..<17].reduce(0) { $0 << 8 | UInt64($1) })
        else { return nil }
        self.user = user
        self.session = session
        familySecret = Array(bytes[17..<33])
        secret = Array(bytes[33...])
    }

    /// The encoded token.
    public var bytes: [UInt8] {
        let ids = [user.rawValue, session.rawValue].flatMap { id in
            (0..<8).map { UInt8(truncatingIfNeeded: id >> (56 - 8 * UInt64($0))) }
        }
        return [Self.format] + ids + familySecret + secret
    }
}

/// The cryptographic primitives that sessions depend on.
public protocol SecretMaker: Sendable {
    /// Returns cryptographically secure random bytes.
    func random(_ count: Int) -> [UInt8]
    /// Returns the 32-byte HMAC-SHA-256 of a message.
    func digest(_ message: [UInt8], key: [UInt8]) -> [UInt8]
}
