package import APISiteServices

extension EventsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        EventRoutes.self, PublishingRoutes.self, ModerationRoutes.self,
    ]
}
