import DomainAccounts
import DomainCore
import KVStore

/// Runs ``MailAdmission`` jobs: sends, delays or gives up each email.
struct MailAdmitter: Sendable {
    static let maxDelay = Duration.days(7)

    let notifier: Notifier
    let templates: TemplateCatalog

    /// An email that has not been attempted.
    private struct Candidate {
        let mailbox: Notifier.Mailbox
        let tracking: MailTracking?
        var delivery: Delivery?
    }

    var handler: JobHandler {
        .commit(MailAdmission.self) { job, run in
            let quotas = notifier.settings.quotas
            let tier = try await quotas.tier(of: job.payer.user, for: job.payer.organization, in: run.snapshot)
            return { try await admit(job, tier, at: run.now, $0) }
        }
    }

    private func admit(_ job: MailAdmission, _ tier: Quotas.Tier, at now: Instant, _ txn: Transaction) async throws {
        if job.isDelayed { txn.delete(job.marker) }
        guard let mail = try await candidate(job, txn) else { return }
        if job.isCancellation, try await txn.takeFreeCancellation(of: mail.tracking) {
            return try await send(job, mail, at: now, txn)
        }
        if job.isDelayed, try await txn.isBlocked(job.payer.user) {
            return try await giveUp(job, mail, "The sender is blocked.", at: now, txn)
        }
        let allowances = try await allowances(of: job.payer.user, tier, to: mail.mailbox, txn)
        var renewals: [Instant] = []
        for allowance in allowances {
            let remaining = try await allowance.remaining(at: now, txn)
            if remaining.amount == 0 { renewals.append(remaining.until) }
        }
        guard let until = renewals.max() else {
            for allowance in allowances { _ = try await allowance.take(at: now, txn) }
            if !job.isCancellation { try await txn.grantFreeCancellations(of: mail.tracking) }
            return try await send(job, mail, at: now, txn)
        }
        guard now.duration(since: job.createdAt) < Self.maxDelay else {
            return try await giveUp(job, mail, "The mail quota had no room for a week.", at: now, txn)
        }
        try await delay(job, mail, until: until, at: now, txn)
        if try await allowances[0].isUsedUp(at: now, txn) { try await notifySender(of: job, tier, at: now, txn) }
    }

    /// Tells the sender, at most once a day, that email which they sent for an organization is waiting for their quota.
    private func notifySender(
        of job: MailAdmission,
        _ tier: Quotas.Tier,
        at now: Instant,
        _ txn: Transaction
    ) async throws {
        let user = job.payer.user
        guard !job.isDelayed, job.payer.organization != nil,
            try await Allowance.delayNotices(of: user).take(at: now, txn)
        else { return }
        try txn.notify(
            [user],
            Notices.mailDelayed,
            about: NoticeSubject("quota", user.rawValue),
            facts: [NoticeArgument("remedy", .text(tier.rawValue))],
            revision: job.id.rawValue,
            at: now
        )
    }

    /// Returns nil if the recipient was erased, or an admin has sent the delivery already.
    private func candidate(_ job: MailAdmission, _ txn: Transaction) async throws -> Candidate? {
        if let mail = job.mail { return Candidate(mailbox: mail.mailbox, tracking: mail.tracking) }
        guard let delivery = try await txn.delivery(job.id), delivery.status == .waiting, !delivery.isRepeat else {
            return nil
        }
        if let mail = delivery.mail {
            return Candidate(mailbox: mail.mailbox, tracking: delivery.tracking, delivery: delivery)
        }
        guard case .user(let id, _, _) = delivery.target, let user = try await txn.user(id) else { return nil }
        return Candidate(mailbox: Notifier.Mailbox(of: user), tracking: delivery.tracking, delivery: delivery)
    }

    /// Returns the limits that must all have room. The first is the sender's daily quota.
    private func allowances(
        of user: UserID,
        _ tier: Quotas.Tier,
        to mailbox: Notifier.Mailbox,
        _ txn: Transaction
    ) async throws -> [Allowance] {
        let quotas = notifier.settings.quotas
        var allowances = [try await quotas.mails(of: user, tier, in: txn)]
        if tier != .approved {
            let pair = "\(user) to \(FoldedAddress(mailbox.address).mailbox)"
            allowances.append(.messages(to: pair, perDay: quotas.mailsPerRecipient))
        }
        if mailbox.isLimited { allowances.append(notifier.allowance(of: mailbox)) }
        return allowances
    }

    private func send(_ job: MailAdmission, _ mail: Candidate, at now: Instant, _ txn: Transaction) async throws {
        if let delivery = mail.delivery {
            // Email that somebody else has caused must not delay a sign-in link.
            let isBulk = templates.all.contains { $0.name == delivery.kind && $0.mailPriority == .bulk }
            try txn.schedule(delivery, isBulk ? .bulk : .transactional, due: now)
        }
        if let mail = job.mail {
            try txn.schedule(mail, job.id, templates[mail.notice]?.mailPriority ?? .bulk, due: now)
        }
        if job.isDelayed { try await templates.record(.queued, of: job.id, mail.tracking, at: now, txn) }
    }

    private func delay(
        _ job: MailAdmission,
        _ mail: Candidate,
        until: Instant,
        at now: Instant,
        _ txn: Transaction
    ) async throws {
        if let old = mail.delivery, old.nextTry != until {
            var delivery = old
            delivery.nextTry = until
            try await txn.save(delivery, replacing: old)
        }
        try await templates.record(.delayed, until: until, of: job.id, mail.tracking, at: now, txn)
        var delayed = job
        delayed.isDelayed = true
        txn.put([1], at: job.marker.bytes)
        // A confirmation, an approval or a changed setting makes room earlier, so check again with backoff.
        let pause = min(max(now.duration(since: job.createdAt), .minutes(5)), Backoff.longest)
        try delayed.schedule(at: min(until, now.advanced(by: pause)), in: txn)
    }

    private func giveUp(
        _ job: MailAdmission,
        _ mail: Candidate,
        _ reason: String,
        at now: Instant,
        _ txn: Transaction
    ) async throws {
        if let old = mail.delivery {
            var delivery = old
            try delivery.step(.claim)
            try delivery.step(.expire)
            delivery.note(reason, at: now)
            delivery.nextTry = nil
            try await txn.save(delivery, replacing: old)
        }
        try await templates.record(.failed, reason: reason, of: job.id, mail.tracking, at: now, txn)
    }
}
