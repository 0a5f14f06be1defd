internal import APIKit
package import Domain

extension GuestsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [GuestRoutes.self, GuestLiabilityRoutes.self]
}

extension Platform {
    package var guests: GuestVisits { registry[GuestVisits.self] }
}
