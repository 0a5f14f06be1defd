package import DomainAccounts
package import DomainCore
internal import KVStore

/// Selects cases. A nil field selects all.
package struct SupportCaseFilter: Sendable {
    package var statuses: [SupportCase.Status]?
    package var category: String?
    package var priority: SupportCase.Priority?
    package var team: String?
    /// `.some(nil)` selects unassigned cases.
    package var assignee: UserID??
    package var isEscalated: Bool?
    package var organization: OrganizationID?
    /// A case's number, or words that must all occur in its subject, category, requester's name or messages.
    package var words: String?
    /// Whether an agent gets only the cases of which they are a requester, as any other user does.
    package var isOwnOnly = false

    package init() {}

    fileprivate func matchesFields(of found: SupportCase) -> Bool {
        (statuses?.contains(found.status) ?? true) && (priority ?? found.priority) == found.priority
            && (category.map { $0.searchable == found.category?.searchable } ?? true)
            && (team.map { $0.searchable == found.team.searchable } ?? true)
            && (assignee ?? found.assignee) == found.assignee && (isEscalated ?? found.isEscalated) == found.isEscalated
            && (organization == nil || organization == found.organization)
    }
}

extension SupportCases {
    /// The cases that one request examines. A page that reaches the limit is short, and has a cursor.
    private static let scanLimit = 5_000
    /// The cases whose messages one request searches.
    private static let searchLimit = 200
    private static let maxWords = 16

    /// Lists the cases that the caller may read, newest first.
    package func list(
        _ filter: SupportCaseFilter,
        for actor: Actor,
        _ page: PageRequest
    ) async throws -> Page<Stored<SupportCase>> {
        let snapshot = try await services.database.snapshot()
        if page.after == nil, let found = try await numbered(filter, for: actor, snapshot) {
            let place = SupportKeys.numbers.place(
                of: SupportKeys.numbers.appendingNewestFirst(found.record.number).bytes
            )
            return Page(items: [found], places: [place], next: nil)
        }
        let search = TextSearch(filter.words ?? "")
        if search.matchesNothing { return Page(items: [], places: [], next: nil) }
        let words = Array(search.words.prefix(Self.maxWords))
        let lists = try await lists(filter, for: actor)
        var (items, places) = ([Stored<SupportCase>](), [[UInt8]]())
        var (after, scanned, searched) = (page.after, 0, 0)
        repeat {
            let size = scanned == 0 ? max(page.limit, PageRequest.usualLimit) : PageRequest.limits.upperBound
            let part = try await snapshot.entries(under: lists, PageRequest(limit: size, after: after))
            let ids = try part.items.map { try Stored<SupportCaseEntry>($0.entry, at: $0.key).record.id }
            let cases: [Stored<SupportCase>] = try await snapshot.records(at: ids.map(SupportKeys.supportCase))
            // A case may be in the lists of both its requester and its organization.
            for (found, place) in zip(cases, part.places) where place != after {
                if items.count == page.limit || searched == Self.searchLimit {
                    return Page(items: items, places: places, next: after)
                }
                after = place
                guard filter.matchesFields(of: found.record) else { continue }
                if !words.isEmpty {
                    searched += 1
                    guard try await contains(words, found, for: actor, snapshot) else { continue }
                }
                items.append(found)
                places.append(place)
            }
            after = part.next
            scanned += size
        } while after != nil && items.count < page.limit && scanned < Self.scanLimit
        return Page(items: items, places: places, next: after)
    }

    private func lists(_ filter: SupportCaseFilter, for actor: Actor) async throws -> [DomainKey] {
        if actor.roles.handlesCases, !filter.isOwnOnly {
            if let organization = filter.organization { return [SupportKeys.cases(of: organization)] }
            return [filter.statuses?.allSatisfy(\.isActive) == true ? SupportKeys.queue : SupportKeys.numbers]
        }
        return [SupportKeys.cases(raisedBy: actor.user)]
            + (try await organizations(organizedBy: actor.user)).map(SupportKeys.cases(of:))
    }

    /// Returns the organizations for which a user can raise cases, other than their personal one.
    package func organizations(organizedBy user: UserID) async throws -> [OrganizationID] {
        let page = try await organizations.memberships(of: user, PageRequest(limit: PageRequest.limits.upperBound))
        return page.items.filter { $0.record.role >= .manager }.map(\.record.organization)
    }

    /// Returns the case whose number the filter's words are, if the caller may read it.
    private func numbered(
        _ filter: SupportCaseFilter,
        for actor: Actor,
        _ snapshot: Snapshot
    ) async throws -> Stored<SupportCase>? {
        guard let number = filter.words.flatMap({ UInt64($0.withoutOuterWhitespace.drop { $0 == "#" }) }),
            let found = try await snapshot.supportCase(number: number), filter.matchesFields(of: found.record)
        else { return nil }
        if actor.roles.handlesCases, !filter.isOwnOnly { return found }
        return try await isRequester(actor.user, of: found.record, snapshot) ? found : nil
    }

    private func contains(
        _ words: [String],
        _ stored: Stored<SupportCase>,
        for actor: Actor,
        _ snapshot: Snapshot
    ) async throws -> Bool {
        let found = stored.record
        var missing = words
        func search(_ texts: String?...) {
            let text = texts.compactMap { $0 }.joined(separator: "\n").searchWords.joined(separator: " ")
            missing.removeAll { text.containsBytes(of: $0) }
        }
        search(found.subject, found.category, found.requesterName, found.requester.address)
        if !missing.isEmpty, let id = found.requester.user,
            let user = try await snapshot.record(User.self, at: .user(id))
        {
            search(user.record.profile.name, user.record.username.description)
        }
        if missing.isEmpty { return true }
        let isRequester = try await isRequester(actor.user, of: found, snapshot)
        let role: SupportRole = actor.roles.handlesCases && !isRequester ? .agent : .requester
        let reader = SupportCaseReader(stored: stored, role: role, snapshot: snapshot)
        for message in try await reader.messages(PageRequest()).items where !missing.isEmpty { search(message.text) }
        return missing.isEmpty
    }
}

extension String {
    /// Compares bytes, which is much faster than comparing characters and equivalent for folded text.
    fileprivate func containsBytes(of word: String) -> Bool {
        let (text, word) = (Array(utf8), Array(word.utf8))
        guard let first = word.first, text.count >= word.count else { return false }
        return (0...text.count - word.count).contains { text[$0] == first && text[$0...].starts(with: word) }
    }
}
