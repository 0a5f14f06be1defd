import APIPageFramework
import APISiteServices

/// Events and their ticket types, loaded once for a page that shows several tickets.
struct EventCatalog: Sendable {
    private(set) var events: [EventID: Event] = [:]
    private(set) var types: [TicketTypeID: TicketType] = [:]

    init(_ ids: some Sequence<EventID>, _ platform: Platform) async throws {
        let ids = Set(ids)
        try await withThrowingTaskGroup(of: (Event, [TicketType]).self) { group in
            for id in ids {
                group.addTask {
                    let types = try await platform.tickets.types.all(of: id)
                    return (try await platform.events.event(id).record, types.map(\.record))
                }
            }
            for try await (event, types) in group {
                events[event.id] = event
                for type in types { self.types[type.id] = type }
            }
        }
    }

    /// Returns a ticket type's name, or a generic label if the type is unknown.
    func name(_ type: TicketTypeID) -> String { types[type]?.details.name ?? tr("Ticket") }
}
