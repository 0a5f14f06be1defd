import Domain

extension SettingsValidator {
    mutating func securityPolicy() -> SecurityPolicy {
        var policy = SecurityPolicy()
        policy.declinesPerUser = optionalLimit(.securityDeclinesPerUser)
        policy.declinesPerAddress = optionalLimit(.securityDeclinesPerAddress)
        policy.unconfirmedPerDay = int(.notificationsUnconfirmedPerDay)
        policy.listsApprovedOnly = listing() == "approved"
        return policy
    }

    private mutating func optionalLimit(_ name: SettingName) -> Int? {
        settings.value(name) == nil ? nil : int(name)
    }

    private mutating func listing() -> String {
        let text = text(.eventsListing)?.lowercased() ?? Setting.eventsListing.defaultValue
        if text != "all", text != "approved" { reject(.eventsListing, "must be all or approved") }
        return text
    }
}
