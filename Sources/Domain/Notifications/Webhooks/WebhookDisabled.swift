import DomainAccounts
import DomainCore
import KVStore

/// Schedules a notification for each owner of an organization whose webhook was disabled after failures.
struct WebhookDisabled: Job {
    static let kind = JobKind(9, "webhook-disabled")
    let webhook: WebhookID
    let organization: OrganizationID
    let url: String
    var subject: UInt64 { webhook.rawValue }
    var unknownFields = UnknownFields()

    init(_ webhook: Webhook) {
        self.webhook = webhook.id
        organization = webhook.organization
        url = webhook.url
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        webhook = try reader.id(1)
        organization = try reader.id(2)
        url = try reader.text(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, webhook)
        writer.id(2, organization)
        writer.text(3, url)
    }

    static func handler() -> JobHandler {
        JobHandler.commit(WebhookDisabled.self) { job, run in
            let recipients = try await run.snapshot.staff(of: job.organization, atLeast: .owner, for: .warning)
            return { txn in
                for owner in recipients {
                    var notification = WebhookDisabledNotification(owner.user, job)
                    notification.inviter = owner.addedBy
                    try txn.schedule(notification, at: Home(of: owner.user), due: run.now)
                }
            }
        }
    }
}

/// Notifies one owner that a webhook was disabled. Stored in the owner's home.
struct WebhookDisabledNotification: Job {
    static let kind = JobKind(10, "webhook-disabled-notice")
    let owner: UserID
    let webhook: WebhookID
    let url: String
    /// See ``OwnerNotification/inviter``.
    var inviter: UserID?
    var subject: UInt64 { webhook.rawValue }
    var revision: UInt64 { owner.rawValue }
    var unknownFields = UnknownFields()

    init(_ owner: UserID, _ job: WebhookDisabled) {
        self.owner = owner
        webhook = job.webhook
        url = job.url
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        owner = try reader.id(1)
        webhook = try reader.id(2)
        url = try reader.text(3)
        inviter = try reader.id(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, owner)
        writer.id(2, webhook)
        writer.text(3, url)
        writer.id(4, inviter)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(WebhookDisabledNotification.self) { job, run in
            try await notifier.notify(
                .init(
                    user: job.owner,
                    notice: Notices.webhookDisabled,
                    subject: NoticeSubject("webhook", job.webhook.rawValue),
                    facts: [NoticeArgument("url", .text(job.url))],
                    cause: job.inviter.map { .account($0) } ?? .recipient
                ),
                run
            )
        }
    }
}
