internal import DomainCore
package import DomainEvents
package import KVStore

extension DonorsCapability: EventBindingProvider {
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        let organization = event.organizationID
        if try await txn.hasRows(under: DonorKeys.gifts(to: event.id, of: organization)) { return "gifts" }
        for try await listed in txn.all(DonorReference.self, under: DonorKeys.imports(of: organization)) {
            let upload = try await txn.record(GiftImport.self, at: DonorKeys.giftImport(GiftImportID(listed.record.id)))
            if upload?.record.event == event.id { return "an import" }
        }
        for try await message in txn.all(OrganizerMessage.self, under: DonorKeys.messages(of: organization))
        where message.record.draft.event == event.id && [.sending, .waiting].contains(message.record.status) {
            return "a message that is being sent"
        }
        return nil
    }
}
