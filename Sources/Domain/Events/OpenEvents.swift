import DomainAccounts
package import DomainCore
package import KVStore

/// An index of the events that are open and not hidden. Each list exists for the whole site and for every organization,
/// so that a site that shows only approved organizers does not read the events of others.
enum OpenEvents {
    /// The events without a start, newest first, in one currency or in all.
    case causes(Currency?)
    /// The events with a start, in its order.
    case byStart
    /// The same events, in the order in which they are over.
    case byEnd

    /// - Parameter organization: Nil for the whole site.
    func prefix(of organization: OrganizationID?) -> DomainKey {
        let lists = DomainKey(.openEvents, in: EventKeys.listBucket).appending(organization?.rawValue ?? 0)
        return switch self {
        case .causes(let currency): lists.appending(byte: 1).appending(currency?.code ?? "")
        case .byStart: lists.appending(byte: 2)
        case .byEnd: lists.appending(byte: 3)
        }
    }

    static func keys(of event: Event) -> [DomainKey] {
        guard event.acceptsDonations else { return [] }
        return [nil, event.organizationID].flatMap { scope -> [DomainKey] in
            guard let starts = event.details.starts, let overAt = event.details.overAt else {
                return [nil, event.currency].map { causes($0).prefix(of: scope).appendingNewestFirst(event.id) }
            }
            return [
                byStart.prefix(of: scope).appending(starts.milliseconds).appending(event.id),
                byEnd.prefix(of: scope).appending(overAt.milliseconds).appending(event.id),
            ]
        }
    }
}

/// The lists of the start page.
extension Events {
    /// With more approved organizations than this, the site's list is filtered instead of merging theirs.
    private static let maxMergedLists = 100

    /// Returns the newest open events that have no start and are not over.
    package func openCauses(
        in currency: Currency? = nil,
        limit: Int,
        _ filter: Filter
    ) async throws(TransactionError) -> [Event] {
        let now = services.now
        return try await read(.causes(currency), limit: limit, filter) { event in
            event.details.starts == nil && !event.details.isOver(at: now)
                && event.currency == currency ?? event.currency
        }
    }

    /// Returns the cause that an organization's Give button leads to: the chosen one while it is open, and otherwise the
    /// oldest open cause that is listed.
    package func mainCause(of organization: OrganizationID, chosen: EventID?) async throws -> EventID? {
        let snapshot = try await services.database.snapshot()
        if let chosen, let event = try await snapshot.event(chosen), event.organizationID == organization,
            event.acceptsDonations
        {
            return chosen
        }
        let now = services.now
        let prefix = OpenEvents.causes(nil).prefix(of: organization)
        let newestFirst = ListCursor { page throws(TransactionError) in
            try await select(page, Filter(), snapshot, where: { !$0.details.isOver(at: now) }) {
                part throws(TransactionError) in
                try await snapshot.events(listedIn: snapshot.entries(under: [prefix], part))
            }
        }
        return try await newestFirst.collect().last?.record.id
    }

    /// Returns the first open events that start at or after an instant, in the order of their starts.
    package func starting(from start: Instant, limit: Int, _ filter: Filter) async throws(TransactionError) -> [Event] {
        try await read(.byStart, from: start, limit: limit, filter) { event in
            event.details.starts.map { $0 >= start } ?? false
        }
    }

    /// Returns open events that are running or will be next, in the order of their starts. Running events take at most
    /// a third of the list while others wait, and those that end first are preferred.
    package func agenda(limit: Int, _ filter: Filter) async throws(TransactionError) -> [Event] {
        let now = services.now
        let coming = try await starting(from: now.advanced(by: .milliseconds(1)), limit: limit, filter)
        let unfinished = try await read(.byEnd, from: now, limit: 2 * limit, filter) { event in
            event.details.starts != nil && !event.details.isOver(at: now)
        }
        let running = unfinished.filter { $0.details.isRunning(at: now) }.prefix(max(limit / 3, limit - coming.count))
        return Array((running.sorted(by: Self.startsEarlier) + coming).prefix(limit))
    }

    private static func startsEarlier(_ one: Event, _ other: Event) -> Bool {
        (one.details.starts ?? .latest, one.id) < (other.details.starts ?? .latest, other.id)
    }

    private func read(
        _ list: OpenEvents,
        from time: Instant? = nil,
        limit: Int,
        _ filter: Filter,
        where isIncluded: @escaping (Event) -> Bool
    ) async throws(TransactionError) -> [Event] {
        let snapshot = try await services.database.snapshot()
        var filter = filter
        filter.status = .open
        var prefixes = [list.prefix(of: nil)]
        if let organizations = filter.organizations {
            prefixes = organizations.sorted().map { list.prefix(of: $0) }
        } else if filter.listings == [.listed] {
            let approved: Page<Stored<OrganizerApproval>> = try await snapshot.records(
                under: OrganizerApproval.all,
                PageRequest(limit: Self.maxMergedLists)
            )
            if approved.next == nil { prefixes = approved.items.map { list.prefix(of: $0.record.organization) } }
        }
        guard let first = prefixes.first else { return [] }
        let start = time.map { first.place(of: first.appending($0.milliseconds).bytes) }
        let listed = ListCursor(pageSize: limit, after: start) { page throws(TransactionError) in
            try await select(page, filter, snapshot, where: isIncluded) { part throws(TransactionError) in
                try await snapshot.events(listedIn: snapshot.entries(under: prefixes, part))
            }
        }
        return try await listed.page(PageRequest(limit: limit)).items.map(\.record)
    }
}
