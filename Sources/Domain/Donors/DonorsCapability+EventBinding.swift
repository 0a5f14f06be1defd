import DomainCore
package import DomainEvents
package import KVStore

/// Offline gifts and unfinished messages keep an event from moving to another organization.
extension DonorsCapability: EventBindingProvider {
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        try await txn.hasRows(under: DonorKeys.gifts(to: event.id, of: event.organizationID)) ? "gifts" : nil
    }

    /// `ImportsCapability` calls this after its own check, so that an import is reported before a message.
    package static func messageBinding(of event: Event, in txn: Transaction) async throws -> String? {
        let organization = event.organizationID
        for try await message in txn.all(OrganizerMessage.self, under: DonorKeys.messages(of: organization))
        where message.record.draft.event == event.id && [.sending, .waiting].contains(message.record.status) {
            return "a message that is being sent"
        }
        return nil
    }
}
