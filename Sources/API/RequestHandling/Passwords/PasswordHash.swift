import DomainCore

/// A stored password hash in the PHC string format: `$scrypt$ln=17,r=8,p=1$SALT$KEY`.
public struct PasswordHash: Hashable, Sendable {
    /// The maximum password length in bytes.
    public static let passwordBytesLimit = 1_024
    private static let saltBytes = 16
    private static let keyBytes = 32

    private let cost: ScryptCost
    private let salt: [UInt8]
    private let key: [UInt8]

    private init(cost: ScryptCost, salt: [UInt8], key: [UInt8]) {
        self.cost = cost
        self.salt = salt
        self.key = key
    }

    /// Hashes a password with a new salt. Takes about 0.3 s and 128 MiB.
    ///
    /// - Returns: Nil if there is not enough memory.
    public static func of(_ password: String) -> PasswordHash? { of(password, cost: .standard) }

    package static func of(_ password: String, cost: ScryptCost) -> PasswordHash? {
        var random = SystemRandomNumberGenerator()
        let salt = (0..<saltBytes).map { _ in UInt8.random(in: 0...255, using: &random) }
        guard let key = Scrypt.derive(Array(password.composed.utf8), salt: salt, cost: cost, bytes: keyBytes) else {
            return nil
        }
        return PasswordHash(cost: cost, salt: salt, key: key)
    }

    /// Parses ``text``. Returns nil if the format is invalid or the cost is out of range.
    public init?(_ text: String) {
        let parts = text.split(separator: "$", omittingEmptySubsequences: false)
        guard parts.count == 5, parts[0].isEmpty, parts[1] == "scrypt", let cost = Self.cost(parts[2]),
            let salt = Base64.decodeWithoutPadding(parts[3]), (8...64).contains(salt.count),
            let key = Base64.decodeWithoutPadding(parts[4]), key.count == Self.keyBytes
        else { return nil }
        self.init(cost: cost, salt: salt, key: key)
    }

    private static func cost(_ text: Substring) -> ScryptCost? {
        let parts = text.split(separator: ",")
        let names = ["ln=", "r=", "p="]
        guard parts.count == names.count else { return nil }
        var numbers: [Int] = []
        for (part, name) in zip(parts, names) {
            guard part.hasPrefix(name), let number = Int(part.dropFirst(name.count)) else { return nil }
            numbers.append(number)
        }
        let cost = ScryptCost(logN: numbers[0], r: numbers[1], p: numbers[2])
        return cost.isAcceptable ? cost : nil
    }

    /// The PHC string.
    public var text: String {
        "$scrypt$ln=\(cost.logN),r=\(cost.r),p=\(cost.p)$\(Base64.encodeWithoutPadding(salt))"
            + "$\(Base64.encodeWithoutPadding(key))"
    }

    /// Returns whether the password matches, or nil if there is not enough memory. Costs as much as hashing, and up to
    /// three times as much for a non-ASCII password, because earlier versions hashed passwords without Unicode
    /// normalization.
    package func matches(_ password: String) -> Bool? {
        var tried: [[UInt8]] = []
        for form in [password.composed, password, password.decomposed].map({ Array($0.utf8) })
        where !tried.contains(form) {
            guard let derived = Scrypt.derive(form, salt: salt, cost: cost, bytes: Self.keyBytes) else { return nil }
            if Scrypt.areEqual(derived, key) { return true }
            tried.append(form)
        }
        return false
    }
}
