internal import APIKit
internal import Domain

extension DonationsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [DonationRoutes.self, PledgeRoutes.self, PDFRoutes.self]
}
