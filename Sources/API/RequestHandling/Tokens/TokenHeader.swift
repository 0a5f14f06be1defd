import DomainCore
import FoundationEssentials

/// The unverified header of a JWT.
struct TokenHeader: Decodable {
    let alg: String
    let kid: String
    let typ: String
    let crit: [String]?

    /// Decodes the first of a token's three parts. Returns nil if it is malformed.
    init?(of token: String) {
        let parts = token.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3, let bytes = Base64.decodeForAddresses(parts[0]),
            let header = try? JSONDecoder().decode(TokenHeader.self, from: Data(bytes))
        else { return nil }
        self = header
    }
}
