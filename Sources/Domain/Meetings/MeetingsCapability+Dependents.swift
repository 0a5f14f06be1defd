import DomainCore
package import DomainEvents
import KVStore

extension MeetingsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        switch change {
        // Even an archived meeting belongs to the present organization.
        case let move as EventMove:
            try await meetings(of: move.event, in: move.txn).isEmpty ? [] : [.blocker("meetings")]
        case let change as EventChange where [.becoming(.cancelled), .copy].contains(change.kind):
            try await [comingMeetings(of: change)]
        default: []
        }
    }

    private static func comingMeetings(of change: EventChange) async throws -> Dependent {
        let keys = try await meetings(of: change.event, in: change.snapshot).map(MeetingKeys.meeting)
        let found: [Stored<Meeting>] = try await change.snapshot.records(at: keys)
        return Dependent(
            kind: "coming-meetings",
            title: "Coming meetings",
            count: found.count { $0.record.isComing(at: change.snapshot.timestamp.instant) },
            consequence: change.kind == .copy
                ? "They stay with this event." : "They stay scheduled until their hosts cancel them.",
            path: "/meetings"
        )
    }

    private static func meetings(of event: Event, in view: some RecordView) async throws -> [MeetingID] {
        let all = view.all(MeetingIndexEntry.self, under: MeetingKeys.meetings(of: event.organizationID))
        return try await all.collect { $0.record.event == event.id }.map(\.record.meeting)
    }
}
