package import APISiteServices

extension LedgerCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        LedgerRoutes.self, ReconciliationRoutes.self, TestModeRoutes.self,
    ]
}
