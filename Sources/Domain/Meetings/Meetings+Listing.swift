import DomainAccounts
package import DomainCore
import KVStore

/// The criteria for listing meetings. A nil criterion matches every meeting.
package struct MeetingFilter: Hashable, Sendable {
    package var organization: OrganizationID?
    package var event: EventID?
    package var statuses: Set<Meeting.Status>?
    /// Matches a meeting with an occurrence that ends after this time and starts before ``to``. An occurrence that was
    /// cancelled individually does not count.
    package var from: Instant?
    package var to: Instant?
    /// Search terms that must all occur in the name, agenda or minutes, ignoring case and accents.
    package var words: String?
    /// Whether to match only meetings that the user hosts or is invited to.
    package var isOwn = false
    /// Whether a split series is listed only by its ``MeetingSeries/current`` part. A search still lists every match.
    package var joinsParts = false

    package init() {}

    fileprivate func matches(_ view: MeetingView, for user: UserID) -> Bool {
        let meeting = view.meeting
        if let organization, meeting.organization != organization { return false }
        if let event, meeting.event != event { return false }
        if let statuses, !statuses.contains(meeting.status) { return false }
        if isOwn, view.attendee == nil, meeting.host != user { return false }
        return (from == nil && to == nil) || MeetingTimetable(meeting).first(from: from, to: to) != nil
    }
}

extension Meetings {
    /// The number of meetings that are read at a time. Each may have close to 1 MiB.
    private static let batchSize = 25
    /// A page ends after this many index entries, or after this many bytes of meetings and notes.
    private static let scanLimit = 2_000
    private static let scanBytesLimit = 8 << 20

    /// Lists the meetings of a user's organizations and those they are invited to, newest first. With a filter, a page
    /// may be short or empty and still have a next page.
    package func list(_ filter: MeetingFilter, for user: UserID, _ page: PageRequest) async throws -> Page<MeetingView>
    {
        let roles = try await roles(of: user, in: filter.organization)
        let snapshot = try await services.database.snapshot()
        let remembering = snapshot.remembering()
        let address = try await snapshot.confirmedAddress(of: user)
        let prefixes =
            [MeetingKeys.invitations(of: user), address.map(MeetingKeys.invitations(to:))].compactMap(\.self)
            + roles.keys.sorted().map { MeetingKeys.meetings(of: $0) }
        var items: [MeetingView] = []
        var places: [[UInt8]] = []
        var after = page.after
        var bytes = 0
        for _ in 0..<Self.scanLimit / Self.batchSize {
            let part = try await snapshot.entries(under: prefixes, PageRequest(limit: Self.batchSize, after: after))
            var listed: [(id: MeetingID, place: [UInt8])] = []
            for (item, place) in zip(part.items, part.places) {
                let entry = try Stored<MeetingIndexEntry>(item.entry, at: item.key).record
                // A member who is also invited has the meeting in two indexes, at the same place.
                guard entry.meeting != listed.last?.id, entry.mayBelong(to: filter.event) else {
                    continue
                }
                listed.append((entry.meeting, place))
            }
            let views = try await snapshot.views(of: listed.map(\.id), for: user, at: address, roles: roles)
            for (view, place) in zip(views, listed.map(\.place)) {
                guard let view else { continue }
                if view.role == .attendee, try await remembering.isWithheld(view.meeting) { continue }
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
                bytes += view.meeting.textBytes
                if filter.matches(view, for: user), try await snapshot.finds(filter.words, in: view, &bytes),
                    try await representsSeries(view, filter, for: user, in: remembering)
                {
                    items.append(view)
                    places.append(place)
                }
                if bytes > Self.scanBytesLimit { return Page(items: items, places: places, next: place) }
            }
            after = part.next
            if after == nil || items.count == page.limit { break }
        }
        return Page(items: items, places: places, next: after)
    }

    private func representsSeries(
        _ view: MeetingView,
        _ filter: MeetingFilter,
        for user: UserID,
        in snapshot: Snapshot
    ) async throws -> Bool {
        guard filter.joinsParts, filter.words == nil, view.meeting.isSplit else { return true }
        let id = view.meeting.id
        return try await series(of: view, as: .user(user, of: id), in: snapshot).current.meeting.id == id
    }

    private func roles(of user: UserID, in only: OrganizationID?) async throws -> [OrganizationID: MeetingView.Role] {
        var roles = [OrganizationID.personal(user): OrganizationRole.owner]
        if let only {
            roles = [:]
            roles[only] = try await organizations.role(of: user, in: only, services.database.snapshot())
        } else {
            for held in try await services.database.snapshot().effectiveRoles(of: user) {
                roles[held.organization] = held.role
            }
        }
        return roles.mapValues { $0 >= .manager ? .organizer : .staff }
    }
}

extension MeetingIndexEntry {
    /// An invitation's entry may lack the event.
    fileprivate func mayBelong(to wanted: EventID?) -> Bool {
        wanted == nil || event == wanted || event == nil && attendee != nil
    }
}

extension Meeting {
    fileprivate var textBytes: Int { (agenda?.utf8.count ?? 0) + (minutes?.utf8.count ?? 0) + 64 * changes.count }
}

extension Snapshot {
    /// Returns each meeting as the user sees it, or nil if they may not read it.
    fileprivate func views(
        of ids: [MeetingID],
        for user: UserID,
        at address: FoldedAddress?,
        roles: [OrganizationID: MeetingView.Role]
    ) async throws -> [MeetingView?] {
        let meetings: [Stored<Meeting>] = try await records(at: ids.map { MeetingKeys.meeting($0) })
        let indexKeys =
            ids.map { MeetingKeys.invitation(to: $0, of: user) }
            + ids.compactMap { id in address.map { MeetingKeys.guest($0.text, of: id) } }
        var attendeeKeys: [DomainKey] = []
        for (key, found) in zip(indexKeys, try await entries(at: indexKeys)) {
            guard let found else { continue }
            let entry = try Stored<MeetingIndexEntry>(found, at: key.bytes).record
            if let id = entry.attendee { attendeeKeys.append(MeetingKeys.attendee(id, of: entry.meeting)) }
        }
        let attendees: [Stored<MeetingAttendee>] = try await records(at: attendeeKeys)
        return meetings.map { stored -> MeetingView? in
            let meeting = stored.record
            let attendee = attendees.first { $0.record.meeting == meeting.id && !$0.record.isRemoved }?.record
            guard let role = roles[meeting.organization] ?? attendee.map({ _ in .attendee }) else { return nil }
            let now = timestamp.instant
            return MeetingView(meeting: meeting, version: stored.version, role: role, attendee: attendee, now: now)
                .redacted()
        }
    }

    /// Returns whether all words occur in the texts of a meeting and its occurrences that the reader may see.
    ///
    /// - Parameter bytes: Grows by the size of the notes that were read.
    fileprivate func finds(_ words: String?, in view: MeetingView, _ bytes: inout Int) async throws -> Bool {
        guard let typed = words.map(TextSearch.init) else { return true }
        if typed.matchesNothing { return false }
        let meeting = view.meeting
        var missing = typed.words
        func search(_ texts: String?...) {
            let text = texts.compactMap(\.self).joined(separator: "\n").searchWords.joined(separator: " ")
            missing.removeAll { text.contains($0) }
        }
        search(meeting.name, meeting.agenda, meeting.minutes)
        var prefixes = meeting.changes.contains(where: \.hasNotes) ? [MeetingKeys.notes(of: meeting.id)] : []
        if meeting.heldDetails.contains(where: \.hasAgenda) { prefixes.append(MeetingKeys.heldAgendas(of: meeting.id)) }
        for prefix in prefixes {
            var cursor = all(OccurrenceNotes.self, under: prefix)
            while !missing.isEmpty, let page = try await cursor.nextPage() {
                for notes in page.items.map(\.record) {
                    bytes += (notes.agenda?.utf8.count ?? 0) + (notes.minutes?.utf8.count ?? 0)
                    search(notes.agenda, view.showsMinutes ? notes.minutes : nil)
                }
            }
        }
        return missing.isEmpty
    }
}
