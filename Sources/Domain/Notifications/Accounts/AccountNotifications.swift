import DomainAccounts
package import DomainCore

/// Sends the welcome email, with a confirmation link if the address is unconfirmed.
extension UserSignedUp {
    package static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(UserSignedUp.self) { job, run in
            guard let user = try await run.snapshot.user(job.user) else {
                return { _ in }
            }
            let facts = [
                NoticeArgument("name", .text(user.profile.name)),
                NoticeArgument("username", .text(user.username.description)),
            ]
            let subject = NoticeSubject("user", job.user.rawValue)
            var message = Notifier.Message(
                user: job.user,
                notice: Notices.welcome,
                subject: subject,
                facts: facts,
                cause: .recipient
            )
            guard user.emailStatus == .unconfirmed, notifier.settings.hasMail else {
                return try await notifier.notify(message, run)
            }
            // The welcome carries the confirmation link. It quotes the user's name, so it counts against the daily
            // limit; beyond that, the link is sent by itself.
            let mailbox = Notifier.Mailbox(user.profile.email, isLimited: true)
            message.mailbox = mailbox
            let welcome = try await notifier.notify(message, run)
            let confirmation = try await notifier.notify(Notifier.confirmation(for: user), run)
            return { txn in
                if try await notifier.allowance(of: mailbox).isUsedUp(at: run.now, txn) { try await confirmation(txn) }
                try await welcome(txn)
            }
        }
    }
}

extension PasswordWasChanged {
    package static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(PasswordWasChanged.self) { job, run in
            guard let user = try await run.snapshot.user(job.user) else {
                return { _ in }
            }
            let facts = [
                NoticeArgument("username", .text(user.username.description)), NoticeArgument("time", .instant(job.at)),
            ]
            let subject = NoticeSubject("user", job.user.rawValue)
            return try await notifier.notify(
                .init(
                    user: job.user,
                    notice: Notices.passwordChanged,
                    subject: subject,
                    facts: facts,
                    cause: .recipient
                ),
                run
            )
        }
    }
}
