import DomainCore
package import DomainEvents
package import KVStore

extension MeetingsCapability: EventBindingProvider {
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        let meetings = txn.all(MeetingIndexEntry.self, under: MeetingKeys.meetings(of: event.organizationID))
        return try await meetings.collect(limit: 1) { $0.record.event == event.id }.items.isEmpty ? nil : "meetings"
    }
}
