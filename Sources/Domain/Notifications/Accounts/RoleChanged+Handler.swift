internal import DomainAccounts
internal import DomainCore
internal import KVStore

extension RoleChanged {
    /// Notifies the owners of a new manager, and pauses the webhooks of a former one.
    static func handler() -> JobHandler {
        JobHandler.commit(RoleChanged.self) { job, run in
            { txn in
                if job.isPromotion { try await job.announce(at: run.now, in: txn) }
                if job.isDismissal { try await job.pauseWebhooks(at: run.now, in: txn) }
            }
        }
    }

    private func announce(at now: Instant, in txn: Transaction) async throws {
        guard let name = try await txn.organization(organization)?.name else {
            return
        }
        try await txn.notifyOwners(
            of: organization,
            newRole == .owner ? Notices.ownerAdded : Notices.managerAdded,
            about: NoticeSubject("organization", organization.rawValue),
            facts: [
                NoticeArgument("organization", .text(name)), NoticeArgument("user", .text(user.description)),
                NoticeArgument("actor", .text(actor.description)),
            ],
            at: now
        )
    }

    private func pauseWebhooks(at now: Instant, in txn: Transaction) async throws {
        let webhooks: [Stored<Webhook>] = try await txn.allRecords(under: NotificationKeys.webhooks(of: organization))
        for old in webhooks.map(\.record) where old.author == user && old.status == .active {
            var webhook = old
            webhook.status = .disabled
            webhook.pausedAt = now
            try await txn.save(webhook, replacing: old)
            try await txn.notifyOwners(of: webhook, Notices.webhookPaused, naming: user, at: now)
        }
    }
}

extension Transaction {
    func notifyOwners(of webhook: Webhook, _ notice: Notice, naming user: UserID, at now: Instant) async throws {
        try await notifyOwners(
            of: webhook.organization,
            notice,
            about: NoticeSubject("webhook", webhook.id.rawValue),
            facts: [NoticeArgument("url", .text(webhook.url)), NoticeArgument("user", .text(user.description))],
            at: now
        )
    }
}
