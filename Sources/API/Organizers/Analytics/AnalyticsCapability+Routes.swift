package import APISiteServices
package import DomainAnalytics

extension AnalyticsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [AnalyticsRoutes.self]
}

extension Platform {
    package var analytics: Analytics { registry[Analytics.self] }
}
