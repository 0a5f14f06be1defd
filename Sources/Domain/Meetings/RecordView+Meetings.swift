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

extension Snapshot {
    /// Returns the attendees whose ``MeetingAttendee/answerTime`` is in a period, or nil until their index is built. It
    /// omits those who were removed, and checks no permission.
    package func attendeeIDs(
        of meeting: MeetingID,
        answeringIn period: ClosedRange<Instant>
    ) async throws -> [AttendeeID]? {
        guard try await isReadable(MeetingAttendee.byTime) else { return nil }
        let earliest = MeetingKeys.answers(to: meeting, at: period.lowerBound)
        let latest = MeetingKeys.answers(to: meeting, at: period.upperBound)
        var ids: [AttendeeID] = []
        try await forEachPage(in: [KeyRange(earliest.bytes, latest.range.upper)]) { entries in
            ids += try entries.map { AttendeeID(try ScannedEntry($0).number(at: 16)) }
        }
        return ids
    }
}
