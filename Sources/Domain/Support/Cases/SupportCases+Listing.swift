package import DomainAccounts
package import DomainCore
import KVStore

extension SupportCases {
    /// The cases that one request examines. A page that reaches the limit is short, and has a cursor.
    private static let scanLimit = 5_000

    /// Lists the cases that the caller may read.
    package func list(
        _ filter: SupportCaseFilter,
        for actor: Actor,
        _ page: PageRequest
    ) async throws -> Page<Stored<SupportCase>> {
        let snapshot = try await services.database.snapshot()
        if page.after == nil, let found = try await numbered(filter, for: actor, snapshot) {
            return Page(items: [found], places: [filter.order.cursor(after: found.record)], next: nil)
        }
        let search = TextSearch(filter.words ?? "")
        if search.matchesNothing { return Page(items: [], places: [], next: nil) }
        let candidates = try await SupportCaseCandidates(filter, search, for: actor, snapshot)
        var matcher = SupportCaseMatcher(search)
        var items = [Stored<SupportCase>]()
        var places = [[UInt8]]()
        // `passed` is the last case that counts as examined.
        var after = page.after
        var passed = page.after
        var scanned = 0
        repeat {
            // A full page needs one more case, to tell whether the list goes on.
            let wanted = scanned == 0 ? page.limit + 1 : items.count == page.limit ? 10 : 4 * scanned
            let size = min(wanted, PageRequest.limits.upperBound)
            let part = try await candidates.page(PageRequest(limit: size, after: after), snapshot)
            for (found, place) in zip(part.items, part.places) where place != passed {
                var isMatch = filter.matchesFields(of: found.record)
                // A former organizer's list still has the cases that they raised.
                if isMatch, found.record.organization != nil, !filter.coversAllRequesters(for: actor) {
                    isMatch = try await snapshot.isRequester(actor.user, of: found.record)
                }
                let before = matcher
                if isMatch, !search.isEmpty {
                    guard let role = try await roleIfAny(of: actor, in: found.record, snapshot) else { continue }
                    isMatch = try await matcher.matches(
                        SupportCaseReader(stored: found, role: role, snapshot: snapshot)
                    )
                }
                // An agent's own case may be a candidate because of an internal message. It must leave no trace.
                if !isMatch, case .words = candidates, try await snapshot.isParty(actor.user, to: found.record) {
                    matcher = before
                    continue
                }
                if items.count == page.limit || before.isExhausted {
                    return Page(items: items, places: places, next: passed)
                }
                passed = place
                guard isMatch else { continue }
                items.append(found)
                places.append(place)
            }
            after = part.next
            scanned += size
        } while after != nil && scanned < Self.scanLimit
        if case .words = candidates, after != nil, passed != page.after { after = passed }
        return Page(items: items, places: places, next: after)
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
        if filter.coversAllRequesters(for: actor) { return found }
        return try await snapshot.isRequester(actor.user, of: found.record) ? found : nil
    }
}
