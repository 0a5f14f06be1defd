import FoundationEssentials

/// Secrets that sign posts from social networks: `{"secrets": ["whsec_…"]}`. All are accepted, which allows rotation.
struct SocialSecrets: Equatable {
    let keys: [[UInt8]]

    init(text: Data) throws(SecretFile.Unusable) {
        guard let members = try? JSONDecoder().decode([String: [String]].self, from: text),
            members.count == 1, let secrets = members["secrets"], !secrets.isEmpty
        else { throw .init(rule: #"must be {"secrets": ["whsec_…"]}"#) }
        var keys: [[UInt8]] = []
        for secret in secrets { keys.append(try NotificationSecrets.signingKey(secret, "secrets")) }
        self.keys = keys
    }

    /// Reads the file, if one is set, appending any validation error.
    static func keys(in path: String?, _ violations: inout [Settings.Violation]) -> [[UInt8]] {
        guard let path else { return [] }
        do throws(SecretFile.Unusable) { return try SocialSecrets(text: SecretFile.read(path)).keys } catch {
            let source = Settings.Source.file(SettingName.dispatchSocialSecrets.rawValue)
            violations.append(.init(source: source, rule: "\(path) \(error.rule)"))
            return []
        }
    }
}
