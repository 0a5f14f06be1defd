package import DomainAccounts
package import DomainCore
package import KVStore

/// What an account has used of its quotas.
package struct QuotaUsage: Sendable {
    /// Delayed emails are counted up to this number.
    package static let maxDelayedMails = 1_000

    package let tier: Quotas.Tier
    package let mailsPerDay: Int
    package let usedMails: Int
    /// The end of the 24 hours that began with the first counted email. Nil if there was none.
    package let renewsAt: Instant?
    package let delayedMails: Int
    package let storageBytes: Int
    package let usedBytes: Int
}

extension Quotas {
    package func usage(of user: UserID, in snapshot: Snapshot) async throws -> QuotaUsage {
        let tier = try await tier(of: user, in: snapshot)
        let remaining = try await mails(of: user, tier, in: snapshot).remaining(
            at: snapshot.timestamp.instant,
            snapshot
        )
        let delayed = try await snapshot.scan(Table.delayedMail.rows(of: user).range, limit: QuotaUsage.maxDelayedMails)
        let limit = self[tier].mailsPerDay
        return QuotaUsage(
            tier: tier,
            mailsPerDay: limit,
            usedMails: limit - remaining.amount,
            renewsAt: remaining.amount < limit ? remaining.until : nil,
            delayedMails: delayed.entries.count,
            storageBytes: self[tier].storageBytes,
            usedBytes: try await snapshot.storedBytes(of: user)
        )
    }
}
