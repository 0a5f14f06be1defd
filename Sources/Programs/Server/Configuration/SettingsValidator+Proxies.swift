import API

extension SettingsValidator {
    /// Parses the trusted proxies: an array of strings in the file, or a comma-separated list anywhere. An empty list
    /// is valid, so that an option can override the file with none.
    mutating func trustedProxies() -> TrustedProxies {
        var entries: [String] = []
        switch settings.value(.httpTrustedProxies)?.value {
        case nil: break
        case .list(let list): entries = list
        case .text(let text):
            guard !text.allSatisfy(\.isWhitespace) else { break }
            entries = text.split(separator: ",", omittingEmptySubsequences: false).map { String($0) }
        case .number, .table, .other:
            reject(.httpTrustedProxies, #"must be a list of networks, such as ["10.0.0.0/8", "::1"]"#)
        }
        let networks = entries.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
        do throws(TrustedProxies.InvalidNetwork) {
            return try TrustedProxies(networks)
        } catch {
            reject(.httpTrustedProxies, "\"\(error.entry)\" \(error.rule)")
            return TrustedProxies()
        }
    }
}
