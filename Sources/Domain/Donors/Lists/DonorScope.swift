import DomainAccounts
import DomainCalendar
import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// The events of an organization in one snapshot, from which its lists are read.
///
/// No index lists all of an organization's donations. The lists merge the ledger histories of the causes, so they
/// include the gifts that any release has stored, and add no write to a donation.
struct DonorScope: Sendable {
    let snapshot: Snapshot
    let organization: OrganizationID
    let zone: NamedTimeZone
    let histories: CauseHistories
    private let tokens: MailTokens

    /// - Parameter event: Limits the scope to one event.
    init(_ organization: OrganizationID, event: EventID?, _ snapshot: Snapshot, _ context: DonorContext) async throws {
        let events: [Event] =
            if let event {
                [try await context.event(event, of: organization, in: snapshot)]
            } else {
                try await snapshot.events(of: organization).map(\.record)
            }
        histories = try await CauseHistories(of: events.map(\.id), in: snapshot)
        let zone = try await snapshot.identity(of: organization)?.profile.timeZone
        self.snapshot = snapshot
        self.organization = organization
        self.zone = NamedTimeZone(storedOrUTC: zone)
        tokens = MailTokens(context.notifications, secrets: context.secrets)
    }

    /// Returns the addresses that have unsubscribed from the organization's messages.
    func unsubscribed(among addresses: [String]) async throws -> Set<String> {
        try await snapshot.unsubscribed(among: addresses, from: organization, .events, tokens)
    }

    func unsubscribed(among donors: [ListedDonor]) async throws -> Set<String> {
        try await unsubscribed(among: donors.filter(\.allowsContact).compactMap(\.email))
    }
}

extension ListedDonor {
    mutating func withdrawConsent(ifAmong unsubscribed: Set<String>) {
        if email.map(unsubscribed.contains) == true { allowsContact = false }
    }
}
