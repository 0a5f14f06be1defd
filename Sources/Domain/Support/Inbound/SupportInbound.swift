internal import DomainAccounts
internal import DomainAttachments
package import DomainConfiguration
internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Adds mail and chat messages to support cases, each exactly once.
///
/// The message and its ``InboundReceipt`` are one commit. Files are staged before it, so those of a duplicate that loses
/// the race are deleted by their timers.
package struct SupportInbound: Sendable {
    private let services: Services
    private let settings: ClusterSettings
    private let cases: SupportCases
    private let attachments: Attachments
    private let matcher: InboundMatcher
    private let ownMailbox: String

    /// Ends a loop with a program that answers each notification without referring to it.
    private static let automaticCasesPerDay = 10

    init(_ registry: ServiceRegistry) {
        services = registry.services
        settings = registry[ClusterSettings.self]
        cases = registry[SupportCases.self]
        attachments = registry[Attachments.self]
        let (mail, secrets) = (registry[NotificationSettings.self], registry[(any SecretMaker).self])
        matcher = InboundMatcher(cases: cases, tokens: MailTokens(mail, secrets: secrets), secrets: secrets)
        ownMailbox = FoldedAddress(mail.sender.address).mailbox
    }

    package var isEnabled: Bool { settings[.supportInbound] }

    /// Adds a message to the case that it answers, or opens one. Idempotent.
    ///
    /// - Returns: The case, or nil if inbound messages are disabled or this one is part of a mail loop.
    /// - Throws: ``TooManyAttempts``, `upgrade-not-finished` or a store error. The sender should try again later.
    package func take(_ message: InboundMessage) async throws -> SupportCaseID? {
        guard isEnabled, !(message.isAutomatic && mailbox(of: message) == ownMailbox) else { return nil }
        try cases.requireLevel()
        let snapshot = try await services.database.snapshot()
        if let receipt = try await snapshot.record(InboundReceipt.self, at: receiptKey(message)) {
            return receipt.record.caseID
        }
        if let match = try await matcher.match(message, snapshot) {
            do {
                return try await commit(message, joining: match)
            } catch let error as DomainError where error.kind == .conflict {
                // The case is full, or was archived a moment ago.
            }
        }
        // An automatic reply to a receipt or a notification asks for nothing, and its case would cause the next one.
        let isReply = !message.references.isEmpty || !matcher.signedCases(in: message).isEmpty
        return message.isAutomatic && isReply ? nil : try await commit(message, joining: nil)
    }

    private func commit(_ message: InboundMessage, joining match: InboundMatcher.Match?) async throws -> SupportCaseID?
    {
        let content = InboundContent(message, isReply: match != nil, fileBytesLimit: attachments.bytesLimit)
        let ids = try await services.ids.mint(2)
        let number = SupportCaseNumber()
        var draft = SupportMessageDraft(
            SupportMessageID(ids[0]),
            text: content.text,
            author: match?.author ?? message.sender
        )
        draft.isAutomatic = message.isAutomatic
        if draft.author.user == nil {
            draft.authorName = message.senderName.map { InboundText.line($0, limit: SupportLimits.nameCharacters) }
        }
        if message.channel == .mail, message.id.utf8.count <= 250 { draft.mailID = "<\(message.id)>" }
        if !content.files.isEmpty { try await requireAllowance(for: message) }
        for file in content.files { draft.attachments.append(try await attachments.stage(file)) }

        let key = receiptKey(message)
        return try await services.database.transact { txn -> SupportCaseID? in
            if let receipt = try await txn.record(InboundReceipt.self, at: key) { return receipt.record.caseID }
            try await allowance(for: message)?.require(at: txn.now(), txn)
            let id: SupportCaseID?
            if let match {
                if let user = match.author.user {
                    txn.requireNotErased(user)
                    try await txn.assignAttachments(draft.attachments, to: user)
                }
                id = try await cases.add(draft, fromRequesterTo: match.caseID, in: txn).id
            } else {
                id = try await open(SupportCaseID(ids[1]), number, for: message, draft, in: txn)
            }
            if let id { txn.put(InboundReceipt(id), at: key) }
            return id
        }.value
    }

    private func open(
        _ id: SupportCaseID,
        _ number: SupportCaseNumber,
        for message: InboundMessage,
        _ draft: SupportMessageDraft,
        in txn: Transaction
    ) async throws -> SupportCaseID? {
        let now = try await txn.now()
        var draft = draft
        draft.sendsMail = false
        if message.isAutomatic {
            let allowance = Allowance.messages(
                to: "automatic \(mailbox(of: message))",
                perDay: Self.automaticCasesPerDay
            )
            guard try await allowance.take(at: now, txn) else { return nil }
        } else if case .mail = message.sender, message.wantsAcknowledgement, !message.isSuspect {
            // Each address has a limit of its own. This one is for a forger who names another address each time.
            let allowance = Allowance.messages(to: "acknowledgements", perDay: settings[.supportAcknowledgements])
            draft.sendsMail = try await allowance.take(at: now, txn)
        }
        let subject = [message.subject, draft.text].lazy
            .map { InboundText.line($0, limit: SupportLimits.subjectCharacters) }.first { !$0.isEmpty }
        return try await cases.open(id, number: number, subject: subject ?? "(no subject)", draft, in: txn).id
    }

    // MARK: Limits

    private func allowance(for message: InboundMessage) -> Allowance? {
        guard message.channel == .mail else { return nil }
        return .messages(to: "inbound \(mailbox(of: message))", perDay: settings[.supportMailsPerSender])
    }

    /// Throws if the sender is over their limit, so that the retries of their mail do not stage its files again.
    private func requireAllowance(for message: InboundMessage) async throws {
        guard let allowance = allowance(for: message) else { return }
        _ = try await services.database.transact { txn in
            let now = try await txn.now()
            if try await allowance.isUsedUp(at: now, txn) { try await allowance.require(at: now, txn) }
        }
    }

    private func mailbox(of message: InboundMessage) -> String { FoldedAddress(message.sender.address ?? "").mailbox }

    private func receiptKey(_ message: InboundMessage) -> DomainKey {
        InboundReceipt.key(message.id, message.channel, from: message.sender, matcher.secrets)
    }
}

extension Setting where Value == Bool {
    package static let supportInbound = Setting(
        "support.inbound",
        default: false,
        summary: "Whether mail and chat messages sent to /v1/inbound open and join support cases."
    )
}

extension Setting where Value == Int {
    package static let supportMailsPerSender = Setting(
        "support.mailsPerSender",
        default: 500,
        in: 1...1_000_000,
        summary: "Inbound mails that one address can send a day. The mail server keeps further ones and retries."
    )

    package static let supportAcknowledgements = Setting(
        "support.acknowledgements",
        default: 1_000,
        in: 0...1_000_000,
        summary: "Acknowledgements of inbound messages a day, to all addresses together. Further cases get none."
    )
}
