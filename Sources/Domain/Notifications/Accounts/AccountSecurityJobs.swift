import DomainAccounts
import DomainCore
import KVStore

/// The jobs that notify users about their addresses and second factor.
extension Notifier {
    var accountSecurityHandlers: [JobHandler] {
        [
            handler(EmailConfirmationRequested.self) { user, _, _ in
                user.isEmailConfirmed ? nil : Self.confirmation(for: user)
            },
            handler(EmailWasChanged.self, Self.undoLink),
            handler(AddressTaken.self) { user, _, _ in
                var message = Message(about: user, Notices.addressTaken)
                // Only a reader of the mailbox can cause this email, so the daily limit must not drop it.
                message.mailbox = Mailbox(user.profile.email, isLimited: false)
                return message
            },
            handler(PhoneCodeRequested.self) { user, _, _ in Message(about: user, Notices.confirmPhone) },
            handler(SecondFactorAdded.self) { user, _, run in
                Message(about: user, Notices.secondFactorAdded, at: run.writtenAt.instant)
            },
            handler(SecondFactorRemoved.self) { user, _, run in
                Message(about: user, Notices.secondFactorRemoved, at: run.writtenAt.instant)
            },
            FormerAddressExpired.handler(), ResetByAddressRequested.handler(),
        ]
    }

    static func confirmation(for user: User) -> Message {
        var message = Message(about: user, Notices.confirmEmail)
        message.mailbox = Mailbox(user.profile.email, isLimited: false)
        return message
    }

    @Sendable private static func undoLink(_ user: User, _ change: UInt64, _ run: JobRun) async throws -> Message? {
        let former = try await FormerAddresses.read(of: user.id, run.snapshot)
        guard let entry = former.entry(change, at: run.now) else { return nil }
        var message = Message(
            user: user.id,
            notice: Notices.emailChanged,
            subject: NoticeSubject("email-change", change),
            facts: Message(about: user, Notices.emailChanged, at: entry.changedAt).facts,
            cause: .recipient
        )
        message.mailbox = Mailbox(entry.address, isLimited: entry.status == .unconfirmed && !entry.isExempt)
        return message
    }

    private func handler<Kind: AccountJobKind>(
        _ kind: Kind.Type,
        _ message: @escaping @Sendable (User, _ revision: UInt64, JobRun) async throws -> Message?
    ) -> JobHandler {
        JobHandler.commit(AccountJob<Kind>.self) { job, run in
            guard let user = try await run.snapshot.user(job.user),
                let message = try await message(user, job.revision, run)
            else { return { _ in } }
            return try await self.notify(message, run)
        }
    }
}

extension Notifier.Message {
    fileprivate init(about user: User, _ notice: Notice, at time: Instant? = nil) {
        var facts = [NoticeArgument("username", .text(user.username.description))]
        if let time { facts.append(NoticeArgument("time", .instant(time))) }
        self.init(
            user: user.id,
            notice: notice,
            subject: NoticeSubject("user", user.id.rawValue),
            facts: facts,
            cause: .recipient
        )
    }
}
