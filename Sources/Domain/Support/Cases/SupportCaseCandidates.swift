import DomainAccounts
import DomainCore
import KVStore

/// The narrowest list that has all cases of a filter, in the filter's order. All lists of one order share their cursors.
enum SupportCaseCandidates {
    /// Prefixes in any indexes of cases, which all have the same values.
    case lists([DomainKey])
    case words(WordSearch)
    case sorted([(cursor: [UInt8], found: Stored<SupportCase>)])

    init(_ filter: SupportCaseFilter, _ search: TextSearch, for actor: Actor, _ snapshot: Snapshot) async throws {
        let lists = try await Self.lists(filter, for: actor, snapshot)
        // Requesters never use the word index: its cursors would reveal internal messages and others' cases.
        let isGlobal = filter.coversAllRequesters(for: actor) && filter.organization == nil
        switch filter.order {
        case .newest:
            if isGlobal, !search.isEmpty,
                let words = try await WordSearch(search, scopes: [SupportKeys.words], in: snapshot)
            {
                self = .words(words)
            } else {
                self = .lists(lists)
            }
        case .deadline:
            if isGlobal {
                self = .lists([filter.assignee.map(SupportKeys.deadlines(assignedTo:)) ?? SupportKeys.deadlines])
            } else {
                self = try await Self.lists(lists).sortedByDeadline(filter, snapshot)
            }
        }
    }

    private static func lists(
        _ filter: SupportCaseFilter,
        for actor: Actor,
        _ snapshot: Snapshot
    ) async throws -> [DomainKey] {
        guard filter.coversAllRequesters(for: actor) else {
            var own = [SupportKeys.cases(raisedBy: actor.user)]
            if let address = try await snapshot.user(actor.user)?.requesterAddress {
                own.append(SupportKeys.cases(from: address))
            }
            return own
                + (try await snapshot.managedOrganizations(of: actor.user)).map(SupportKeys.cases(of:))
        }
        if let organization = filter.organization { return [SupportKeys.cases(of: organization)] }
        let isActive = filter.order == .deadline || filter.statuses?.allSatisfy(\.isActive) == true
        return [isActive ? SupportKeys.queue : SupportKeys.numbers]
    }

    private func sortedByDeadline(_ filter: SupportCaseFilter, _ snapshot: Snapshot) async throws -> Self {
        var all: [(cursor: [UInt8], found: Stored<SupportCase>)] = []
        for try await found in ListCursor({ try await page($0, snapshot) }) where filter.matchesFields(of: found.record)
        {
            all.append((filter.order.cursor(after: found.record), found))
        }
        return .sorted(all.sorted { $0.cursor.lexicographicallyPrecedes($1.cursor) })
    }

    /// A case that is in the lists of both its requester and its organization appears twice, with the same cursor.
    func page(_ request: PageRequest, _ snapshot: Snapshot) async throws -> Page<Stored<SupportCase>> {
        switch self {
        case .lists(let lists): return try await snapshot.page(SupportCase.byNumber, under: lists, request)
        case .words(let words):
            let page = try await words.candidates(request)
            let entries: [Stored<SupportCaseEntry>] = try await snapshot.records(
                at: page.items.map { SupportKeys.numbers.appending($0) }
            )
            let keys = entries.map { SupportKeys.supportCase($0.record.id) }
            return Page(items: try await snapshot.records(at: keys), places: page.places, next: page.next)
        case .sorted(let all):
            let rest = all.drop { request.after?.lexicographicallyPrecedes($0.cursor) == false }
            let page = rest.prefix(request.limit)
            let next = rest.count > page.count ? page.last?.cursor : nil
            return Page(items: page.map(\.found), places: page.map(\.cursor), next: next)
        }
    }
}
