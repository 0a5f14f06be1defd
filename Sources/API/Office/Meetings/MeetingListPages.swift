import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// Lists and searches the meetings that a user can read.
struct MeetingListPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] { [PageRoute("/meetings", for: .users, show: show)] }

    private enum Shelf: String, CaseIterable {
        case coming, past, archive, all

        var statuses: Set<Meeting.Status>? {
            switch self {
            case .coming: [.scheduled]
            case .past: [.ended, .cancelled]
            case .archive: [.archived]
            case .all: nil
            }
        }
    }

    private struct Row: Sendable {
        let address: String
        let name: String
        let when: String
        let repeats: String?
        let label: MeetingLabel?
    }

    private struct View: Sendable {
        let filters: [MenuLink]
        let organization: String?
        let words: String
        let rows: [Row]
        let nothing: String?
        let more: String?
    }

    private static func entry(_ visit: MeetingVisit) -> (start: Instant, row: Row) {
        let meeting = visit.meeting
        let next = visit.next
        let row = Row(
            address: visit.base,
            name: meeting.name,
            when: "\(next.when), \(visit.zone)",
            repeats: visit.rhythm,
            label: MeetingLabel(meeting) ?? next.answer
        )
        return (next.occurrence.startsAt, row)
    }

    /// A search can match any parts of a split series. The page lists the series once.
    private func currentParts(of page: Page<MeetingView>, for user: UserID) async throws -> Page<MeetingView> {
        var items: [MeetingView] = []
        var places: [[UInt8]] = []
        for (match, place) in zip(page.items, page.places) {
            let isSplit = match.meeting.previous != nil || match.meeting.next != nil
            let view = isSplit ? try await meetings.series(as: .user(user, of: match.meeting.id)).current : match
            if items.contains(where: { $0.meeting.id == view.meeting.id }) { continue }
            items.append(view)
            places.append(place)
        }
        return Page(items: items, places: places, next: page.next)
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let words = String((call.query["q"] ?? "").trimmed.prefix(200))
        let shelf = call.query["show"].flatMap(Shelf.init) ?? (words.isEmpty ? .coming : .all)
        var filter = MeetingFilter()
        filter.joinsParts = true
        filter.statuses = shelf.statuses
        filter.organization = call.query["organization"].flatMap { OrganizationID($0) }
        if let id = filter.organization { try await PageScope.enter(id, call, platform) }
        filter.words = words.isEmpty ? nil : words
        func list(_ page: PageRequest) async throws -> Page<(start: Instant, row: Row)> {
            var found = try await meetings.list(filter, for: call.user(), page)
            if filter.words != nil { found = try await currentParts(of: found, for: call.user()) }
            return found.map { Self.entry(MeetingVisit($0)) }
        }
        let page =
            if shelf == .coming {
                try await call.page(limit: 100, of: list) { all in all.sorted { $0.start < $1.start } }
            } else {
                try await list(call.page(limit: 100))
            }
        let rows = page.items.map(\.row)
        let kept =
            (filter.organization.map { "&organization=\($0)" } ?? "")
            + (words.isEmpty ? "" : "&q=" + URLText.encoded(words))
        let nothing =
            page.next != nil
            ? "None in this part of the list." : words.isEmpty ? "No meetings here." : "No meeting matches."
        let view = View(
            filters: Shelf.allCases.map {
                let text = CountText.capital($0.rawValue)
                return MenuLink(
                    address: "/meetings?show=\($0.rawValue)\(kept)",
                    text: text,
                    isCurrent: $0 == shelf
                )
            },
            organization: filter.organization?.description,
            words: words,
            rows: rows,
            nothing: rows.isEmpty ? nothing : nil,
            more: call.next(page).map { "\($0)&show=\(shelf.rawValue)\(kept)" }
        )
        return .page("meetings", view, title: "Your meetings")
    }
}
