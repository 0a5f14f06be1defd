import FoundationEssentials
import NIOHTTP1

/// The running cluster's token keys and operator's token, which reveal an outdated copy of its settings.
struct LiveCredentials {
    private struct KeySet: Decodable {
        struct Key: Decodable { let kid: String }

        let keys: [Key]

        var ids: Set<String> { Set(keys.map(\.kid)) }
    }

    private struct Claims: Decodable {
        let sub: String
        let sid: String?
        let epo: UInt64?
    }

    /// Nil if the node does not publish its keys.
    let keyIDs: Set<String>?
    /// A token that the cluster has accepted.
    let token: String?

    static func fetch(from endpoint: String, _ cluster: ClusterConnection) async throws -> Self {
        let response = try await cluster.request(endpoint, .GET, "/.well-known/jwks.json")
        let keys = response.status == 200 ? try response.decoded(KeySet.self) : nil
        return Self(keyIDs: keys?.ids, token: await cluster.current())
    }

    /// Throws if a node with these settings would accept a replaced key, password or token.
    func check(_ settings: SettingsTemplate) throws {
        if let keyIDs, settings.namedFiles[.tokenKeys]?.decoded(KeySet.self)?.ids != keyIDs {
            throw Failure.failed("The token keys in the settings are not the cluster's. \(SettingsSource.advice)")
        }
        guard let claims = operatorClaims else { return }
        guard let epoch = settings.tokenEpochs[claims.sub], epoch >= claims.epo ?? 0 else {
            throw Failure.failed("The accounts in the settings are older than the cluster's. \(SettingsSource.advice)")
        }
    }

    /// Nil for an API key and for a user's session.
    private var operatorClaims: Claims? {
        guard let parts = token?.split(separator: "."), parts.count == 3 else { return nil }
        let payload = String(parts[1]).replacing("-", with: "+").replacing("_", with: "/")
        let padding = String(repeating: "=", count: (4 - payload.count % 4) % 4)
        guard let json = Data(base64Encoded: payload + padding),
            let claims = try? JSONDecoder().decode(Claims.self, from: json), claims.sid == nil
        else { return nil }
        return claims
    }
}
