package import DomainCore
package import KVStore

/// Readers of meetings for other capabilities. They check no permission.
extension RecordView {
    package func storedMeeting(_ id: MeetingID) async throws(TransactionError) -> Stored<Meeting>? {
        try await record(at: MeetingKeys.meeting(id))
    }

    /// Returns the ids and events of all meetings of an organization, newest first.
    package func meetings(of organization: OrganizationID) async throws(TransactionError) -> [MeetingIndexEntry] {
        try await allRecords(under: MeetingKeys.meetings(of: organization)).map(\.record)
    }
}
