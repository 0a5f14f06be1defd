package import APISiteServices

extension NotificationsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        NotificationRoutes.self, PasswordResetRoutes.self, WebhookRoutes.self, DeliveryRoutes.self,
        MailRoutes.self, PushSubscriptionRoutes.self, QuotaRoutes.self,
    ]
}
