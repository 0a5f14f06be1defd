internal import DomainAccounts
internal import DomainCalendar
package import DomainConfiguration
package import DomainCore
internal import DomainEvents
internal import KVStore

/// Dashboards and the statistics of events.
package enum AnalyticsCapability: Capability {
    package static func register(in registry: inout ServiceRegistry) {
        registry.add(
            Analytics(
                registry.services,
                organizers: registry[(any Organizers).self],
                events: registry[Events.self],
                settings: registry[ClusterSettings.self]
            )
        )
    }

    package static func verificationRules() -> [any VerificationRule] { [AccountCounterRule()] }
}

extension Setting where Value == Int {
    package static let analyticsMinimumGroup = Setting(
        "analytics.minimumGroup",
        default: 10,
        in: 1...10_000,
        summary: "The fewest people that an age group must have to be shown to organizers."
    )
}

extension AnalyticsCapability: SettingsProvider {
    package static let settings: [any AnySetting] = [Setting.analyticsMinimumGroup]
}

extension AnalyticsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        // Derived from the profile whenever it is needed, so there is nothing to erase.
        .export("analytics") { context in
            let born = try await context.snapshot.user(context.user)?.profile.dateOfBirth
            let group = AgeGroup(born: born, on: NamedTimeZone.utc.date(at: context.snapshot.timestamp.instant))
            let row: ExportValue = ["ageGroup": .text(group.rawValue)]
            return (born == nil ? [] : [row], nil)
        }
    ]
}
