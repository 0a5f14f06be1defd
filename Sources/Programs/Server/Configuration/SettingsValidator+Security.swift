import Domain

extension SettingsValidator {
    mutating func securityPolicy() -> SecurityPolicy {
        var policy = SecurityPolicy()
        policy.declinesPerUser = optionalLimit(.securityDeclinesPerUser)
        policy.declinesPerAddress = optionalLimit(.securityDeclinesPerAddress)
        policy.unconfirmedPerDay =
            int(.notificationsUnconfirmedPerDay, in: 0...1_000_000, or: policy.unconfirmedPerDay) ?? 0
        policy.listsApprovedOnly = listing() == "approved"
        return policy
    }

    private mutating func optionalLimit(_ name: SettingName) -> Int? {
        settings.value(name) == nil ? nil : int(name, in: 1...1_000_000)
    }

    private mutating func listing() -> String {
        let text = text(.eventsListing)?.lowercased() ?? Setting.eventsListing.defaultValue
        if text != "all", text != "approved" { reject(.eventsListing, "must be all or approved") }
        return text
    }
}
