import DomainCore
package import DomainEvents
package import KVStore

/// An event that has a meeting, even an archived one, cannot be given to another organization.
extension MeetingsCapability: EventBindingProvider {
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        let meetings = txn.all(MeetingIndexEntry.self, under: MeetingKeys.meetings(of: event.organizationID))
        return try await meetings.first { $0.record.event == event.id } == nil ? nil : "meetings"
    }
}
