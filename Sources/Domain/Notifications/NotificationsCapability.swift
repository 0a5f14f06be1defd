internal import DomainAccounts
package import DomainCore
package import KVStore

/// The inbox, mail, SMS, push messages and webhooks.
package enum NotificationsCapability: NotificationProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let testMode = registry.capabilities.lazy.compactMap { $0 as? any TestModeProvider.Type }.first
        let notifications = Notifications(
            registry.services,
            registry[NotificationSettings.self],
            organizers: registry[(any Organizers).self],
            secrets: registry[(any SecretMaker).self],
            outside: registry[(any OutboundTransport).self],
            encoder: registry[MessageEncoder.self],
            capabilities: registry.capabilities,
            printing: registry[MailPrinting.self],
            policy: registry[SecurityPolicy.self],
            isTestMode: testMode?.testMode(in: registry) ?? { @Sendable in false }
        )
        registry.add(notifications, jobHandlers: notifications.handlers)
    }

    package static func verificationRules() -> [any VerificationRule] {
        [DeliveryRule(), PhoneRule(), PushSubscriptionRule()]
    }

    package static let requestSubjects = [
        RequestSubjectRule(deletable: .pushSubscriptions, at: PushSubscription.keys(of:))
    ]

    package static let templates =
        [
            Notices.welcome, Notices.passwordReset, Notices.passwordChanged, Notices.webhookDisabled,
            Notices.pushEnabled, Notices.incident, Notices.userErased, Notices.mailDelayed,
        ] + Notices.ofAccountSecurity + Notices.forOwners
}

/// A capability that sends notifications.
package protocol NotificationProvider: Capability {
    static var templates: [Notice] { get }

    /// Job handlers that become part of ``Notifications/handlers``, so that they run even on a node that does not build
    /// the capability's own services.
    static func notificationHandlers(_ notifier: Notifier) -> [JobHandler]

    /// The same, for handlers that call other capabilities.
    static func notificationHandlers(_ notifier: Notifier, among capabilities: [any Capability.Type]) -> [JobHandler]

    /// Completes a mail of one of ``templates`` before each attempt to send it. Returns nil to drop the mail.
    static func mailContent(for mail: MailContext) async throws -> MailContent?

    /// Called once when a mail with a ``MailTracking`` bounces, is blocked or fails.
    ///
    /// - Parameter reason: The mail server's reply, if any. It may quote the address.
    static func mailFailed(_ status: MailStatus, reason: String?, in txn: Transaction) async throws
}

extension NotificationProvider {
    package static func notificationHandlers(_ notifier: Notifier) -> [JobHandler] { [] }

    package static func notificationHandlers(_ notifier: Notifier, among _: [any Capability.Type]) -> [JobHandler] {
        notificationHandlers(notifier)
    }

    package static func mailContent(for mail: MailContext) async throws -> MailContent? { MailContent() }

    package static func mailFailed(_ status: MailStatus, reason: String?, in txn: Transaction) async throws {}
}

/// A capability that adds to the mails of other capabilities.
package protocol MailDecorator: Capability {
    /// Called before each attempt to send any mail, after the template's own capability has provided the content.
    static func decorate(_ content: inout MailContent, for mail: MailContext) async throws
}

/// A capability whose mails read many records, which a batch of mails can fetch together.
package protocol MailPrefetcher: Capability {
    /// Fills the snapshot's cache with the records that these mails will read. Most belong to other capabilities.
    static func prefetch(for mails: [PendingMail], _ snapshot: Snapshot) async throws
}

/// A mail that is about to be composed.
package struct PendingMail: Sendable {
    package let notice: Notice
    package let subject: NoticeSubject
    package let user: UserID
}

/// The notification templates of all capabilities, by their stored number.
package final class TemplateCatalog: Sendable {
    package let all: [Notice]
    private let byNumber: [UInt64: Notice]
    private let providers: [any NotificationProvider.Type]
    private let decorators: [any MailDecorator.Type]
    let origins: [any NoticeOriginProvider.Type]
    let prefetchers: [any MailPrefetcher.Type]
    let guestLanguages: (any GuestLanguageProvider.Type)?

    package init(_ capabilities: [any Capability.Type]) {
        providers = capabilities.compactMap { $0 as? any NotificationProvider.Type }
        decorators = capabilities.compactMap { $0 as? any MailDecorator.Type }
        origins = capabilities.compactMap { $0 as? any NoticeOriginProvider.Type }
        prefetchers = capabilities.compactMap { $0 as? any MailPrefetcher.Type }
        guestLanguages = capabilities.compactMap { $0 as? any GuestLanguageProvider.Type }.first
        all = providers.flatMap { $0.templates }
        byNumber = Dictionary(all.map { ($0.rawValue, $0) }) { first, second in
            preconditionFailure("the templates \(first.name) and \(second.name) have the same number")
        }
    }

    /// Returns nil for a template of a later release.
    package subscript(number: UInt64) -> Notice? { byNumber[number] }

    func provider(of notice: UInt64) -> (any NotificationProvider.Type)? {
        providers.first { $0.templates.contains { $0.rawValue == notice } }
    }

    /// Asks the capability that declares a mail's template for its content.
    func mailContent(for mail: MailContext) async throws -> MailContent? {
        let provider = provider(of: mail.notice.rawValue)
        guard var content = try await provider?.mailContent(for: mail) else { return nil }
        for decorator in decorators { try await decorator.decorate(&content, for: mail) }
        return content
    }
}
