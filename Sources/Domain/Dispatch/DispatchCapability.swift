package import DomainConfiguration
package import DomainCore
package import DomainNotifications
import DomainPositions
import KVStore

/// Sends helpers to a person or an event, and bills their work. The code and the API call a helper an *associate*.
///
///     request ──▶ offers or an assignment ──▶ order ──▶ bill ──▶ payment, invoice ──▶ feedback
///
/// - A ``DispatchService`` is a kind of help that an organization offers in some zones, with its prices.
/// - An ``Engagement`` is the work that one organization may offer to an associate. The ``Associate`` record holds that
///   person's availability across all organizations.
/// - A ``DispatchRequest`` asks for an associate. Its *requester* is a user, or a *caller*: a person without an
///   account, for whom a manager has entered the request.
/// - A ``DispatchOffer`` is made by the ``Matcher`` to a free associate nearby. A ``RequestAssignment`` is made by a
///   manager to a chosen associate, possibly days ahead.
/// - An ``Order`` is one associate's work for one request. Its ``OrderBilling`` holds the ``OrderBill`` and the state
///   of the payment. A paid order has an ``Invoice``, and the parties of a closed order can give ``OrderFeedback``.
///
/// An associate is held by at most one offer or order, because each commit that holds or frees them rewrites the
/// ``Associate`` record. There is no central dispatcher: any node chooses an associate from a snapshot and the
/// positions in its memory, and the commit of the offer checks that the request and the associate are still free.
///
/// Each step of a request or order is one transaction, through ``DispatchRequestEditor`` or ``OrderEditor``. Jobs do
/// the rest: a ``MatchingPass`` serves the waiting requests, one timer for each request and order handles its
/// deadlines, and ``DispatchEvent`` and ``OrderFact`` send notifications and webhooks.
///
/// Matching, orders, billing and feedback share one target because their records change in common transactions.
package enum DispatchCapability: NotificationProvider, SettingsProvider, PersonalDataProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let context = DispatchContext(registry)
        let notifier = DispatchNotifier(registry)
        let facts = OrderFact.handler(notifier, registry[OrderWebhookEncoder.self], ids: registry.services.ids)
        let orders = Orders(context, positions: registry[Positions.self])
        registry.add(orders, jobHandlers: [Order.timerHandler(context), facts] + notifier.handlers)
        registry.add(OrderFeedbacks(context: context))
        registry.add(SocialPosts(services: registry.services))
        BillingPart.register(in: &registry)
        MatchingPart.register(in: &registry)
    }

    package static let tables = MatchingPart.tables + Orders.tables + OrderFeedbacks.tables + BillingPart.tables

    package static let backfillScans =
        [EarlierOrders.scan, Order.debtScan, OrderChargebacks.scan] + EarlierMovements.scans

    package static func verificationRules() -> [any VerificationRule] {
        MatchingPart.verificationRules() + [OrderRule(), OrderChargebackRule(), FeedbackRule()]
            + BillingPart.verificationRules()
    }

    package static let requestSubjects =
        MatchingPart.requestSubjects + BillingPart.requestSubjects + [
            RequestSubjectRule(.changedOrder, named: "order", record: Order.self) { id, _ in OrderKeys.order(id) }
        ]

    package static let settings: [any AnySetting] = MatchingPart.settings + BillingPart.settings

    package static let templates = DispatchNotifier.templates

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        var content = MailContent()
        content.arguments["link"] = page(of: mail.subject).map { mail.settings.siteURL + $0 }
        content.action =
            mail.subject.type == "order"
            ? mail.language.choose(
                en: "See the order",
                de: "Auftrag ansehen",
                es: "Ver el pedido",
                fr: "Voir la commande"
            )
            : mail.language.choose(
                en: "See the details",
                de: "Details ansehen",
                es: "Ver los detalles",
                fr: "Voir les détails"
            )
        return content
    }

    /// Returns the path of the page that a notification is about, or nil if it is not one of this capability.
    package static func page(of subject: NoticeSubject) -> String? {
        switch subject.type {
        case "order": "/orders/\(subject.id)"
        case "dispatch-request": "/helpers/requests/\(subject.id)"
        case "dispatch-services": "/dispatch/\(subject.id)/services"
        case "dispatch-associates": "/dispatch/\(subject.id)/helpers"
        case "earnings": "/associate/money"
        case "offer", "engagement": "/associate"
        default: nil
        }
    }

    package static let personalData = Orders.personalData + MatchingPart.personalData + BillingPart.personalData
}
