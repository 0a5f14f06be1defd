import DomainAccounts
import DomainCore
import KVStore

/// Sends each ``AddressMail``, unless its address has bounced or has opted out of it.
extension DeliveryService {
    func addressHandler<Lane: DeliveryLane>(_ lane: Lane.Type) -> JobHandler {
        let destination = UInt64(Lane.kind.rawValue)
        let handler = JobHandler.call(
            AddressMailJob<Lane>.self,
            limit: maxConcurrency(of: lane),
            isPutOff: { _, now in await self.circuitBreaker.postpone(destination, now) },
            { job, run in try await self.send(job, run, through: destination) },
            conclude: { job, result, run, txn in try await self.conclude(job, result, run, txn) }
        )
        return paced(handler, in: lane)
    }

    private func send(
        _ job: AddressMailJob<some DeliveryLane>,
        _ run: JobRun,
        through destination: UInt64
    ) async throws -> CallResult {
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
            snapshot: run.snapshot.remembering(),
            settings: settings,
            tokens: mailTokens,
            siteAccess: .access(under: policy)
        )
        guard let (text, content) = try await compose(context, attempt: run.attempt) else { return .obsolete }
        let message = mail(job, notice, text, content, run).message
        let result = await outside.send(
            OutgoingMail(sender: settings.sender.address, recipient: job.mail.address, message: message)
        )
        await record(result, from: .mail, destination, run)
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
        // A complaint names the exact address.
        let stopped = (status?.stoppedTopics ?? []) + (exact?.stoppedTopics ?? [])
        return stopped.contains { $0 == topic.rawValue || $0 == mail.sender?.optOutScope } ? .optedOut : nil
    }

    private func mail(
        _ job: AddressMailJob<some DeliveryLane>,
        _ notice: Notice,
        _ text: NoticeText,
        _ content: MailContent,
        _ run: JobRun
    ) -> Mail {
        let (address, mailbox) = fingerprints(of: job.mail)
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
        mail.content.footnotes.append("\(Self.optOutText(in: language))\n\(url)")
        mail.offerUnsubscribing(at: url)
    }

    private func conclude(
        _ job: AddressMailJob<some DeliveryLane>,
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
            guard hasUsedUpRetries(run) else {
                return .again(after: delay(after: run.attempt, result, job.id, .email))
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
        case .english: "Unsubscribe from these emails:"
        case .german: "Diese E-Mails abbestellen:"
        case .spanish: "Dejar de recibir estos correos:"
        case .french: "Ne plus recevoir ces courriels :"
        }
    }
}
