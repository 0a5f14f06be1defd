import APIPageFramework
import APISiteServices
import KVStore

/// An event's waitlist, for its organizers.
struct EventWaitlistPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] { [PageRoute("/organize/{event}/waitlist", for: .users, show: show)] }

    private struct View: Sendable {
        struct Row: Sendable {
            let who: String
            let since: String
            let quantity: Int64
            let type: String
        }

        let entries: [Row]
        let more: String?
        /// The held places, which include those of open offers. An entry leaves the queue with its offer.
        let held: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let page = try await platform.tickets.waitlist.queue(of: event.id, for: call.user(), call.page(limit: 50))
        let names = try await lookup.names(page.items.map { .acting($0.entry.user) })
        let availability = try await platform.tickets.types.availability(of: event.id)
        let types = availability.types.map(\.type)
        let times = EventTimeFormatter(event, platform.services.now)
        let rows = page.items.map(\.entry).map { entry in
            View.Row(
                who: entry.guest?.name ?? names[entry.user] ?? "Someone",
                since: times.text(entry.made),
                quantity: entry.quantity,
                type: types.first { $0.id == entry.type }?.details.name ?? "Ticket"
            )
        }
        let held = availability.capacity.held
        let view = View(entries: rows, more: call.next(page), held: held > 0 ? CountText.of(held, "ticket") : nil)
        return .page("event-waitlist", view, title: "Waitlist: " + event.details.name)
    }
}
