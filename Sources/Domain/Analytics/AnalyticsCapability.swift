import DomainAccounts
import DomainCalendar
package import DomainConfiguration
package import DomainCore
import DomainEvents
import KVStore

/// Dashboards and the statistics of events, for their organizers. ``Analytics`` has the operations.
///
/// - ``EventFigures`` are an event's current totals of gifts, sales and tickets. An ``OrganizationDashboard`` has them
///   for an organization's events.
/// - ``EventActivity`` is an event's history by day, in its time zone.
/// - An ``AgeCensus`` counts an event's donors and ticket holders by ``AgeGroup``. It is never stored. Groups smaller
///   than `analytics.minimumGroup` are combined as `other`, and all counts are rounded down to a multiple of 5.
///
/// This capability has no jobs, and a donation writes nothing for it. The history of money is counted from the ledger
/// when it is read. A reader may store its sums as a checkpoint for later readers (``AccountHistory``), but the result
/// is exact for its snapshot with or without a checkpoint.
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
