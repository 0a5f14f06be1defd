package import DomainConfiguration
package import DomainCore
package import DomainNotifications
internal import DomainPositions

/// Associates who come to a person or an event.
///
///     request ──▶ offers ──▶ order ──▶ bill ──▶ payment, invoice ──▶ feedback
///        Matching/          Orders/            Billing/             Feedback/
///
/// The parts share one target because their records change in common transactions.
package enum DispatchCapability: NotificationProvider, SettingsProvider, PersonalDataProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let context = DispatchContext(registry)
        let notifier = Notifier(settings: registry[NotificationSettings.self])
        let facts = OrderFact.handler(notifier, registry[OrderWebhookEncoder.self], ids: registry.services.ids)
        let orders = Orders(context, positions: registry[Positions.self])
        registry.add(orders, jobHandlers: [Order.timerHandler(context), facts])
        registry.add(OrderFeedbacks(context: context))
        registry.add(SocialPosts(services: registry.services))
        BillingPart.register(in: &registry)
        MatchingPart.register(in: &registry)
    }

    package static let tables = MatchingPart.tables + Orders.tables + OrderFeedbacks.tables + BillingPart.tables

    package static func verificationRules() -> [any VerificationRule] {
        MatchingPart.verificationRules() + [OrderRule(), FeedbackRule()] + BillingPart.verificationRules()
    }

    package static let requestSubjects =
        MatchingPart.requestSubjects + BillingPart.requestSubjects + [
            RequestSubjectRule(.changedOrder, named: "order", record: Order.self) { id, _ in OrderKeys.order(id) }
        ]

    package static let settings: [any AnySetting] = MatchingPart.settings + BillingPart.settings

    package static let templates = MatchingPart.templates + OrderNotices.all + BillingPart.templates

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        mail.subject.type == "order" ? OrderNotices.mailContent(for: mail) : MailContent()
    }

    package static let personalData = Orders.personalData + MatchingPart.personalData + BillingPart.personalData
}
