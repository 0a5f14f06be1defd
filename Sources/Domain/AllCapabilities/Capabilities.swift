@_exported public import DomainAPIKeys
@_exported public import DomainAccounts
@_exported public import DomainAnalytics
@_exported public import DomainAttachments
@_exported public import DomainBackup
@_exported public import DomainCalendar
@_exported public import DomainCharities
@_exported public import DomainCommitments
@_exported public import DomainConfiguration
@_exported public import DomainCore
@_exported public import DomainDispatch
@_exported public import DomainDocuments
@_exported public import DomainDonations
@_exported public import DomainDonors
@_exported public import DomainEvents
@_exported public import DomainGuests
@_exported public import DomainImports
@_exported public import DomainLedger
@_exported public import DomainMeetings
@_exported public import DomainNotifications
@_exported public import DomainPayments
@_exported public import DomainPersonalData
@_exported public import DomainPositions
@_exported public import DomainQueries
@_exported public import DomainRecurringGifts
@_exported public import DomainReports
@_exported public import DomainSupport
@_exported public import DomainTickets

/// The one list of capabilities. The server, the simulator, verification, routes and pages all derive from it.
package enum Capabilities {
    package static let all: [any Capability.Type] = complete.map { $0 }

    /// The same list, typed with the mandatory extension points. Each capability comes after those that it depends on.
    package static let complete: [any (PersonalDataProvider & CarryOverProvider & RightsProvider).Type] = [
        ConfigurationCapability.self,
        AccountsCapability.self,
        APIKeysCapability.self,
        NotificationsCapability.self,
        LedgerCapability.self,
        EventsCapability.self,
        PaymentsCapability.self,
        DonationsCapability.self,
        RecurringGiftsCapability.self,
        TicketsCapability.self,
        DonorsCapability.self,
        GuestsCapability.self,
        ImportsCapability.self,
        CharitiesCapability.self,
        CommitmentsCapability.self,
        AttachmentsCapability.self,
        MeetingsCapability.self,
        SupportCapability.self,
        PositionsCapability.self,
        DispatchCapability.self,
        AnalyticsCapability.self,
        QueriesCapability.self,
        ReportsCapability.self,
    ]
}

/// The configuration stores nothing that acts for a user, and cannot import the accounts.
extension ConfigurationCapability: RightsProvider {
    package static let grants: [Grant] = []
    package static let unconditionalJobs: [JobKind] = []
}

/// The ledger stores nothing that acts for a user, and cannot import the accounts.
extension LedgerCapability: RightsProvider {
    package static let grants: [Grant] = []
    package static let unconditionalJobs: [JobKind] = []
}
