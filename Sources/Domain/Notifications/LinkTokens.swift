import DomainAccounts
import DomainCore

/// Tokens for email headers and links. Each is derived from a key and its purpose, so a resent email has the same token
/// and none is stored.
struct LinkTokens: Sendable {
    private let keys: [[UInt8]]
    private let secrets: any SecretMaker

    /// The length in bytes of the truncated MAC in tokens that carry their own payload.
    private static let macBytes = 16

    /// - Parameter keys: The first key signs new tokens. All keys are accepted for verification.
    init(_ keys: [[UInt8]], _ secrets: any SecretMaker) {
        self.keys = keys
        self.secrets = secrets
    }

    /// Returns the 43-character token of a password reset.
    func reset(_ id: UInt64) -> String {
        guard let key = keys.first else { preconditionFailure("no link key is configured") }
        return Base64.encodeForAddresses(secrets.digest(Array("password-reset".utf8) + Self.bytes(id), key: key))
    }

    /// Returns an unsubscribe token, which consists of the user, the topic and a MAC.
    func unsubscribe(_ user: UserID, _ topic: Topic) -> String {
        guard let key = keys.first else { preconditionFailure("no link key is configured") }
        let payload = Self.bytes(user.rawValue) + [UInt8(topic.rawValue)]
        return Base64.encodeForAddresses(payload + digest("unsubscribe", payload, key))
    }

    /// Verifies an unsubscribe token and returns its user and topic, or nil if it is invalid.
    func subscription(_ token: String) -> (user: UserID, topic: Topic)? {
        guard let bytes = Base64.decodeForAddresses(token), bytes.count == 9 + Self.macBytes else { return nil }
        let payload = Array(bytes.prefix(9))
        let digest = Array(bytes.dropFirst(9))
        guard keys.contains(where: { self.digest("unsubscribe", payload, $0).equalsInConstantTime(digest) }),
            let user = UserID(checking: Self.number(payload)),
            let topic = Topic(rawValue: UInt64(payload[8]))
        else { return nil }
        return (user, topic)
    }

    // MARK: Addresses

    enum Purpose {
        case confirmation
        case undo

        fileprivate var label: StaticString { self == .confirmation ? "confirm-email" : "restore-email" }
    }

    /// Returns a token that consists of the user, a number and a MAC that also covers the address.
    ///
    /// - Parameter number: A confirmation's expiry in milliseconds, or the id of the change to undo.
    func token(for purpose: Purpose, _ user: UserID, _ number: UInt64, to address: FoldedAddress) -> String {
        guard let key = keys.first else { preconditionFailure("no link key is configured") }
        let payload = Self.bytes(user.rawValue) + Self.bytes(number)
        return Base64.encodeForAddresses(payload + digest(purpose.label, payload + address.text.utf8, key))
    }

    /// Returns the unverified user and number of such a token, or nil if it is malformed.
    static func contents(of token: String) -> (user: UserID, number: UInt64)? {
        guard let bytes = Base64.decodeForAddresses(token), bytes.count == 16 + macBytes,
            let user = UserID(checking: number(bytes))
        else { return nil }
        return (user, number(Array(bytes.dropFirst(8))))
    }

    func isValid(_ token: String, for purpose: Purpose, sentTo address: FoldedAddress) -> Bool {
        guard let bytes = Base64.decodeForAddresses(token), bytes.count == 16 + Self.macBytes else { return false }
        let payload = Array(bytes.prefix(16)) + address.text.utf8
        return keys.contains { digest(purpose.label, payload, $0).equalsInConstantTime(bytes.dropFirst(16)) }
    }

    // MARK: Bounces

    // Releases up to feature level 8 proved an email to a user with the delivery id and a MAC over that id and the
    // address. See `BounceProof` for the present form.

    /// Returns the unverified delivery id in a proof, or nil if the proof is malformed.
    static func delivery(in proof: String) -> DeliveryID? {
        guard let bytes = Base64.decodeForAddresses(proof), bytes.count == 8 + macBytes else { return nil }
        return DeliveryID(checking: number(bytes))
    }

    /// Returns whether a proof was issued for an email to this address.
    func isProof(_ proof: String, of address: String) -> Bool {
        guard let bytes = Base64.decodeForAddresses(proof), bytes.count == 8 + Self.macBytes else { return false }
        let payload = Array(bytes.prefix(8)) + address.utf8
        return keys.contains { digest("proof", payload, $0).equalsInConstantTime(bytes.dropFirst(8)) }
    }

    private func digest(_ purpose: StaticString, _ payload: [UInt8], _ key: [UInt8]) -> [UInt8] {
        Array(secrets.digest(Array(purpose.description.utf8) + payload, key: key).prefix(Self.macBytes))
    }

    static func number(_ bytes: [UInt8]) -> UInt64 { bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }

    static func bytes(_ number: UInt64) -> [UInt8] {
        (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64($0))) }
    }
}
