package import DomainCore
package import KVStore

extension Quotas {
    /// Returns the daily mails of an account. The row is in the account's home.
    package func mails(of user: UserID, _ tier: Tier) -> Allowance {
        Allowance(key: Allowance.keys(of: user).appending(byte: 9), limit: self[tier].mailsPerDay)
    }

    /// The same for a user who may have no record: an operator, or the erased creator of something that still mails.
    package func mails(of user: UserID, _ tier: Tier, in view: some RecordView) async throws -> Allowance {
        if try await view.userExists(user) { return mails(of: user, tier) }
        return .messages(to: "mails of \(user)", perDay: self[tier].mailsPerDay)
    }

    /// Counts a mail in the request that asks for it, if the caller can do without the mail.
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
