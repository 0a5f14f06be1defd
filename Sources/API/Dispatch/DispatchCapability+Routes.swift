package import APIRequestHandling
package import APISiteServices
package import DomainDispatch

extension DispatchCapability: RouteProvider, ProblemProvider {
    package static let routeGroups: [any RouteGroup.Type] =
        MatchingRoutes.groups + [OrderRoutes.self] + BillingRoutes.groups + [
            OrderTaxRoutes.self, FeedbackRoutes.self, DispatchAdminRoutes.self,
        ]

    package static let problems: [ProblemKind] =
        MatchingRoutes.problems + BillingRoutes.problems
        + [.tooFar, .tooEarly, .orderOver, .openOrders, .feedbackClosed, .associateUnavailable]
}

extension Platform {
    package var orders: Orders { registry[Orders.self] }
    package var orderFeedbacks: OrderFeedbacks { registry[OrderFeedbacks.self] }
    package var socialPosts: SocialPosts { registry[SocialPosts.self] }
}
