import DomainAccounts
import DomainCore
import KVStore

/// Sends every email, whether its recipient has an account, is a guest or is only an address. Each attempt finds the
/// person's current address, and then checks that address's bounce mark and opt-outs.
extension DeliveryService {
    // MARK: The current address

    /// Returns nil if the email's addressee is erased or no longer has an address.
    private func address(of mail: AddressMail, _ snapshot: Snapshot) async throws -> String? {
        switch mail.addressee {
        case nil: return mail.address
        case .buyer(let id, let event):
            if let corrected = try await templates.addressBook?.correctedAddress(ofBuyer: id, at: event, snapshot) {
                return corrected.isEmpty ? nil : corrected
            }
            return try await snapshot.currentAddress(ofUser: id)
        case .donor(let id, let organization):
            let book = templates.addressBook
            if let corrected = try await book?.correctedAddress(ofDonor: id, of: mail.about, to: organization, snapshot)
            {
                return corrected.isEmpty ? mail.address : corrected
            }
            return try await snapshot.currentAddress(ofUser: id)
        case .user(let id): return try await snapshot.currentAddress(ofUser: id)
        case .record(let id, let organization):
            return try await templates.addressBook?.address(ofRecord: id, of: organization, snapshot)
        }
    }

    func sendToAddress(_ delivery: Delivery, _ mail: AddressMail, _ run: JobRun) async throws -> CallResult {
        guard let notice = templates[mail.notice] else {
            return .refusedForNow(reason: "This program does not know the notice.")
        }
        let snapshot = try await services.database.snapshot()
        guard let address = try await address(of: mail, snapshot) else { return .obsolete }
        let context = MailContext(
            notice: notice,
            subject: mail.about,
            facts: mail.facts,
            user: nil,
            address: address,
            language: mail.language,
            snapshot: snapshot,
            settings: settings,
            tokens: mailTokens,
            siteAccess: .access(under: policy)
        )
        return try await sendMail(delivery, context, run)
    }

    // MARK: Sending

    /// - Parameter links: The secret arguments of an email about an account.
    func sendMail(
        _ delivery: Delivery,
        _ context: MailContext,
        links: [String: String] = [:],
        _ run: JobRun
    ) async throws -> CallResult {
        // If the mail server was removed from the settings, the link keys may be missing too.
        guard settings.hasMail else { return .refusedForNow(reason: "No mail server is configured.") }
        let mailbox = MailboxID(context.address, mailTokens)
        if !context.notice.ignoresBounces, try await isBounced(mailbox, delivery, context) { return .blockedAddress }
        let optOut = SenderOptOut(delivery, context.notice, mailbox, mailTokens, at: services.database.level)
        if try await optOut?.isChosen(in: context.snapshot) == true { return .optedOut }
        guard let (text, content) = try await compose(context, links: links, attempt: run.attempt) else {
            return .obsolete
        }
        var mail = Mail(
            id: delivery.id,
            from: settings.sender,
            to: context.address,
            date: delivery.createdAt,
            subject: text.title,
            text: text.mailText,
            content: content
        )
        let isRepeat = run.mayHaveHappened || delivery.isRepeat
        mail.describe(context.notice, about: context.subject, repeatedAttempt: isRepeat ? run.attempt : nil)
        if let proof = BounceProof(delivery, to: mailbox).signed(with: mailTokens) {
            mail.fields.append((Bounces.proofField, proof))
        }
        offerUnsubscribing(from: optOut, context, &mail)
        let result = await outside.send(
            OutgoingMail(sender: settings.sender.address, recipient: context.address, message: mail.message)
        )
        // The commit that records the result could not tell which address was tried, because it may have changed.
        if case .refusedForGood(_, isRecipient: true) = result {
            _ = try await services.database.transact { try await $0.markBounced(mailbox.address, at: services.now) }
        }
        return result
    }

    private func isBounced(_ mailbox: MailboxID, _ delivery: Delivery, _ context: MailContext) async throws -> Bool {
        let now = services.now
        if try await context.snapshot.mailboxStatus(mailbox.address)?.isBounced(at: now) == true { return true }
        let user = delivery.mail?.addressee?.user ?? context.user
        guard let user, try await context.snapshot.hasEarlierBounce(of: user, at: context.address, now: now) else {
            return false
        }
        _ = try await services.database.transact { try await $0.moveEarlierBounce(of: user, mailTokens) }
        return true
    }

    // MARK: Unsubscribing

    /// Adds the link that stops the sender's emails or, if nobody else has caused the email, those of its topic.
    private func offerUnsubscribing(from optOut: SenderOptOut?, _ context: MailContext, _ mail: inout Mail) {
        if let token = optOut?.token {
            let url = unsubscribeURL(token)
            mail.content.footnotes.append("\(Self.optOutText(in: context.language))\n\(url)")
            mail.offerUnsubscribing(at: url)
        } else if let user = context.user, !context.notice.topic.isAlwaysMailed, !context.isRedirected {
            let token = LinkTokens(settings.linkKeys, secrets).unsubscribe(user, context.notice.topic)
            mail.offerUnsubscribing(at: unsubscribeURL(token))
        }
    }

    private func unsubscribeURL(_ token: String) -> String { "\(settings.siteURL)/v1/unsubscribe/\(token)" }

    private static func optOutText(in language: Language) -> String {
        switch language {
        case .english: "Unsubscribe from these emails:"
        case .german: "Diese E-Mails abbestellen:"
        case .spanish: "Dejar de recibir estos correos:"
        case .french: "Ne plus recevoir ces courriels :"
        }
    }
}

extension Snapshot {
    fileprivate func currentAddress(ofUser id: UserID) async throws -> String? {
        guard let user = try await user(id) else { return nil }
        return try await currentAddress(of: user)
    }
}
