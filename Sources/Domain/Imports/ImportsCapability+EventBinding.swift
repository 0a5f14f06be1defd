import DomainCore
import DomainDonors
package import DomainEvents
package import KVStore

/// Keeps an event from moving to another organization while it is the cause to which an import was uploaded, even an
/// undone one, or has a message that is waiting or being sent.
extension ImportsCapability: EventBindingProvider {
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        let organization = event.organizationID
        for try await listed in txn.all(DonorReference.self, under: ImportKeys.imports(of: organization)) {
            let upload = try await txn.record(
                GiftImport.self,
                at: ImportKeys.giftImport(GiftImportID(listed.record.id))
            )
            if upload?.record.event == event.id { return "an import" }
        }
        return try await DonorsCapability.messageBinding(of: event, in: txn)
    }
}
