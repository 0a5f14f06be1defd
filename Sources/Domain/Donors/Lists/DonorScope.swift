internal import DomainAccounts
internal import DomainCalendar
internal import DomainCore
internal import DomainEvents
internal import DomainLedger
internal import DomainNotifications
internal import KVStore

/// The events of an organization in one snapshot, from which its lists are read.
///
/// There is no index of donations by organization. The lists merge the ledger histories of the causes, so they include
/// the gifts of every release and cost a donation nothing.
struct DonorScope: Sendable {
    let snapshot: Snapshot
    let organization: OrganizationID
    let zone: NamedTimeZone
    /// The names of the events.
    let causes: [EventID: String]
    /// The prefixes of the causes' ledger histories, and of their offline gifts.
    let histories: [DomainKey]
    let offlineLists: [DomainKey]
    private let tokens: MailTokens

    /// - Parameter event: Limits the scope to one event.
    init(_ organization: OrganizationID, event: EventID?, _ snapshot: Snapshot, _ context: DonorContext) async throws {
        let events: [Event] =
            if let event {
                [try await context.event(event, of: organization, in: snapshot)]
            } else {
                try await snapshot.events(of: organization).map(\.record)
            }
        let homes = try await snapshot.homes(of: events.map(\.id))
        let zone = try await snapshot.identity(of: organization)?.profile.timeZone
        self.snapshot = snapshot
        self.organization = organization
        self.zone = NamedTimeZone(storedOrUTC: zone)
        causes = Dictionary(events.map { ($0.id, $0.details.name) }) { first, _ in first }
        histories = zip(events, homes).flatMap { event, homes in
            homes.all.map { LedgerKeys.entries(of: .cause(event.id), in: $0) }
        }
        offlineLists = events.map { DonorKeys.gifts(to: $0.id, of: organization) }
        tokens = MailTokens(context.notifications, secrets: context.secrets)
    }

    /// Returns a page of the causes' ledger entries of all kinds, newest first.
    func postings(_ page: PageRequest) async throws -> Page<Posting> {
        let found = try await merged(histories, page)
        return Page(items: try found.items.map { try Posting($0) }, places: found.places, next: found.next)
    }

    /// Merges any number of lists, a few hundred to a request.
    func merged(_ lists: [DomainKey], _ page: PageRequest) async throws -> Page<EntryPage.Entry> {
        var found: [(place: [UInt8], entry: EntryPage.Entry)] = []
        // Entries after this cursor may be preceded by some that have not been read.
        var horizon: [UInt8]?
        for start in stride(from: 0, to: lists.count, by: 256) {
            let part = try await snapshot.entries(under: Array(lists[start...].prefix(256)), page)
            found += zip(part.places, part.items).map { ($0, $1) }
            if let next = part.next, horizon.map({ next.lexicographicallyPrecedes($0) }) ?? true { horizon = next }
        }
        found.removeAll { horizon?.lexicographicallyPrecedes($0.place) ?? false }
        found.sort { $0.place.lexicographicallyPrecedes($1.place) }
        let kept = found.prefix(page.limit)
        let next = found.count > kept.count ? kept.last?.place : horizon
        return Page(items: kept.map(\.entry), places: kept.map(\.place), next: next)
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
