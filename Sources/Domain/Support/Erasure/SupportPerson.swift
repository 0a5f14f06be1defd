import DomainAccounts
import DomainCore
import KVStore

/// A user together with their confirmed addresses, for export and erasure.
struct SupportPerson {
    let user: UserID
    let addresses: [String]

    /// One case's position in any list of cases, which is its number.
    private static let caseCursorBytes = 8

    init(_ user: UserID, _ snapshot: Snapshot) async throws {
        self.user = user
        let erasure = try await snapshot.record(Erasure.self, at: Erasure.key(of: user))?.record
        let confirmed = try await snapshot.confirmedAddresses(of: user).map(\.text) + (erasure?.addresses ?? [])
        // The cases of a guest user's address may be those of an account.
        addresses = user.isGuest ? [] : confirmed
    }

    var heldMailLists: [DomainKey] { addresses.map { SupportKeys.heldMails(from: .mail($0)) } }

    func matches(_ party: SupportParty) -> Bool { party == .user(user) || addresses.contains { party == .mail($0) } }

    /// Returns whether the person's erasure includes all messages of a case. The person must be its requester, and no
    /// other organizer may have written in it.
    func owns(_ found: SupportCase, _ snapshot: Snapshot) async throws -> Bool {
        guard matches(found.requester) else { return false }
        guard found.organization != nil, let last = try await snapshot.supportCase(following: found.id) else {
            return true
        }
        let thread = try await snapshot.record(SupportThread.self, at: SupportKeys.thread(of: last.id))?.record
        return thread?.subscribers.allSatisfy { $0 == user } ?? true
    }

    /// Returns whether the person wrote a message as a requester. A logged call does not count. An agent may have
    /// logged a call for the wrong person.
    func wrote(_ message: SupportMessage) -> Bool {
        message.kind == .request && matches(message.author) && message.envelope?.loggedBy == nil
    }

    /// Returns a page of the cases of which they are the requester or a correspondent, newest first.
    func cases(_ request: PageRequest, _ snapshot: Snapshot) async throws -> Page<SupportCase> {
        let ofAddresses = addresses.flatMap { [SupportKeys.cases(from: $0), SupportKeys.cases(copiedTo: $0)] }
        let lists = [SupportKeys.cases(raisedBy: user)] + ofAddresses
        let page = try await snapshot.page(SupportCase.byNumber, under: lists, request)
        var items = [SupportCase]()
        var places = [[UInt8]]()
        for (found, place) in zip(page.items.map(\.record), page.places) where place != places.last {
            items.append(found)
            places.append(place)
        }
        return Page(items: items, places: places, next: page.next)
    }

    /// Visits one page of the messages in those cases that the user's list of messages may lack, because the case was
    /// not always theirs.
    ///
    /// - Parameter cursor: The position before a case, followed by a position among its messages.
    /// - Returns: The next cursor.
    func visitUnlistedMessages(
        after cursor: [UInt8]?,
        _ snapshot: Snapshot,
        _ visit: (SupportMessage, SupportCase) async throws -> Void
    ) async throws -> [UInt8]? {
        let before = Array((cursor ?? Array(repeating: 0, count: Self.caseCursorBytes)).prefix(Self.caseCursorBytes))
        let page = try await cases(PageRequest(limit: 100, after: before), snapshot)
        guard let index = page.items.firstIndex(where: { $0.requester != .user(user) || $0.requesterRevision > 0 })
        else { return page.next }
        let found = page.items[index]
        let place = page.places[index]
        // Another case may have become the first since the last page, so the inner position names its case.
        let inner = cursor?.dropFirst(Self.caseCursorBytes) ?? []
        let after = inner.starts(with: place) ? Array(inner.dropFirst(place.count)) : nil
        let messages = try await snapshot.ownMessages(of: found, after: after)
        for message in messages.items { try await visit(message, found) }
        return messages.next.map { before + place + $0 } ?? place
    }
}

extension Snapshot {
    fileprivate func ownMessages(of found: SupportCase, after: [UInt8]?) async throws -> Page<SupportMessage> {
        var alone = found
        alone.sources = []
        return try await allMessages(of: alone, PageRequest(limit: SupportIndexer.pageSize, after: after))
    }
}
