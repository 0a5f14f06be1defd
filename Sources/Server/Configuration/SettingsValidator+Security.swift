import Domain

extension SettingsValidator {
    mutating func securityPolicy() -> SecurityPolicy {
        var policy = SecurityPolicy()
        policy.declinesPerUser = optionalLimit(.securityDeclinesPerUser)
        policy.declinesPerAddress = optionalLimit(.securityDeclinesPerAddress)
        policy.knowsClientAddresses = settings.value(.httpTrustedProxies) != nil
        policy.unconfirmedPerDay =
            int(.notificationsUnconfirmedPerDay, in: 0...1_000_000, or: policy.unconfirmedPerDay) ?? 0
        policy.hasStrictStaffLogins = isSet(.securityStaffLogins, to: "strict", default: "basic")
        policy.refusesCommonPasswords = isSet(.securityCommonPasswords, to: "refuse", default: "allow")
        policy.requiresAdminSecondFactor = isSet(.securitySecondFactor, to: "admins", default: "optional")
        policy.listsApprovedOnly = isSet(.eventsListing, to: "approved", default: "all")
        policy.metricsRequireToken = isSet(.httpMetrics, to: "token", default: "open")
        policy.refusesProxiedOperators = isSet(.securityOperatorLogin, to: "direct", default: "anywhere")
        return policy
    }

    private mutating func optionalLimit(_ name: SettingName) -> Int? {
        settings.value(name) == nil ? nil : int(name, in: 1...1_000_000)
    }

    /// Reads a setting that has two values.
    private mutating func isSet(_ name: SettingName, to value: String, default fallback: String) -> Bool {
        let text = text(name)?.lowercased() ?? fallback
        if text != value, text != fallback { reject(name, "must be \(fallback) or \(value)") }
        return text == value
    }
}
