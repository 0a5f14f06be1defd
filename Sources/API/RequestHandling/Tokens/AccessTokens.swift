import DomainAccounts
import DomainCore
import JWTKit
import NIOConcurrencyHelpers

/// Issues and verifies access tokens: JWTs (RFC 7519, RFC 9068) signed with EdDSA only.
///
/// A user's token includes its session and epoch so that it can be revoked, but revocation is not checked here. The
/// *epoch* is a counter that rises to revoke a user's earlier tokens, as after a new password. The header's algorithm,
/// type and key ID are validated before any key lookup. Verified tokens are cached until they expire, because checking
/// a signature takes 20 microseconds.
public struct AccessTokens: Sendable {
    /// The issuer, which is the same for every cluster.
    static let issuer = "gala"
    private static let type = "at+jwt"
    private static let algorithm = "EdDSA"
    private static let tokenBytesLimit = 4 << 10

    private let keys: JWTKeyCollection
    private let keyIDs: Set<String>
    private let signingKeyID: JWKIdentifier
    private let audience: String
    /// The public verification keys, with `x` in base64url.
    package let publicKeys: [(id: String, x: String)]
    /// The time in Unix seconds.
    let now: @Sendable () -> Int64
    private let verified = VerifiedTokens()
    let devices: DeviceTokens
    package let guests: GuestTokens
    /// The keys of login tickets. The first issues, and all verify.
    let ticketKeys: [[UInt8]]

    /// Creates the token service of a cluster.
    ///
    /// - Parameters:
    ///   - keys: The signing keys, which must be the same on every node.
    ///   - cluster: The cluster ID, used as the audience so that other clusters' tokens are rejected.
    public init(keys: TokenKeys, cluster: String) async {
        await self.init(keys: keys, cluster: cluster, now: { WallClock.corrected() / 1_000 })
    }

    init(keys: TokenKeys, cluster: String, now: @escaping @Sendable () -> Int64) async {
        self.keys = JWTKeyCollection()
        for (id, key) in keys.keys { await self.keys.add(eddsa: key, kid: JWKIdentifier(string: id)) }
        keyIDs = Set(keys.keys.map(\.id))
        signingKeyID = JWKIdentifier(string: keys.keys[0].id)
        audience = cluster
        devices = DeviceTokens(keys)
        guests = GuestTokens(keys)
        ticketKeys = keys.derived(for: "gala login ticket")
        publicKeys = keys.keys.map { ($0.id, Base64.encodeForAddresses([UInt8]($0.key.publicKey.rawRepresentation))) }
        self.now = now
    }

    /// Issues a token for an operator account, valid for `seconds`.
    public func issue(to account: Account, seconds: Int64) async throws -> String {
        let roles: Roles = account.role == .admin ? .admin : .donor
        return try await issue(to: Caller(id: account.id, roles: roles, epoch: account.tokenEpoch), seconds: seconds)
    }

    /// Issues a token for a caller, valid for `seconds`.
    package func issue(to caller: Caller, seconds: Int64) async throws -> String {
        let issued = now()
        var random = SystemRandomNumberGenerator()
        let claims = AccessClaims(
            iss: Self.issuer,
            aud: audience,
            sub: caller.id,
            role: caller.roles.names.joined(separator: " "),
            iat: issued,
            exp: issued + seconds,
            jti: Base64.encodeForAddresses((0..<12).map { _ in UInt8.random(in: 0...255, using: &random) }),
            sid: caller.session?.description,
            epo: caller.session == nil && caller.epoch == 0 ? nil : caller.epoch,
            login: caller.operatorLogin
        )
        return try await keys.sign(claims, kid: signingKeyID, header: ["typ": .string(Self.type)])
    }

    /// Returns the cached verification of a token, if any. The token may have expired since.
    package func known(_ token: UnsafeRawBufferPointer) -> VerifiedToken? { verified.known(token) }

    /// Returns the cached verification for an `Authorization` value in the canonical `Bearer TOKEN` form.
    package func known(field: UnsafeRawBufferPointer) -> VerifiedToken? { verified.known(field: field) }

    /// Returns whether a token has expired since it was verified.
    func hasExpired(_ token: VerifiedToken) -> Bool { token.expires <= now() }

    /// Verifies a token and returns its caller, or nil if it is invalid.
    package func caller(_ token: String) async -> Caller? {
        guard token.utf8.count <= Self.tokenBytesLimit else { return nil }
        let now = now()
        if let known = verified.known(token, now: now) { return known.caller }
        guard let header = TokenHeader(of: token), header.alg == Self.algorithm, keyIDs.contains(header.kid),
            header.typ.lowercased() == Self.type, header.crit == nil,
            let claims = try? await keys.verify(token, as: AccessClaims.self),
            claims.iss == Self.issuer, claims.aud == audience, claims.exp > now, claims.iat <= now + 60,
            let caller = Self.caller(claims)
        else { return nil }
        verified.remember(token, caller, until: claims.exp, now: now)
        return caller
    }

    /// Ignores unknown roles from newer servers, but requires at least one known role.
    private static func caller(_ claims: AccessClaims) -> Caller? {
        let roles = claims.role.split(separator: " ").compactMap { Roles(named: String($0)) }
            .reduce(into: Roles()) { $0.formUnion($1) }
        guard !roles.isEmpty else { return nil }
        guard let sid = claims.sid else {
            var caller = Caller(id: claims.sub, roles: roles, epoch: claims.epo ?? 0)
            caller.operatorLogin = claims.login
            return caller
        }
        guard let session = SessionID(sid), let epoch = claims.epo, UserID(claims.sub) != nil else { return nil }
        return Caller(id: claims.sub, roles: roles, session: session, epoch: epoch)
    }
}

/// The claims of an access token. Times are Unix seconds, and roles are separated by spaces.
struct AccessClaims: JWTPayload {
    let iss: String
    let aud: String
    let sub: String
    let role: String
    let iat: Int64
    let exp: Int64
    let jti: String
    /// The session ID, which operator accounts lack. `epo` is the epoch in which the token was issued.
    var sid: String?
    var epo: UInt64?
    var login: OperatorLogin?

    /// Only the signature is verified here. ``AccessTokens`` validates the claims.
    func verify(using algorithm: some JWTAlgorithm) {}
}
