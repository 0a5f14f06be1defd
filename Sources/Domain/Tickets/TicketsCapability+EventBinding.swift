import DomainCore
package import DomainEvents
package import KVStore

extension TicketsCapability: EventBindingProvider {
    /// Returns what prevents the event from being given to another organization, or nil if nothing does. Any
    /// reservation counts, even one that has expired.
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        if try await txn.hasRows(under: TicketKeys.reservations(of: event.id)) { return "ticket orders" }
        return try await txn.hasRows(under: TicketKeys.queue(of: event.id)) ? "a waitlist" : nil
    }
}
