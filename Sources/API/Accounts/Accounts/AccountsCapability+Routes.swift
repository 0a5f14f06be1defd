package import APISiteServices

extension AccountsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        UserRoutes.self, SessionRoutes.self, AddressRoutes.self, SecondFactorRoutes.self, OrganizationRoutes.self,
        ConsentRoutes.self, PrivateProfileRoutes.self, PersonalDataRoutes.self, SecurityLogRoutes.self,
    ]
}
