package import APIRequestHandling
package import APISiteServices
package import DomainMeetings

extension MeetingsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        MeetingRoutes.self, AttendeeRoutes.self, CalendarRoutes.self,
    ]
}

extension MeetingsCapability: StoredResponseProvider {
    /// What a caller must still be able to read to get the stored response of an idempotent request again. It is enough
    /// that one rule admits the caller.
    package static let storedResponseRules = [
        // Other staff can read a meeting too, but without its minutes and files. Only organizers list its attendees.
        StoredResponseRule(MeetingSchemas.meeting.schema) { meeting in
            let isRestricted = meeting.text(of: "minutes") != nil || meeting.value(of: "attachmentIds") != .array([])
            if isRestricted { return .path("/v1/meetings/{id}/attendees") }
            // An admin can cancel any meeting.
            let isCancelled = meeting.text(of: "status") == "cancelled"
            return isCancelled ? .pathOrAdmin("/v1/meetings/{id}") : .path("/v1/meetings/{id}")
        },
        // An attendee can read the minutes and files in any role.
        StoredResponseRule(MeetingSchemas.meeting.schema) { _ in .path("/v1/meetings/{id}/rsvp") },
    ]
}

extension Platform {
    package var meetings: Meetings { registry[Meetings.self] }
}
