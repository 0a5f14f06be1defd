import DomainCore
package import DomainEvents
package import KVStore

extension RecurringGiftsCapability: EventBindingProvider {
    /// Prevents moving an event with recurring gifts to another organization.
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        try await txn.hasRows(under: RecurringGiftKeys.gifts(to: event.id)) ? "recurring gifts" : nil
    }
}
