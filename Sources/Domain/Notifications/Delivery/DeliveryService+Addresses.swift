internal import DomainAccounts
internal import DomainCore
internal import KVStore

/// Sends mail to addresses without an account.
extension DeliveryService {
    var addressMailHandler: JobHandler {
        // It is the same mail server as for users.
        let destination = UInt64(MailLane.kind.rawValue)
        return JobHandler.call(
            AddressMailJob.self,
            limit: 8,
            isPutOff: { _, now in await circuitBreaker.postpone(destination, now) },
            { job, run in try await send(job, run, through: destination) },
            conclude: { job, result, run, txn in try await conclude(job, result, run, txn) }
        )
    }

    private func send(_ job: AddressMailJob, _ run: JobRun, through destination: UInt64) async throws -> CallResult {
        guard settings.hasMail else { return .refusedForNow(reason: "No mail server is configured.") }
        guard let notice = templates[job.mail.notice] else {
            return .refusedForNow(reason: "This program does not know the notice.")
        }
        if let refusal = try await suppression(of: job.mail, notice.topic, run) { return refusal }
        let context = MailContext(
            notice: notice,
            subject: job.mail.about,
            facts: job.mail.facts,
            user: nil,
            address: job.mail.address,
            language: job.mail.language,
            snapshot: run.snapshot,
            settings: settings,
            tokens: mailTokens
        )
        guard let content = try await content(for: context, attempt: run.attempt) else { return .obsolete }
        let message = mail(job, notice, content, run).message
        let result = await outside.send(
            OutgoingMail(sender: settings.sender.address, recipient: job.mail.address, message: message)
        )
        await circuitBreaker.recordResult(destination, result, run.now)
        return result
    }

    private func suppression(of mail: AddressMail, _ topic: Topic, _ run: JobRun) async throws -> CallResult? {
        let (address, mailbox) = fingerprints(of: mail)
        let exact = try await run.snapshot.record(MailboxStatus.self, at: MailboxStatus.key(address))?.record
        if exact?.isBounced(at: run.now) == true { return .blockedAddress }
        guard mail.isOptional else { return nil }
        let status =
            mailbox == address
            ? exact : try await run.snapshot.record(MailboxStatus.self, at: MailboxStatus.key(mailbox))?.record
        let isStopped = status?.stoppedTopics.contains { $0 == topic.rawValue || $0 == mail.sender?.optOutScope }
        return isStopped == true ? .optedOut : nil
    }

    private func mail(_ job: AddressMailJob, _ notice: Notice, _ content: MailContent, _ run: JobRun) -> Mail {
        let (address, mailbox) = fingerprints(of: job.mail)
        let text = NoticeText(notice, job.mail.facts, in: job.mail.language, links: content.arguments)
        let scope = job.mail.sender?.optOutScope ?? notice.topic.rawValue
        let optOut = mailTokens.sign(MailboxStatus.optOutPurpose, [mailbox, scope])
            .flatMap { job.mail.isOptional ? unsubscribeURL($0) : nil }
        var mail = Mail(
            id: job.id,
            from: settings.sender,
            to: job.mail.address,
            date: job.createdAt,
            subject: text.title,
            text: text.mailText,
            content: content
        )
        mail.describe(notice, about: job.mail.about, repeatedAttempt: run.mayHaveHappened ? run.attempt : nil)
        let tracked = job.mail.tracking.map { [job.id.rawValue, $0.owner, $0.part] } ?? []
        if let proof = mailTokens.sign(MailboxStatus.bouncePurpose, [address] + tracked) {
            mail.fields.append((Bounces.proofField, proof))
        }
        if let optOut { offerOptOut(at: optOut, in: job.mail.language, &mail) }
        return mail
    }

    func offerOptOut(at url: String, in language: Language, _ mail: inout Mail) {
        mail.content.paragraphs.append("\(Self.optOutText(in: language))\n\(url)")
        mail.offerUnsubscribing(at: url)
    }

    private func conclude(
        _ job: AddressMailJob,
        _ result: CallResult,
        _ run: JobRun,
        _ txn: Transaction
    ) async throws -> JobEnd {
        let now = services.now
        var end = JobEnd.over
        switch result {
        case .done: break
        case .refusedForGood(_, let isRecipient):
            if isRecipient { try await txn.markBounced(address: fingerprints(of: job.mail).address, at: now) }
        case .refusedForNow, .unanswered:
            guard now.duration(since: run.firstTry) > Self.retryPeriod else {
                return .again(after: delay(after: run.attempt, result, job.id))
            }
            // There is no delivery record to mark as dead, so the job itself is kept for the operators.
            end = .dead
        }
        try await templates.record(result.mailFate, reason: result.reason, of: job.id, job.mail.tracking, at: now, txn)
        return end
    }

    private func fingerprints(of mail: AddressMail) -> (address: UInt64, mailbox: UInt64) {
        let folded = FoldedAddress(mail.address)
        return (mailTokens.fingerprint(of: folded.text), mailTokens.fingerprint(of: folded.mailbox))
    }

    private static func optOutText(in language: Language) -> String {
        switch language {
        case .english: "To get no more mails of this kind, open this link:"
        case .german: "Wenn Sie keine Mails dieser Art mehr bekommen möchten, öffnen Sie diesen Link:"
        case .spanish: "Para no recibir más correos de este tipo, abra este enlace:"
        case .french: "Pour ne plus recevoir de courriels de ce type, ouvrez ce lien :"
        }
    }
}
