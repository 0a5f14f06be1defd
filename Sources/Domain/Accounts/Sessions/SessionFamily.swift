import DomainCore
import KVStore

/// The rotating refresh tokens of one session. Each is valid once and yields the next.
///
///     T1 ──use──▶ T2 ──use──▶ T3
///      └─again, within seconds─▶ T2 again: the response may have been lost
///      └─again, later, or after T2 was used─▶ the token was copied: the session ends
///
/// The next secret is derived from the presented secret and a stored salt, so a repeated use yields the same token
/// although the store never holds it (RFC 9700, section 4.14.2).
struct SessionFamily: Record {
    let session: SessionID
    let user: UserID
    private let familyHash: [UInt8]
    private var currentHash: [UInt8]
    /// The hash of the previous token. `salt` derives the current token from it.
    private var previousHash: [UInt8]?
    private var salt: [UInt8]?
    private var rotatedAt: Instant?
    private(set) var expiresAt: Instant
    var hasPassedSecondFactor = false
    /// When the user last proved who they are. Nil in a session that was stored below feature level 6.
    private var loginAt: Instant?
    var unknownFields = UnknownFields()

    /// The grace period in which a use may be repeated.
    static let repeatWindow = Duration.seconds(10)
    /// The idle timeout of a session. A session of staff also ends a day after its login.
    static let lifetime = Duration.days(30)

    /// The result of presenting a token.
    enum Presentation: Hashable {
        /// The next token. The family has changed.
        case rotated(RefreshToken)
        /// The same token as in the previous use. The family is unchanged.
        case repeated(RefreshToken)
        /// The token was already used, so it must have been copied.
        case reused
        /// The token does not belong to this family, or the session has expired.
        case refused
    }

    /// Creates a family and its first token.
    static func open(
        _ session: SessionID,
        of user: UserID,
        _ secrets: any SecretMaker
    ) -> (first: RefreshToken, family: @Sendable (Instant) -> SessionFamily) {
        let token = RefreshToken(
            user: user,
            session: session,
            familySecret: secrets.random(RefreshToken.familySecretBytes),
            secret: secrets.random(RefreshToken.secretBytes)
        )
        return (token, { now in SessionFamily(token, secrets, now) })
    }

    private init(_ token: RefreshToken, _ secrets: any SecretMaker, _ now: Instant) {
        session = token.session
        user = token.user
        familyHash = Self.hash(token.familySecret, secrets)
        currentHash = Self.hash(token.secret, secrets)
        expiresAt = now.advanced(by: Self.lifetime)
    }

    /// Validates a presented token and rotates it if it is current.
    ///
    /// - Parameter salt: 32 random bytes for the next token.
    mutating func present(
        _ token: RefreshToken,
        salt newSalt: [UInt8],
        now: Instant,
        _ secrets: any SecretMaker
    ) -> Presentation {
        guard token.session == session, token.user == user, now < expiresAt,
            Self.hash(token.familySecret, secrets) == familyHash
        else { return .refused }
        let presentedHash = Self.hash(token.secret, secrets)
        if presentedHash == currentHash {
            let next = Self.next(token, newSalt, secrets)
            previousHash = presentedHash
            salt = newSalt
            currentHash = Self.hash(next.secret, secrets)
            rotatedAt = now
            expiresAt = now.advanced(by: Self.lifetime)
            return .rotated(next)
        }
        if presentedHash == previousHash, let salt, let rotatedAt, now.duration(since: rotatedAt) <= Self.repeatWindow {
            return .repeated(Self.next(token, salt, secrets))
        }
        return .reused
    }

    // MARK: The login

    mutating func recordLogin(at now: Instant, withSecondFactor: Bool) {
        hasPassedSecondFactor = withSecondFactor
        loginAt = now
    }

    func hasLoggedIn(within limit: Duration, of now: Instant) -> Bool {
        loginAt.map { now.duration(since: $0) < limit } ?? false
    }

    // MARK: Session keys

    /// Returns whether a key belongs to this session and the session has not expired.
    func admits(_ key: SessionKey, now: Instant, _ secrets: any SecretMaker) -> Bool {
        key.session == session && key.user == user && now < expiresAt
            && Self.hash(key.secret, secrets) == familyHash
    }

    /// The time of the last use, accurate to a day.
    var usedAt: Instant { expiresAt.advanced(by: .zero - Self.lifetime) }

    /// Returns whether to extend the session. Once a day is enough, and saves writes.
    func needsExtension(at now: Instant) -> Bool { now.duration(since: usedAt) >= .days(1) }

    mutating func prolong(at now: Instant) { expiresAt = max(expiresAt, now.advanced(by: Self.lifetime)) }

    private static func hash(_ secret: [UInt8], _ secrets: any SecretMaker) -> [UInt8] {
        secrets.digest(secret, key: Array("gala refresh token".utf8))
    }

    private static func next(_ token: RefreshToken, _ salt: [UInt8], _ secrets: any SecretMaker) -> RefreshToken {
        RefreshToken(
            user: token.user,
            session: token.session,
            familySecret: token.familySecret,
            secret: secrets.digest(salt, key: token.secret)
        )
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        session = try reader.id(1)
        user = try reader.id(2)
        familyHash = try reader.bytes(3)
        currentHash = try reader.bytes(4)
        previousHash = try reader.bytes(ifPresent: 5)
        salt = try reader.bytes(ifPresent: 6)
        rotatedAt = try reader.instant(ifPresent: 7)
        expiresAt = try reader.instant(8)
        hasPassedSecondFactor = try reader.flag(ifPresent: 9) ?? false
        loginAt = try reader.instant(ifPresent: 10)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, session)
        writer.id(2, user)
        writer.bytes(3, familyHash)
        writer.bytes(4, currentHash)
        writer.bytes(5, previousHash)
        writer.bytes(6, salt)
        writer.instant(7, rotatedAt)
        writer.instant(8, expiresAt)
        writer.flag(9, hasPassedSecondFactor ? true : nil)
        writer.instant(10, loginAt)
    }
}
