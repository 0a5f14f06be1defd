import DomainAccounts
import DomainAttachments
package import DomainConfiguration
import DomainCore
import DomainNotifications
import KVStore

/// Adds emails and chat messages to support cases, each exactly once.
///
/// The message and its ``InboundReceipt`` are one commit. Files are staged before it, so those of a duplicate that
/// loses the race are deleted by their timers.
package final class SupportInbound: Sendable {
    /// The result of taking a message.
    package enum Outcome: Hashable, Sendable {
        case added(to: SupportCaseID)
        case held(SupportCaseID)
        /// A program has answered an email about an account.
        case ignored

        package var caseID: SupportCaseID? { if case .added(let id) = self { id } else { nil } }
        package var heldID: SupportCaseID? { if case .held(let id) = self { id } else { nil } }
    }

    let services: Services
    let settings: ClusterSettings
    let cases: SupportCases
    let attachments: Attachments
    let ownMailbox: String
    let mailSettings: NotificationSettings
    let matcher: InboundMatcher
    private let templates: TemplateCatalog

    /// The most cases that one sender's automatic emails open a day. It ends a loop with a program that answers each
    /// notification without referring to it.
    private static let automaticCasesPerDay = 10
    /// Smaller emails do not count against `support.inboundMiB`, so that a flood of files delays no plain question.
    private static let largeMailBytes = 100 << 10
    /// The links that give access to an account or a team.
    private static let accountLinks = [
        "/password-reset#token=", "/confirm-email?token=", "/restore-email?token=", "/guest/sign-in?token=",
        "/invitation?code=",
    ]

    init(_ registry: ServiceRegistry) {
        services = registry.services
        settings = registry[ClusterSettings.self]
        cases = registry[SupportCases.self]
        attachments = registry[Attachments.self]
        let mail = registry[NotificationSettings.self]
        let secrets = registry[(any SecretMaker).self]
        matcher = InboundMatcher(cases: cases, tokens: MailTokens(mail, secrets: secrets), secrets: secrets)
        templates = TemplateCatalog(registry.capabilities)
        mailSettings = mail
        ownMailbox = FoldedAddress(mail.sender.address).mailbox
    }

    /// Returns whether the `+tag` of an address is the token of an agent's reply address. Whoever reads such a token,
    /// and forges the agent as the sender, can answer in their name. Callers of ``take(_:)`` must therefore mask it.
    @Sendable package func isAgentToken(_ tag: String) -> Bool {
        [SupportToken.answer, SupportToken.note].contains { matcher.tokens.verify($0, tag) != nil }
    }

    /// Adds a message to the case that it answers, opens one, or holds the message. Idempotent.
    ///
    /// - Throws: ``TooManyAttempts`` or a store error. The sender should try again later.
    package func take(_ message: InboundMessage) async throws -> Outcome {
        var message = message
        message.avoid(mailbox: ownMailbox)
        let snapshot = try await services.database.snapshot()
        if let earlier = try await earlierOutcome(of: message, snapshot) { return earlier }
        if message.mayBeAutomatic, try await answersAccountMail(message, snapshot) { return .ignored }
        if let reason = doubt(aboutSenderOf: message) { return try await hold(message, reason) }
        let match = try await matcher.match(message, snapshot)
        if let match, match.kind == .request, let outcome = try await add(message, to: match) { return outcome }
        if let claim = try await matcher.claimOfAgent(message, snapshot) {
            let reply = try await review(message, as: claim, snapshot)
            let isVerified = match?.kind == claim.kind
            if isVerified, let outcome = try await take(verified: reply) { return outcome }
            let reason: HeldMail.Reason = message.isAutomatic ? .automaticReply : .unverifiedAgent
            return try await hold(reply.message, reason, claiming: reply.match)
        }
        if message.isSpam { return try await hold(message, .spam) }
        if message.isAutomatic, !message.references.isEmpty || !matcher.signedCases(in: message).isEmpty {
            return try await hold(message, .automaticReply)
        }
        return try await open(for: message)
    }

    /// Returns whether a message answers an email about an account, and so may quote a link that no agent must see. It
    /// also looks for such links, because an email to an address without an account leaves no record.
    private func answersAccountMail(_ message: InboundMessage, _ snapshot: Snapshot) async throws -> Bool {
        let domain = ownMailbox.drop { $0 != "@" }
        let answered = message.references.first { $0.lowercased().hasSuffix(domain) }
        // A mail service may have replaced the id of Gala's email.
        let isReply = answered != nil || message.isAutomatic && !message.references.isEmpty
        guard isReply, matcher.signedCases(in: message).isEmpty else { return false }
        if let answered, try await templates.isAccountMail(answered, in: snapshot) { return true }
        return ([message.text] + message.otherTexts).contains { text in Self.accountLinks.contains { text.contains($0) }
        }
    }

    func doubt(aboutSenderOf message: InboundMessage) -> HeldMail.Reason? {
        guard message.channel == .mail else { return nil }
        if message.isReport { return .report }
        if message.requester == .chat(InboundMessage.unknownSender) { return .noSender }
        return FoldedAddress(message.requester.address ?? "").mailbox == ownMailbox ? .ownAddress : nil
    }

    /// Returns nil if the case is full, or was archived a moment ago. A requester's message then opens a new case.
    ///
    /// - Parameter objection: Why an agent's answer is added as a note. The same commit notifies the agent.
    func add(
        _ message: InboundMessage,
        to match: InboundMatcher.Match,
        objection: SupportAnswerObjection? = nil
    ) async throws -> Outcome? {
        do {
            try await requireAllowance(for: message)
            let draft = try await stage(message, by: match.author, joining: match)
            if let user = match.author.user, !message.isAutomatic { try await cases.bounces.clear(for: user) }
            return try await commit(message) { txn in
                let found = try await add(draft, to: match, in: txn)
                if let objection, let agent = match.author.user {
                    try await txn.notify(agent, ofUnsentReply: draft.id.rawValue, in: found, objection: objection)
                }
                return .added(to: found.id)
            }
        } catch let error as DomainError where error.kind == .conflict {
            return nil
        }
    }

    /// Returns the case that got the message, which is another one after a merge.
    func add(
        _ draft: SupportMessageDraft,
        to match: InboundMatcher.Match,
        in txn: Transaction
    ) async throws -> SupportCase {
        guard let found = try await txn.supportCase(following: match.caseID) else { throw DomainError.notFound }
        if let user = match.author.user {
            txn.requireNotErased(user)
            try await txn.assignAttachments(draft.attachments, to: user)
        } else if match.author != found.requester, !found.correspondents.contains(match.author.address ?? "") {
            // The case was erased or merged since it was matched. The sender's retry matches again.
            throw TransactionError.overloaded
        }
        // The case has changed since the answer was reviewed. The sender's retry reviews it again.
        if match.kind == .answer, match.seen.objection(in: found) != nil { throw TransactionError.overloaded }
        var editor = try await SupportCaseEditor(found, settings, in: txn)
        _ = try await cases.add(draft, as: match.kind, &editor)
        try await editor.save()
        return editor.current
    }

    private func open(for message: InboundMessage) async throws -> Outcome {
        try await requireAllowance(for: message)
        let draft = try await stage(message, by: message.requester, joining: nil)
        let id = SupportCaseID(try await services.ids.mint(1)[0])
        let number = SupportCaseNumber()
        let automatic = Allowance.messages(to: "automatic \(mailbox(of: message))", perDay: Self.automaticCasesPerDay)
        return try await commit(message) { txn in
            // Only an email can be automatic, and each email has an original.
            if message.mayBeAutomatic, let original = draft.envelope?.original,
                try await !automatic.take(at: txn.now(), txn)
            {
                return try await hold(message, .automaticLimit, as: id, original: original, in: txn)
            }
            try await open(id, number, for: message, draft, in: txn)
            return .added(to: id)
        }
    }

    func open(
        _ id: SupportCaseID,
        _ number: SupportCaseNumber,
        for message: InboundMessage,
        _ draft: SupportMessageDraft,
        in txn: Transaction
    ) async throws {
        var draft = draft
        draft.sendsMail = false
        if case .mail = draft.author, message.wantsAcknowledgement, !message.isAutomatic, !message.isSuspect {
            // Each address has a limit of its own. This one is for a forger who names another address each time.
            let allowance = Allowance.messages(to: "acknowledgements", perDay: settings[.supportAcknowledgements])
            draft.sendsMail = try await allowance.take(at: txn.now(), txn)
        }
        let subject = [message.subject, draft.text].lazy
            .map { InboundText.line($0, limit: SupportLimits.subjectCharacters) }.first { !$0.isEmpty }
        _ = try await cases.open(id, number: number, subject: subject ?? "(no subject)", draft, in: txn)
    }

    // MARK: Exactly once

    func commit(_ message: InboundMessage, _ store: (Transaction) async throws -> Outcome) async throws -> Outcome {
        try await services.database.transact { txn -> Outcome in
            if let earlier = try await earlierOutcome(of: message, txn) { return earlier }
            try await allowance(for: message)?.require(at: txn.now(), txn)
            let outcome = try await store(txn)
            guard let id = outcome.caseID else { return outcome }
            txn.put(InboundReceipt(id), at: receiptKey(message))
            // A person's email suggests that their mailbox works again.
            if message.channel == .mail, !message.isAutomatic, !message.isSuspect,
                let address = message.sender.mailAddress
            {
                try await cases.bounces.unblock(address, in: txn)
            }
            return outcome
        }.value
    }

    private func earlierOutcome(of message: InboundMessage, _ view: some RecordView) async throws -> Outcome? {
        if let receipt = try await view.record(InboundReceipt.self, at: receiptKey(message)) {
            return .added(to: receipt.record.caseID)
        }
        let held = SupportKeys.heldMails(from: message.requester).appending(digest(of: message))
        return try await view.record(SupportCaseEntry.self, at: held).map { .held($0.record.id) }
    }

    func receiptKey(_ message: InboundMessage) -> DomainKey {
        InboundReceipt.key(message.id, message.channel, from: message.sender, matcher.secrets)
    }

    func digest(of message: InboundMessage) -> String {
        InboundReceipt.digest(message.id, message.channel, from: message.sender, matcher.secrets)
    }

    // MARK: Limits

    private func allowance(for message: InboundMessage) -> Allowance? {
        switch message.channel {
        case .chat: nil
        case .mail: .messages(to: "inbound \(mailbox(of: message))", perDay: settings[.supportMailsPerSender])
        case .form: .messages(to: "visitor \(mailbox(of: message))", perDay: SupportLimits.visitorCasesPerAddress)
        }
    }

    /// Throws if a limit is reached, so that the retries of an email do not stage its files again.
    ///
    /// It counts a large email's bytes at once, because they are stored even if its commit fails. Anybody can forge a
    /// sender, so all senders share that limit.
    func requireAllowance(for message: InboundMessage) async throws {
        guard let allowance = allowance(for: message) else { return }
        _ = try await services.database.transact { txn in
            let now = try await txn.now()
            if try await allowance.isUsedUp(at: now, txn) { try await allowance.require(at: now, txn) }
            guard let size = message.original?.count, size > Self.largeMailBytes else { return }
            let bytes = Allowance.messages(to: "large mails", perDay: settings[.supportInboundMiB] << 20)
            // The email that reaches the limit is accepted. Otherwise one above the daily limit would never be.
            try await bytes.require(at: now, txn)
            _ = try await bytes.take(min(size - 1, bytes.remaining(at: now, txn).amount), at: now, txn)
        }
    }

    private func mailbox(of message: InboundMessage) -> String { FoldedAddress(message.sender.address ?? "").mailbox }
}

extension Setting where Value == Int {
    package static let supportMailsPerSender = Setting(
        "support.mailsPerSender",
        default: 500,
        in: 1...1_000_000,
        summary: "Inbound mails that one address can send a day. The mail server keeps further ones and retries."
    )

    package static let supportInboundMiB = Setting(
        "support.inboundMiB",
        default: 1_024,
        in: 1...1_000_000,
        summary: "MiB of inbound mails over 100 KiB a day, from all senders. The mail server keeps further ones."
    )

    package static let supportVisitorCases = Setting(
        "support.visitorCases",
        default: 200,
        in: 0...1_000_000,
        summary: "Support cases that all visitors without an account can open on the site a day."
    )

    package static let supportAcknowledgements = Setting(
        "support.acknowledgements",
        default: 1_000,
        in: 0...1_000_000,
        summary: "Acknowledgements of inbound messages a day, to all addresses together. Further cases get none."
    )
}
