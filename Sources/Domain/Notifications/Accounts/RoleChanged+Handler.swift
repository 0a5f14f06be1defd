import DomainAccounts
import DomainCore
import KVStore

extension RoleChanged {
    /// Announces the change, pauses the webhooks of a former manager, and hands over their work. Giving the role back
    /// does not resume the webhooks.
    static func handler() -> JobHandler {
        JobHandler.commit(RoleChanged.self) { job, run in
            let witnesses = try await run.snapshot.unblocked(job.witnesses)
            let revision = witnesses.isEmpty ? 0 : try await run.mint(1)[0]
            return { txn in
                try await job.announce(to: witnesses, revision: revision, at: run.now, in: txn)
                guard job.isDismissal else { return }
                try await job.pauseWebhooks(at: run.now, in: txn)
                try await txn.handOverWork(of: job.user, in: job.organization)
            }
        }
    }

    /// Warns the owners of a promotion or of the end of an ownership. Of any other loss of a role, only the member is
    /// told, and only if they had accepted it and somebody else made the change.
    private func announce(to witnesses: [UserID], revision: UInt64, at now: Instant, in txn: Transaction) async throws {
        guard let name = try await txn.organization(organization)?.name else { return }
        let topic = NoticeSubject("organization", organization.rawValue)
        var facts = [
            NoticeArgument("organization", .text(name)), NoticeArgument("user", .text(user.description)),
            NoticeArgument("actor", .text(actor.description)),
        ]
        if self.witnesses.contains(user) { facts.append(.memberHasAccepted) }
        if isPromotion || endsOwnership {
            let notice =
                endsOwnership ? Notices.ownerRemoved : newRole == .owner ? Notices.ownerAdded : Notices.managerAdded
            try txn.notify(witnesses, notice, about: topic, facts: facts, revision: revision, at: now)
            try await txn.notifyOwners(of: organization, notice, about: topic, facts: facts, except: witnesses, at: now)
        } else if user != actor, witnesses.contains(user) {
            try txn.notify([user], Notices.roleEnded, about: topic, facts: facts, revision: revision, at: now)
        }
    }

    private func pauseWebhooks(at now: Instant, in txn: Transaction) async throws {
        let webhooks: [Stored<Webhook>] = try await txn.allRecords(under: NotificationKeys.webhooks(of: organization))
        for old in webhooks.map(\.record) where old.author == user && old.status == .active {
            // A webhook that has ended sends nothing. Pausing it would drop the requests that wait for it.
            guard try await txn.checkingRecovery(of: old).endedAt == nil else { continue }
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
