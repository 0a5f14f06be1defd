package import APISiteServices

extension PaymentsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        WalletRoutes.self, PaymentRoutes.self, RefundRoutes.self, PayoutRoutes.self, DebtRoutes.self,
    ]
}
