package import DomainAccounts
package import DomainCore

extension NotificationsCapability: RightsProvider {
    /// A webhook depends on the rights of its ``Webhook/author``, the manager who last chose its URL or enabled it.
    package static let grants = [
        Grant("webhooks", endsWith: [.block, .removal, .recovery], jobs: [WebhookLane.kind]),
        Grant("push-devices", endsWith: [.recovery]),
        Grant("phone-numbers", endsWith: [.recovery]),
        Grant("owner-notices", endsWith: [.block, .removal], jobs: [OwnersFanOut.kind]),
        Grant("delayed-mail", endsWith: [.block], jobs: [MailAdmission.kind]),
    ]

    package static let unconditionalJobs: [JobKind] = [
        PhoneCodeRequested.kind, GuestSignInRequested.kind, MembersFanOut.kind, OwnerNotification.kind,
        PasswordResetGranted.kind, PasswordResetCleanup.kind, AccountMailLane.kind, MailLane.kind, TextMessageLane.kind,
        PushLane.kind, WebPushLane.kind, UrgentLane.kind, UrgentWebPushLane.kind, AddressMailLane.kind,
        BulkMailLane.kind, BulkAddressMailLane.kind, IncidentRaised.kind,
        WebhookDisabled.kind, WebhookDisabledNotification.kind, WebhookDispatch.kind, MailNotQueued.kind,
    ]
}
