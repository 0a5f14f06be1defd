package import DomainCore
package import KVStore

extension Quotas {
    /// Returns an account's allowance of emails for 24 hours from the first one. Its row is in the account's home.
    package func mails(of user: UserID, _ tier: Tier) -> Allowance {
        Allowance(key: Allowance.keys(of: user).appending(byte: 9), limit: self[tier].mailsPerDay)
    }

    /// Returns the allowance of a user who may have no record: an operator, or the erased creator of a schedule or the
    /// like.
    package func mails(of user: UserID, _ tier: Tier, in view: some RecordView) async throws -> Allowance {
        if try await view.userExists(user) { return mails(of: user, tier) }
        return .messages(to: "mails of \(user)", perDay: self[tier].mailsPerDay)
    }

    /// Counts an email in the request that asks for it, if the caller can do without the email.
    ///
    /// - Parameter alternative: What else the caller can do, as a sentence.
    /// - Throws: `daily-limit-reached`.
    package func reserveMail(for user: UserID, otherwise alternative: String, in txn: Transaction) async throws {
        let tier = try await tier(of: user, in: txn)
        if try await mails(of: user, tier, in: txn).take(at: txn.now(), txn) { return }
        throw DomainError.dailyLimitReached(
            "Your account has used its \(self[tier].mailsPerDay) mails for today. \(alternative) "
                + "To send more, \(tier.remedy)."
        )
    }
}

extension DomainError {
    package static func dailyLimitReached(_ detail: String) -> DomainError {
        DomainError(.conflict, "daily-limit-reached", detail)
    }
}
