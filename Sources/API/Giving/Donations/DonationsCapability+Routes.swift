package import APISiteServices

extension DonationsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [DonationRoutes.self, PledgeRoutes.self, PDFRoutes.self]
}
