internal import APIKit
internal import Domain

extension EventsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        EventRoutes.self, PublishingRoutes.self, ModerationRoutes.self,
    ]
}
