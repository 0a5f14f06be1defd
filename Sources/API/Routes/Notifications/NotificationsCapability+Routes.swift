internal import APIKit
internal import Domain

extension NotificationsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        NotificationRoutes.self, PasswordResetRoutes.self, InboundRoutes.self, WebhookRoutes.self, DeliveryRoutes.self,
        MailRoutes.self, PushSubscriptionRoutes.self, QuotaRoutes.self,
    ]
}
