package import APIPlatform
package import DomainMeetings

extension MeetingsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        MeetingRoutes.self, AttendeeRoutes.self, CalendarRoutes.self,
    ]
}

extension Platform {
    package var meetings: Meetings { registry[Meetings.self] }
}
