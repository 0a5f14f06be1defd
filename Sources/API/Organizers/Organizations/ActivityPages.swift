import APIPageFramework
import APISiteServices
import KVStore

/// An organization's activity log.
struct ActivityPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] { [PageRoute("/organizations/{organization}/activity", for: .users, show: show)] }

    private struct Row: Sendable {
        let who: String
        /// The name of the API key through which the user acted, if any.
        let key: String?
        let phrase: String
        /// The name of the event or member that the entry concerns.
        let subject: String?
        let figure: String?
        let when: String
    }

    private struct View: Sendable {
        let rows: [Row]
        let zone: String
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let page = try await platform.teams.activity(of: visit.id, call.page(limit: 50), visit.actor)
        let entries = page.items.map(\.record)
        let actors = try await lookup.names(entries.map(\.namedActor))
        let members = try await platform.teams.members(of: visit.id, visit.actor)
        let events = try await platform.events.events(entries.compactMap(\.event))
        let zone = visit.identity?.profile.timeZone
        let clock = EventTimeFormatter(zone: zone, now: platform.services.now)
        let rows = entries.map { entry in
            var subject = entry.event.flatMap { events[$0]?.record.details.name }
            if entry.action.concernsMember, let user = entry.subject.map({ UserID($0) }), user != entry.actor {
                // A user is named only after acting or accepting the membership. See `Teams.Member.name`.
                subject =
                    actors[user] ?? members.first { $0.membership.user == user }?.name ?? "an invited or former member"
            }
            let figures = [entry.count.map { "\($0)" }, entry.amount.map { MoneyText.exact($0) }].compactMap(\.self)
            return Row(
                who: actors[entry.actor] ?? "A former member",
                key: entry.keyName,
                phrase: entry.action.phrase,
                subject: subject,
                figure: figures.isEmpty ? nil : figures.joined(separator: " · "),
                when: clock.text(entry.at)
            )
        }
        let view = View(
            rows: rows,
            zone: NamedTimeZone(storedOrUTC: zone).label,
            more: call.next(page)
        )
        return .page("organization-activity", view, title: "Activity: " + visit.name)
    }
}
