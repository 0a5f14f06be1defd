import DomainAccounts
package import DomainCore
package import KVStore

/// Messages to people and to other systems: the inbox, email, text messages, push messages and webhooks.
///
///     a change and its job ──▶ Notifier ──▶ Notification ──▶ a Delivery for each address ──▶ provider
///                          └─▶ WebhookDispatch ────────────▶ a Delivery for each Webhook ──▶ receiver
///
/// - A ``Notice`` is a template, which a ``NotificationProvider`` declares. It belongs to a ``Topic``. A user's
///   ``NoticePreferences`` choose the channels for each topic.
/// - A ``Notification`` is one use of a template for one user. It stores the template's number and arguments, and is
///   rendered in the reader's language when it is read or sent.
/// - A ``Delivery`` tracks the attempts to send one message to one address, device or ``Webhook``.
/// - An ``AddressMail`` is an email to an address, which need not belong to a user. It has a delivery too.
/// - A ``MailCause`` says whose quota an email counts against. A ``MailAdmission`` holds the email until there is room.
///
/// An operation commits a job with its change, and does not wait for any message. That job writes the notification and
/// its deliveries exactly once. A ``DeliveryJob`` then sends each delivery outside any transaction. It retries if no
/// response arrives, so a recipient may get a message twice.
///
/// An email's ``MailContent``, such as links and attachments, is added before each attempt and is never stored. Each
/// attempt also finds the recipient's current address, whose ``MailboxStatus`` has its bounce mark and opt-outs.
/// ``Bounces`` processes the failures that mail servers report later.
///
/// A notification's stored arguments can include names, but secret links, private text, calendar parts and PDF files
/// are part of the ``MailContent``. A withdrawn consent and an erasure therefore also apply to emails that are waiting.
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

    /// Like ``notificationHandlers(_:)``, for handlers that call other capabilities.
    static func notificationHandlers(_ notifier: Notifier, among capabilities: [any Capability.Type]) -> [JobHandler]

    /// Completes an email of one of ``templates`` before each attempt to send it. Returns nil to drop the email.
    static func mailContent(for mail: MailContext) async throws -> MailContent?

    /// Called when the latest email with a ``MailTracking`` bounces, is blocked or fails. Only the capability that
    /// declares the email's template is called.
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

/// A capability that adds to the emails of other capabilities.
package protocol MailDecorator: Capability {
    /// Called before each attempt to send a queued email, after the template's own capability has provided the content.
    static func decorate(_ content: inout MailContent, for mail: MailContext) async throws
}

/// A capability whose emails read many records, which a batch of emails can fetch together.
package protocol MailPrefetcher: Capability {
    /// Fills the snapshot's cache with the records that these emails will read. Most belong to other capabilities.
    static func prefetch(for mails: [PendingMail], _ snapshot: Snapshot) async throws
}

/// An email that is about to be composed.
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
    let addressBook: (any AddressBook.Type)?
    let guestLanguages: (any GuestLanguageProvider.Type)?

    package init(_ capabilities: [any Capability.Type]) {
        providers = capabilities.compactMap { $0 as? any NotificationProvider.Type }
        decorators = capabilities.compactMap { $0 as? any MailDecorator.Type }
        addressBook = capabilities.compactMap { $0 as? any AddressBook.Type }.first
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

    /// Asks the capability that declares an email's template for its content.
    func mailContent(for mail: MailContext) async throws -> MailContent? {
        let provider = provider(of: mail.notice.rawValue)
        guard var content = try await provider?.mailContent(for: mail) else { return nil }
        for decorator in decorators { try await decorator.decorate(&content, for: mail) }
        return content
    }
}
